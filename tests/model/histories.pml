/* The histories of one ensemble on three machines; see README.md.
 *
 * Elections and replication are assumed to work: in one step, a quorum elects a
 * leader and commits one record of a new epoch. Nothing forces two machines to
 * talk, so every partition is among the runs. Each assertion is an outcome.
 */

#define N 3        /* machines; machine i is the address of member i */
#define EPOCHS 4
#ifndef STEPS
#define STEPS 8
#endif

/* The defences. */
#ifndef WITHOUT
#define WITHOUT 0
#endif
#define STORED 1   /* the commit point survives a restart */
#define STAMPS 2   /* NEWLEADER has a random stamp */
#define REMOVED 3  /* removed members are ignored */
#define ADDRESS 4  /* only a member at its listed address campaigns */
#define ON(defence) (WITHOUT != defence)

/* With ONLY, just that outcome is checked. */
#ifdef ONLY
#define outcome(number, holds) assert(number != ONLY || (holds))
#else
#define outcome(number, holds) assert(holds)
#endif

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))

typedef Disk {
  byte ensemble;  /* 0: empty */
  byte id;        /* differs from the machine on a clone */
  byte voters;
  byte removed;
  byte epoch;     /* accepted */
  byte stamp[EPOCHS + 1];  /* of the committed record of each epoch; 0: none */
  byte last;      /* the epoch of the newest record */
  byte known;     /* the commit point that it still knows */
  bool stopped
};
Disk disk[N + 1];
#define IMAGE N  /* disk[IMAGE] is a snapshot of a virtual machine */

bool is_founded;
byte stamps;
byte steps;

hidden byte i, j, q, e;
byte a, b, set;  /* the choices of one step */

/* The members that may vote for member `m`, and whether they are a quorum. */
#define PEER(m, o) (disk[o].ensemble == disk[m].ensemble && disk[o].id == o && \
                    !disk[o].stopped && HAS(disk[m].voters, o))
#define IS_QUORUM(m, some) (2 * SIZE(some) > SIZE(disk[m].voters))
#define RUNS(m) (disk[m].ensemble != 0 && !disk[m].stopped)

inline Copy(to, from) {
  disk[to].ensemble = disk[from].ensemble; disk[to].id = disk[from].id;
  disk[to].voters = disk[from].voters; disk[to].removed = disk[from].removed;
  disk[to].epoch = disk[from].epoch;
  disk[to].last = disk[from].last; disk[to].known = disk[from].known;
  disk[to].stopped = disk[from].stopped;
  for (j : 0 .. EPOCHS) { disk[to].stamp[j] = disk[from].stamp[j] }
}

inline Wipe(m) {
  disk[m].ensemble = 0; disk[m].id = 0; disk[m].voters = 0; disk[m].removed = 0;
  disk[m].epoch = 0; disk[m].last = 0; disk[m].known = 0;
  disk[m].stopped = false;
  for (j : 0 .. EPOCHS) { disk[m].stamp[j] = 0 }
}

/* Member `m` compares one record with its leader's: the last one that it knows
 * to be committed. */
#define MATCHES(m, leader) (disk[m].known == 0 || \
    (disk[leader].stamp[disk[m].known] != 0 && (!ON(STAMPS) || \
     disk[leader].stamp[disk[m].known] == disk[m].stamp[disk[m].known])))
#define IGNORES(m, leader) (ON(REMOVED) && HAS(disk[m].removed, disk[leader].id))

inline Follow(m, leader) {
  outcome(7, !HAS(disk[m].removed, disk[leader].id));
  for (j : 1 .. EPOCHS) {
    outcome(6, disk[m].stamp[j] == 0 || disk[m].stamp[j] == disk[leader].stamp[j])
  }
  Copy(m, leader);
  disk[m].id = m
}

#define VOTES(o) (!HAS(set, o) || (disk[o].epoch < EPOCHS && (disk[a].id == o || \
    (PEER(a, o) && disk[o].last <= disk[a].last && !IGNORES(o, a) && MATCHES(o, a)))))
#define CAN_LEAD (RUNS(a) && HAS(disk[a].voters, disk[a].id) && \
    (disk[a].id == a || !ON(ADDRESS)) && disk[a].epoch < EPOCHS && \
    HAS(set, disk[a].id) && IS_QUORUM(a, set) && VOTES(0) && VOTES(1) && VOTES(2))

/* The voters in `set` elect `a`, and commit a record. If `b` is another machine,
 * the record adds it if it is empty, which grows or heals, and removes it if it
 * is a voter. */
inline Lead() {
  outcome(7, disk[a].id == a);
  e = disk[a].epoch;
  for (i : 0 .. N - 1) {
    if :: HAS(set, i) && disk[i].epoch > e -> e = disk[i].epoch :: else fi
  }
  stamps++;
  disk[a].epoch = e + 1; disk[a].last = e + 1; disk[a].known = e + 1;
  disk[a].stamp[e + 1] = stamps;
  q = set;
  if
  :: b != a && disk[b].ensemble == 0 ->
     disk[a].voters = disk[a].voters | BIT(b);
     disk[a].removed = disk[a].removed & ~BIT(b);  /* It has a new id. */
     q = q | BIT(b);
     /* Images of that machine have the old id, and so do not count. */
     if :: disk[IMAGE].id == b -> Wipe(IMAGE) :: else fi
  :: b != a && !HAS(set, b) && PEER(a, b) ->
     disk[a].voters = disk[a].voters & ~BIT(b);
     disk[a].removed = disk[a].removed | BIT(b)
  :: else
  fi;
  for (i : 0 .. N - 1) {
    if :: HAS(q, i) && i != a && i != disk[a].id -> Follow(i, a) :: else fi
  }
}

/* A leader with a quorum calls a voter that was not among it. */
#define CAN_CALL (RUNS(a) && disk[a].id == a && disk[a].last == disk[a].epoch && \
    disk[a].last != 0 && PEER(a, b) && disk[b].epoch <= disk[a].epoch && \
    !IGNORES(b, a))
inline Call() {
  if
  :: MATCHES(b, a) -> Follow(b, a)
  :: else -> disk[b].stopped = true
  fi
}

inline Found() {
  is_founded = true;
  for (i : 0 .. N - 1) {
    if
    :: HAS(set, i) -> disk[i].ensemble = 1; disk[i].id = i; disk[i].voters = set
    :: else
    fi
  }
}

active proctype Histories() {
end:
  do
  :: atomic {
       steps < STEPS -> steps++;
       if :: a = 0 :: a = 1 :: a = 2 fi;
       if
       :: if :: b = 0 :: b = 1 :: b = 2 fi;
          if
          :: if :: set = 1 :: set = 2 :: set = 3 :: set = 4 :: set = 5
                :: set = 6 :: set = 7 fi;
             if
             :: d_step { CAN_LEAD -> Lead(); skip }
             :: d_step { a + b == 0 && !is_founded -> Found(); skip }
             :: else -> steps = 255
             fi
          :: d_step { a != b && CAN_CALL -> Call(); skip }
          :: d_step { disk[a].ensemble != 0 && disk[b].ensemble == 0 ->
                      Copy(b, a); skip }  /* a clone */
          fi
       :: d_step { disk[a].ensemble != 0 -> Wipe(a); skip }
       :: d_step { RUNS(a) && disk[a].id == a && disk[IMAGE].ensemble == 0 ->
                   Copy(IMAGE, a); skip }
       :: d_step { disk[IMAGE].ensemble != 0 && disk[IMAGE].id == a ->
                   Copy(a, IMAGE); skip }  /* a revert */
       /* A restart without a stored commit point. */
       :: d_step { !ON(STORED) && disk[a].known != 0 -> disk[a].known = 0 }
       fi;
       a = 0; b = 0; set = 0
     }
  od
}
