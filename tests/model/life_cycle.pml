/* The life cycle of ensembles on three machines; see README.md.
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

/* The defences. RELEASE_0_3 has the rules of that release instead. */
#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RELATION 1   /* only a related ensemble stops a member */
#define QUORUM 2     /* and only if it has a quorum */
#define SUCCESSOR 3  /* a rescue or restore names what it replaces */
#define STORED 4     /* the commit point survives a restart */
#define STAMPS 5     /* NEWLEADER has a random stamp */
#define REMOVED 6    /* removed members are ignored */
#define ADDRESS 7    /* only a member at its listed address campaigns */
#ifdef RELEASE_0_3
#define ON(defence) false
#else
#define ON(defence) (WITHOUT != defence)
#endif

/* With ONLY, just that outcome is checked. 5 is no outcome, but the wish that
 * related ensembles never serve together, even before they meet. */
#ifdef ONLY
#define outcome(number, holds) assert(number != ONLY || (holds))
#else
#define outcome(number, holds) assert(number == 5 || (holds))
#endif

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))

typedef Disk {
  byte ensemble;  /* 0: empty */
  byte id;        /* differs from the machine on a clone */
  byte voters;
  byte removed;
  byte version;   /* of the configuration */
  byte epoch;     /* accepted */
  byte stamp[EPOCHS + 1];  /* of the committed record of each epoch; 0: none */
  byte last;      /* the epoch of the newest record */
  byte known;     /* the commit point that it still knows */
  bool stopped
};
Disk disk[N + 1];
#define IMAGE N  /* disk[IMAGE] is a snapshot of a virtual machine */

/* Of each ensemble, by its number. */
byte founders[3];  /* 0 if it was rescued or restored */
byte replaces[3];
bool is_older[3];  /* by the wall clocks at the foundings, which may be wrong */
byte ensembles;
byte stamps;
byte steps;

hidden byte i, j, q, e, p, s;
byte a, b, set;  /* the choices of one step */

/* The members that may vote for member `m`, and whether they are a quorum. */
#define PEER(m, o) (disk[o].ensemble == disk[m].ensemble && disk[o].id == o && \
                    !disk[o].stopped && HAS(disk[m].voters, o))
#define PEERS(m) (PEER(m, 0) | PEER(m, 1) << 1 | PEER(m, 2) << 2)
#define IS_QUORUM(m, some) (2 * SIZE(some) > SIZE(disk[m].voters))
#define HAS_QUORUM(m) (!disk[m].stopped && IS_QUORUM(m, PEERS(m)))
#define RUNS(m) (disk[m].ensemble != 0 && !disk[m].stopped)
#define EMPTY(some) ((!HAS(some, 0) || disk[0].ensemble == 0) && \
                     (!HAS(some, 1) || disk[1].ensemble == 0) && \
                     (!HAS(some, 2) || disk[2].ensemble == 0))
#define SIBLINGS(x, y) (founders[x] != 0 && founders[x] == founders[y])
#define RELATED(x, y) (SIBLINGS(x, y) || replaces[x] == y || replaces[y] == x)

inline Copy(to, from) {
  disk[to].ensemble = disk[from].ensemble; disk[to].id = disk[from].id;
  disk[to].voters = disk[from].voters; disk[to].removed = disk[from].removed;
  disk[to].version = disk[from].version; disk[to].epoch = disk[from].epoch;
  disk[to].last = disk[from].last; disk[to].known = disk[from].known;
  disk[to].stopped = disk[from].stopped;
  for (j : 0 .. EPOCHS) { disk[to].stamp[j] = disk[from].stamp[j] }
}

inline Wipe(m) {
  disk[m].ensemble = 0; disk[m].id = 0; disk[m].voters = 0; disk[m].removed = 0;
  disk[m].version = 0; disk[m].epoch = 0; disk[m].last = 0; disk[m].known = 0;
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
  outcome(4, !HAS(disk[m].removed, disk[leader].id));
  for (j : 1 .. EPOCHS) {
    outcome(3, disk[m].stamp[j] == 0 || disk[m].stamp[j] == disk[leader].stamp[j])
  }
  Copy(m, leader);
  disk[m].id = m
}

/* Member `m` hears member `other` of another ensemble. */
inline Judge(m, other) {
  e = disk[m].ensemble; p = disk[other].ensemble;
#ifdef RELEASE_0_3
  s = founders[e] != 0 && (founders[p] == 0 || is_older[p]) &&
      HAS(disk[other].voters, m);
#else
  s = (ON(SUCCESSOR) && replaces[p] == e) ||
      ((SIBLINGS(e, p) || (!ON(RELATION) && replaces[e] != p)) &&
       (disk[other].version > disk[m].version ||
        (disk[other].version == disk[m].version && p > e)));
  s = s && (HAS_QUORUM(other) || !ON(QUORUM));
#endif
  if
  :: s -> outcome(2, RELATED(e, p) && HAS_QUORUM(other) && replaces[e] != p);
          disk[m].stopped = true
  :: else
  fi
}

/* Member `a` calls the address `b`, which answers. */
inline Meet() {
  q = RELATED(disk[a].ensemble, disk[b].ensemble) && HAS_QUORUM(a) && HAS_QUORUM(b);
  outcome(5, !q);
  Judge(b, a);
#ifndef RELEASE_0_3
  Judge(a, b);
#endif
  outcome(1, !q || disk[a].stopped || disk[b].stopped)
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
  outcome(4, disk[a].id == a);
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
     disk[a].version++; q = q | BIT(b);
     /* Images of that machine have the old id, and so do not count. */
     if :: disk[IMAGE].id == b -> Wipe(IMAGE) :: else fi
  :: b != a && !HAS(set, b) && PEER(a, b) ->
     disk[a].voters = disk[a].voters & ~BIT(b);
     disk[a].removed = disk[a].removed | BIT(b);
     disk[a].version++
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

/* A founding needs empty disks on all founders, and an operator's order. */
inline Found(older) {
  ensembles++;
  founders[ensembles] = set;
  is_older[ensembles] = older; is_older[3 - ensembles] = !older;
  for (i : 0 .. N - 1) {
    if
    :: HAS(set, i) -> disk[i].ensemble = ensembles; disk[i].id = i;
                      disk[i].voters = set; disk[i].version = 1
    :: else
    fi
  }
}

/* A rescue of machine `a`, or a restore of its data there. */
inline Succeed() {
  ensembles++;
  replaces[ensembles] = (HAS(disk[a].voters, a) -> disk[a].ensemble : 0);
  disk[a].ensemble = ensembles; disk[a].id = a; disk[a].voters = BIT(a);
  disk[a].removed = 0; disk[a].version++; disk[a].stopped = false
}

active proctype LifeCycle() {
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
             :: d_step { a + b == 0 && ensembles < 2 && EMPTY(set) ->
                         Found(ensembles == 0); skip }
             /* The clocks of the second founders are behind. */
             :: d_step { a + b == 0 && ensembles == 1 && EMPTY(set) ->
                         Found(true); skip }
             :: else -> steps = 255
             fi
          :: d_step { a != b && CAN_CALL -> Call(); skip }
          :: d_step { RUNS(a) && RUNS(b) && HAS(disk[a].voters, b) &&
                      disk[a].ensemble != disk[b].ensemble -> Meet(); skip }
          :: d_step { disk[a].ensemble != 0 && disk[b].ensemble == 0 ->
                      Copy(b, a); skip }  /* a clone */
          fi
       :: d_step { disk[a].ensemble != 0 -> Wipe(a); skip }
       :: d_step { ensembles == 1 && disk[a].ensemble != 0 -> Succeed(); skip }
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
