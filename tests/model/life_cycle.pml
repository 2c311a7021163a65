/* The life cycle of three ensembles on three machines; see README.md.
 *
 * Elections and replication are assumed to work: voters that are a quorum and
 * reach each other serve, and acknowledge a write at once. An operator acts in
 * any order and without end, also before the members have reacted.
 *
 * The rules read only what members can know. The outcomes read only the facts
 * in `truth`, and who serves.
 */

#define N 3          /* machines; a machine is an address */
#define ENSEMBLES 3  /* numbered from 1 */

/* Each search sets these two from the environment, so that one compilation is
 * enough for all. */
hidden byte variant;  /* 0: the product's rules; otherwise one of those below */
hidden byte only;     /* 0: every outcome; otherwise that outcome or sample */

/* Variants that lack one defence. */
#define FOUNDERS 1     /* the proof needs the same founders */
#define ADDRESS 2      /* and a call at the founding address */
#define DURATION 3     /* from an ensemble that has served for longer */
#define RESET 4        /* counted from its last loss of the quorum */
#define WITNESS 5      /* to a founder that has run since the founding */
#define ALERT 6        /* related ensembles raise an alert */
#define LINEAGE 7      /* also a successor and a second founding */
#define SUCCESSOR 8    /* a replaced ensemble gives way */
#define QUORUM 9       /* but only to a successor with a quorum */
#define CHECK 10       /* restore and rescue ask the old members */
#define LISTEN 11      /* a new successor gives way to a serving parent */
#define ANCESTORS 12   /* and to all else that it would replace */
#define SIBLINGS 13    /* and to another child of its parent */
#define NO_DRILL 14    /* unless that is a drill */
#define ASKING 15      /* a successor asks the addresses in its flags */
#define ASKING_ON 16   /* also once it has grown */
#define UNRELATED 17   /* a drill replaces nothing */
#define NEW_ID 18      /* an empty machine returns without its vote */
#define SWAP 19        /* and the leader gives the vote back */
#define LONGER 20      /* a parent stops only for a longer service */
#define OWN_LIST 21    /* an empty machine joins only what fits its list */
#define OWN_ADDRESS 22 /* and prefers what has its address */
/* Other variants. */
#define SECOND_WINS 23
#define ONE_VOTER 24
#define RELEASE_0_4 25
#define RELEASE_0_5 26

#define IS_OLD (variant == RELEASE_0_4)
#define IS_0_5 (variant == RELEASE_0_5)
#define ON(defence) (variant != defence)
#define ON_SINCE_0_4(defence) (variant != defence && !IS_OLD)
#define ON_SINCE_0_5(defence) (ON_SINCE_0_4(defence) && !IS_0_5)

/* Samples are situations that a search can be asked to find. The first seven
 * break an outcome. */
#define EMPTY_STOPS_REAL 11
#define RETIRED_STOPS_PRODUCTION 12
#define RESTORE_STOPS_MAJORITY 13
#define RESTORES_SERVE_IN_SILENCE 14
#define NEWER_SUCCESSOR_STOPS_PARENT 15
#define STAGING_JOINS_PRODUCTION 16
#define PRODUCTION_JOINS_DRILL 17
#define SECOND_FOUNDING_STOPS 18
#define SERVING_RESTORE_STOPS 19
#define BOTH_SERVE_APART 20

#define outcome(number, holds) assert((only != 0 && only != number) || (holds))
#define sample(number, is_found) assert(only != number || !(is_found))

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))
#define ALL 7

/* The lists of founders. The package's list names the loopback address, so it
 * is the same on every machine; here it is used on machine 0. */
#define MACHINE_0 1
#define MACHINE_1 2
#define PACKAGED 3

/* Sets of machines. */
byte running = ALL;
byte voting;     /* has the disk that its configuration lists as a voter */
byte current;    /* has every write that its ensemble has acknowledged */
byte stopped;    /* has given way; counts as switched off until it is wiped */
byte listening;  /* was restored or rescued, and has never served */
byte isolated;   /* at most one machine, which reaches no other */

byte ensemble[N];  /* 0: empty or stopped */
/* Stands for the comparison of two monotonic durations: the ensembles that have
 * served for longer than this member has seen its own ensemble exist. Only a
 * founder knows that, and a restored member while it is the only member. */
byte outlasted_by[N];
/* The ensembles that have served for longer than this one, which serves. */
byte served_longer[ENSEMBLES + 1];
/* Machines that have seen a replaced ensemble serve for as long as their own. */
byte outlasted;

typedef Configuration {
  byte founders;  /* a list; 0 in a drill */
  byte voters;
  byte parent;
  byte replaced;  /* a set of ensembles */
  byte version    /* counted only for RELEASE_0_4 */
};
Configuration config[ENSEMBLES + 1];
byte ensembles;

/* What has really happened. No rule reads this. */
typedef Truth {
  /* Clients take ensembles with the same number for one service. */
  byte service[ENSEMBLES + 1];
  /* The ensembles that were serving when their addresses were founded again as
   * this one, or when it first served although it was meant to replace them. */
  byte duplicate_of[ENSEMBLES + 1];
  byte to_replace[ENSEMBLES + 1];  /* what a person meant it to replace */
  byte lost[ENSEMBLES + 1];        /* machines that are not yet back */
  /* The replaced ensembles that have ever served while this one did not. */
  byte came_after[ENSEMBLES + 1];
  /* The ensembles that this one, which serves, has returned to. */
  byte returned_to[ENSEMBLES + 1];
  /* Sets of ensembles. */
  byte has_served;
  byte given_up;  /* knowingly, by a person */
  byte mistaken;  /* ordered although what it replaces could be seen to serve */
  byte drills;    /* and their descendants */
  byte ruined     /* has lost more than a minority at one time */
};
Truth truth;

/* These follow from the variables above; see Derive(). */
byte serving;      /* machines */
byte alive;        /* the ensembles of those */
byte stopped_by[N];
byte may_join[N];
byte called;       /* empty machines that a serving ensemble lists */
byte may_proceed;  /* machines that may begin to serve, or get their vote back */

byte a, b;  /* the choices of one step */
hidden byte i, j, e, f, set, seen, is_due, before, claimants;

#define NEAR(m) (HAS(running, m) -> \
    (HAS(isolated, m) -> BIT(m) : running & ~isolated) : 0)
#define MEMBERS(x) ((ensemble[0] == x) | (ensemble[1] == x) << 1 | \
                    (ensemble[2] == x) << 2)
#define ENSEMBLES_AT(some) (HAS(some, 0) << ensemble[0] | \
    HAS(some, 1) << ensemble[1] | HAS(some, 2) << ensemble[2])
#define IS_ACTIVE(m) (ensemble[m] != 0 && HAS(running, m))

/* ---- The rules. Machine i of ensemble e hears machine j of ensemble f. ---- */

#define IS_CALLED (HAS(config[f].voters, i) && HAS(serving, j))
#define HAVE_SAME_FOUNDERS (config[e].founders != 0 && config[e].founders == config[f].founders)
#define ARE_FOUNDED (config[e].parent == 0 && config[f].parent == 0)
#define HAVE_SAME_PARENT (config[e].parent != 0 && config[e].parent == config[f].parent)
#define ARE_SIBLINGS ((config[e].replaced & config[f].replaced) != 0 || \
    (HAVE_SAME_PARENT && \
     ((config[e].replaced | config[f].replaced) == 0 || !ON(NO_DRILL))))
/* RelationOf() */
#define ARE_RELATED (HAS(config[e].replaced, f) || HAS(config[f].replaced, e) || \
    (ARE_SIBLINGS && !IS_OLD) || \
    (HAVE_SAME_FOUNDERS && (ARE_FOUNDED || ON_SINCE_0_4(LINEAGE))))
#define ARE_IN_CONTACT (HAS(config[f].voters, i) || HAS(config[e].voters, j) || \
    (ON_SINCE_0_4(ASKING) && (ASKS(e) || ASKS(f))))
/* SuccessorCheck::Tick(). The flags of every machine list all machines. */
#define ASKS(x) (config[x].parent != 0 && (SIZE(config[x].voters) == 1 || ON(ASKING_ON)))

/* ConflictHandler::WhyGiveWay(), for a rival */
#define HAS_PROOF (IS_CALLED && ARE_FOUNDED && \
    (HAVE_SAME_FOUNDERS || !ON(FOUNDERS)) && \
    (config[e].founders != PACKAGED || !ON(ADDRESS)) && \
    (HAS(outlasted_by[i], f) || !ON(DURATION)))
#define IS_OUTRANKED (ARE_IN_CONTACT && HAS(serving, j) && ARE_FOUNDED && \
    HAVE_SAME_FOUNDERS && (config[f].version > config[e].version || \
                           (config[f].version == config[e].version && f > e)))
#define LOSES_TO_FOUNDING \
    (IS_OLD || variant == SECOND_WINS -> IS_OUTRANKED : HAS_PROOF)

/* ConflictHandler::HasReturnedTo() */
#define HAS_RETURNED_TO (!HAS(outlasted, j) && \
    (!HAS(serving, i) || HAS(served_longer[e], f)))
/* ConflictHandler::WhyGiveWay(), for a successor; ProvesQuorum() */
#define LOSES_TO_SUCCESSOR (ON(SUCCESSOR) && HAS(config[f].replaced, e) && \
    ARE_IN_CONTACT && (!ON(QUORUM) || (HAS(serving, j) && \
    (IS_0_5 -> !HAS(outlasted_by[j], e) : \
               HAS_RETURNED_TO || !ON_SINCE_0_4(LONGER)))))
/* ConflictHandler::JudgeEnsemble() */
#define IS_OUTLASTED (ON_SINCE_0_5(LONGER) && HAS(config[e].replaced, f) && \
    ARE_IN_CONTACT && HAS(serving, j) && !HAS(served_longer[f], e))
/* ConflictHandler::WhyGiveWay(), for a predecessor: EnsembleAge::BeganDuring() */
#define SUCCESSOR_HAS_PROOF (!IS_OLD && HAS(config[e].replaced, f) && \
    ARE_IN_CONTACT && HAS(serving, j) && HAS(outlasted_by[i], f) && \
    HAS(serving, i))

/* The same, while IsUnservedSuccessor(); for a drill, JudgeEnsemble() */
#define FINDS_PARENT (ON_SINCE_0_4(LISTEN) && HAS(serving, j) && \
    (HAS(config[e].replaced, f) -> \
     (f == config[e].parent || ON(ANCESTORS)) && (!IS_0_5 || HAS(outlasted_by[i], f)) : \
     f == config[e].parent && IS_CALLED))
/* ConflictHandler::JudgeEnsemble(). Either of two that listen may have the older data. */
#define FINDS_RIVAL (ON_SINCE_0_4(SIBLINGS) && ARE_RELATED && \
    !HAS(config[e].replaced, f) && !HAS(config[f].replaced, e) && \
    HAS(serving | listening, j))

#define GIVES_WAY (LOSES_TO_FOUNDING || LOSES_TO_SUCCESSOR || SUCCESSOR_HAS_PROOF || \
    (HAS(listening, i) && (FINDS_PARENT || FINDS_RIVAL)))

/* ConflictHandler::JudgeEnsemble() */
#define ALERTS (ON(ALERT) && ARE_IN_CONTACT && ARE_RELATED)

/* EnsembleChoice::ClaimOf(), for a list of founders that no ensemble has. The
 * list of all machines fits every ensemble. */
#define FITS(list) (2 * SIZE((list) & config[f].voters) > SIZE(config[f].voters) || \
    !ON_SINCE_0_5(OWN_LIST))
/* EnsembleChoice::Chosen(). `claimants` answer i, and have its address. */
#define IS_CHOSEN (!ON_SINCE_0_5(OWN_ADDRESS) || claimants == BIT(f) || \
    (claimants == 0 && (ENSEMBLES_AT(set) & ~1) == BIT(f)))

/* Finds who serves, and lets them acknowledge a write. */
inline Serve() {
  serving = 0;
  for (i : 0 .. N - 1) {
    e = ensemble[i];
    set = NEAR(i) & MEMBERS(e) & ~listening;
    if
    :: e != 0 && HAS(set, i) &&
       (2 * SIZE(set & voting) > SIZE(config[e].voters) ||
        (variant == ONE_VOTER && (set & voting) != 0)) ->
       outcome(1, (set & voting & current) != 0);
       serving = serving | set;
       current = (current & ~MEMBERS(e)) | set
    :: else
    fi
  }
  before = alive;
  alive = ENSEMBLES_AT(serving);
  for (e : 1 .. ENSEMBLES) {
    if
    :: HAS(alive & ~before, e) ->
       served_longer[e] = before;
       truth.returned_to[e] = before
    :: else
    fi;
    if
    :: MEMBERS(e) != 0 && !HAS(alive & before, e) ->
       truth.came_after[e] = truth.came_after[e] | (alive & truth.to_replace[e])
    :: else
    fi;
    set = (HAS(alive, e) -> alive : 0);
    served_longer[e] = served_longer[e] & set;
    truth.returned_to[e] = truth.returned_to[e] & set;
    /* ConflictHandler::Tick(): followers learn it from their leader. */
    set = serving & MEMBERS(e);
    if :: (outlasted & set) != 0 -> outlasted = outlasted | set :: else fi
  }
  truth.has_served = truth.has_served | alive
}

/* What the empty machine i does about machine j. Joining an ensemble that does
 * not list it gives no vote, so that step is only judged. */
inline ConsiderJoining() {
  if
  :: HAS(config[f].voters, i) ->
     called = called | BIT(i);
     outcome(4, !HAS(serving, j) || !FITS(BIT(i)));
     sample(STAGING_JOINS_PRODUCTION, HAS(serving, j) && FITS(BIT(i)));
     if :: IS_CHOSEN -> may_join[i] = may_join[i] | BIT(j) :: else fi
  :: else ->
     seen = IS_CHOSEN && HAS(truth.drills, f) && (claimants & ~truth.drills) != 0;
     outcome(4, !seen);
     sample(PRODUCTION_JOINS_DRILL, seen)
  fi
}

/* Finds what the members will do by themselves. */
inline Derive() {
  Serve();
  called = 0;
  may_proceed = 0;
  is_due = false;
  for (i : 0 .. N - 1) {
    if :: ON(RESET) -> outlasted_by[i] = outlasted_by[i] & alive :: else fi;
    stopped_by[i] = 0;
    may_join[i] = 0;
    e = ensemble[i];
    set = NEAR(i);
    claimants = 0;
    for (j : 0 .. N - 1) {
      f = ensemble[j];
      if
      :: HAS(set, j) && f != 0 && f != e ->
         claimants = claimants | HAS(config[f].voters, i) << f;
         if :: e != 0 && IS_OUTLASTED -> outlasted = outlasted | BIT(i) :: else fi
      :: else
      fi
    }
    for (j : 0 .. N - 1) {
      f = ensemble[j];
      if
      :: HAS(set, j) && f != e && IS_ACTIVE(j) ->
         if
         :: e == 0 && (HAS(serving, j) || !ON(NEW_ID)) -> ConsiderJoining()
         :: IS_ACTIVE(i) && GIVES_WAY -> stopped_by[i] = stopped_by[i] | BIT(j)
         :: else
         fi
      :: else
      fi
    }
    /* SuccessorCheck::AllowsCampaign(); HealLostDisk() */
    if
    :: (HAS(listening, i) && IS_ACTIVE(i) && stopped_by[i] == 0) ||
       (HAS(serving & ~voting, i) && ON_SINCE_0_4(SWAP)) ->
       may_proceed = may_proceed | BIT(i)
    :: else
    fi;
    is_due = is_due || (stopped_by[i] | may_join[i] | may_proceed) != 0
  }
}

/* ---- What the members do. ---- */

inline Leave(m) {
  e = ensemble[m];
  truth.lost[e] = truth.lost[e] | BIT(m);
  if
  :: 2 * SIZE(truth.lost[e]) >= SIZE(config[e].voters) ->
     truth.ruined = truth.ruined | BIT(e)
  :: else
  fi;
  ensemble[m] = 0;
  outlasted_by[m] = 0;
  outlasted = outlasted & ~BIT(m);
  voting = voting & ~BIT(m);
  current = current & ~BIT(m);
  listening = listening & ~BIT(m)
}

inline Stop(m) {
  Leave(m);
  stopped = stopped | BIT(m);
  running = running & ~BIT(m)
}

inline GiveWay() {
  printf("%d gives way to %d\n", a, b);
  e = ensemble[a];
  f = ensemble[b];
  seen = !HAS(truth.has_served, e) || HAS(truth.given_up, e) ||
         HAS(truth.duplicate_of[e], f);
  outcome(1, seen);
  set = HAS(serving, a) && HAS(truth.to_replace[f], e) && !HAS(truth.returned_to[e], f);
  outcome(1, !set);
  sample(NEWER_SUCCESSOR_STOPS_PARENT, set);
  outcome(4, !HAS(truth.drills, f) || HAS(truth.drills, e));
  set = !seen && HAS(serving, a);
  sample(EMPTY_STOPS_REAL, set && ARE_FOUNDED && HAS(truth.duplicate_of[f], e));
  sample(RETIRED_STOPS_PRODUCTION, set && ARE_FOUNDED && f < e);
  sample(RESTORE_STOPS_MAJORITY, set && config[f].parent == e);
  sample(SECOND_FOUNDING_STOPS, ARE_FOUNDED && HAS(truth.duplicate_of[e], f));
  sample(SERVING_RESTORE_STOPS, HAS(serving, a) && HAS(config[e].replaced, f));
  Stop(a)
}

/* JoinHandler::Answer(), after RefuseLostDisk() */
inline Join() {
  printf("%d joins %d\n", a, b);
  ensemble[a] = ensemble[b];
  if :: !ON(NEW_ID) -> voting = voting | BIT(a) :: else fi
}

/* A person who replaces an ensemble that shows no sign of life gives it up. */
inline BeginToServe() {
  printf("%d begins to serve\n", a);
  e = ensemble[a];
  seen = ENSEMBLES_AT(NEAR(a) & serving);
  if
  :: !HAS(truth.mistaken, e) && (seen & truth.to_replace[e]) == 0 ->
     truth.given_up = truth.given_up | truth.to_replace[e]
  :: else
  fi;
  for (f : 1 .. ENSEMBLES) {
    outcome(5, !(HAS(seen, f) && HAVE_SAME_PARENT &&
                 truth.service[e] == truth.service[f]))
  }
  truth.duplicate_of[e] = alive & truth.to_replace[e];
  listening = listening & ~BIT(a)
}

/* ---- What the operator does. ---- */

inline Wipe() {
  printf("wipe %d\n", a);
  Leave(a);
  stopped = stopped & ~BIT(a);
  running = running | BIT(a)
}

inline SwitchOnOrOff() {
  printf("switch %d on or off\n", a);
  running = running ^ BIT(a);
  outlasted = outlasted & ~BIT(a);
  outlasted_by[a] =
      (IS_ACTIVE(a) && (HAS(listening, a) || !ON(WITNESS)) -> alive & ~BIT(ensemble[a]) : 0)
}

inline IsolateOrReconnect() {
  isolated = (isolated == BIT(a) -> 0 : BIT(a));
  printf("the set of isolated machines is %d\n", isolated)
}

inline Begin() {
  config[e].voters = BIT(a);
  ensemble[a] = e;
  voting = voting | BIT(a);
  current = current | BIT(a)
}

/* `b` is the list. A founder founds nothing while an ensemble calls it; see
 * MayConfirm(). */
#define CAN_FOUND (ensembles < ENSEMBLES && !HAS(called, a) && \
                   a == (b == MACHINE_1) && (ensembles > 0 || a == 0))
inline Found() {
  printf("found on %d with list %d\n", a, b);
  ensembles++;
  e = ensembles;
  config[e].founders = b;
  truth.service[e] = b;
  for (f : 1 .. ENSEMBLES) {
    if
    :: HAS(alive, f) && ARE_FOUNDED && HAVE_SAME_FOUNDERS && b != PACKAGED ->
       truth.duplicate_of[e] = truth.duplicate_of[e] | BIT(f)
    :: else
    fi
  }
  outlasted_by[a] = (ON(RESET) -> alive : BIT(e) - 2);
  Begin()
}

inline ChangeConfiguration(x) {
  if :: IS_OLD && config[x].version < 3 -> config[x].version++ :: else fi
}

#define CAN_GROW (HAS(NEAR(a) & serving, b) && !HAS(config[ensemble[b]].voters, a))
inline Grow() {
  printf("add %d to the ensemble of %d\n", a, b);
  e = ensemble[b];
  ensemble[a] = e;
  config[e].voters = config[e].voters | BIT(a);
  voting = voting | BIT(a);
  if :: config[e].parent != 0 -> outlasted_by[b] = 0 :: else fi;
  ChangeConfiguration(e)
}

/* Restores a backup of ensemble `b` at one of its addresses. After Wipe(), this
 * is also a rescue. A copy at another address is a drill. */
#define CAN_RESTORE (ensembles < ENSEMBLES && b != 0 && b <= ensembles)
#define SEES_SERVING (ENSEMBLES_AT(NEAR(a) & serving) & (config[b].replaced | BIT(b)))
/* CheckMayReplace() */
#define PASSES_CHECK (HAS(config[b].voters, a) && \
                      (SEES_SERVING == 0 || !ON_SINCE_0_4(CHECK)))
inline Restore(is_drill) {
  printf("restore ensemble %d on %d; drill: %d\n", b, a, is_drill);
  ensembles++;
  e = ensembles;
  config[e].parent = b;
  if
  :: !is_drill || !ON(UNRELATED) ->
     config[e].founders = config[b].founders;
     config[e].replaced = config[b].replaced | BIT(b)
  :: else
  fi;
  if
  :: is_drill -> truth.service[e] = PACKAGED + b
  :: else -> truth.service[e] = truth.service[b];
             truth.to_replace[e] = truth.to_replace[b] | BIT(b);
             truth.mistaken = truth.mistaken | (SEES_SERVING != 0) << e
  fi;
  truth.drills = truth.drills | (is_drill || HAS(truth.drills, b)) << e;
  outlasted_by[a] = alive;
  Begin();
  listening = listening | BIT(a)
}

/* A person gives up one of two sides; see Core::Retire(). */
#define CAN_RETIRE (HAS(serving, a) && (serving & ~MEMBERS(ensemble[a])) != 0)
inline Retire() {
  printf("retire the ensemble of %d\n", a);
  truth.given_up = truth.given_up | BIT(ensemble[a]);
  set = MEMBERS(ensemble[a]) & NEAR(a);
  for (i : 0 .. N - 1) {
    if :: HAS(set, i) -> Stop(i) :: else fi
  }
}

/* ---- What must hold once the members have nothing left to do. ---- */

inline Judge() {
  for (i : 0 .. N - 1) {
    e = ensemble[i];
    if
    :: HAS(serving, i) ->
       truth.lost[e] = truth.lost[e] & ~BIT(i);
       for (j : 0 .. N - 1) {
         f = ensemble[j];
         if
         :: HAS(serving, j) && e != f && truth.service[e] == truth.service[f] ->
            seen = HAS(NEAR(i), j);
            sample(BOTH_SERVE_APART, !seen);
            sample(RESTORES_SERVE_IN_SILENCE, seen && HAVE_SAME_PARENT && !ALERTS);
            outcome(2, !seen || ALERTS);
            outcome(5, !seen || !HAS(truth.to_replace[f] & ~truth.came_after[f], e))
         :: else
         fi
       }
    :: else
    fi
  }
  for (e : 1 .. ENSEMBLES) {
    outcome(3, (running | stopped) != ALL || isolated != 0 || HAS(alive, e) ||
               !HAS(truth.has_served & ~truth.given_up & ~truth.ruined, e) ||
               truth.duplicate_of[e] != 0)
  }
}

/* Clears what can no longer matter, so that the search has fewer states. */
inline Forget() {
  if
  :: SIZE(running) < 2 || (isolated & running) == 0 -> isolated = 0
  :: else
  fi;
  for (e : 0 .. ENSEMBLES) {
    if
    :: e == 0 || (e <= ensembles && MEMBERS(e) == 0) ->
       truth.ruined = truth.ruined | BIT(e);
       truth.given_up = truth.given_up & ~BIT(e);
       truth.has_served = truth.has_served & ~BIT(e);
       truth.duplicate_of[e] = 0;
       truth.came_after[e] = 0;
       if
       :: ensembles == ENSEMBLES ->
          config[e].founders = 0; config[e].voters = 0; config[e].parent = 0;
          config[e].replaced = 0; config[e].version = 0;
          truth.service[e] = 0; truth.to_replace[e] = 0;
          truth.drills = truth.drills & ~BIT(e)
       :: else
       fi
    :: else
    fi;
    if
    :: HAS(truth.ruined | truth.given_up, e) ->
       truth.ruined = truth.ruined | BIT(e); truth.lost[e] = 0
    :: else
    fi
  }
  truth.mistaken = truth.mistaken & ENSEMBLES_AT(listening)
}

active proctype LifeCycle() {
  c_code {
    variant = getenv("VARIANT") ? atoi(getenv("VARIANT")) : 0;
    only = getenv("ONLY") ? atoi(getenv("ONLY")) : 0;
  };
  do
  :: atomic {
       if :: a = 0 :: a = 1 :: a = 2 fi;
       if
       :: if
          :: HAS(stopped_by[a], 0) -> b = 0
          :: HAS(stopped_by[a], 1) -> b = 1
          :: HAS(stopped_by[a], 2) -> b = 2
          fi;
          d_step { GiveWay() }
       :: if
          :: HAS(may_join[a], 0) -> b = 0
          :: HAS(may_join[a], 1) -> b = 1
          :: HAS(may_join[a], 2) -> b = 2
          fi;
          d_step { Join() }
       :: d_step { HAS(may_proceed & listening, a) -> BeginToServe() }
       :: d_step { HAS(may_proceed & serving, a) -> voting = voting | BIT(a) }
       :: d_step { ensemble[a] != 0 || HAS(stopped, a) -> Wipe() }
       :: d_step { ensemble[a] != 0 -> SwitchOnOrOff() }
       :: d_step { IsolateOrReconnect() }
       :: d_step { IS_OLD && HAS(serving, a) -> ChangeConfiguration(ensemble[a]) }
       :: d_step { CAN_RETIRE -> Retire(); skip }
       :: ensemble[a] == 0 && HAS(running, a) ->
          if :: b = 0 :: b = 1 :: b = 2 :: b = 3 fi;
          if
          :: d_step { b != 0 && CAN_FOUND -> Found() }
          :: d_step { b < N && CAN_GROW -> Grow() }
          :: d_step { CAN_RESTORE && PASSES_CHECK -> Restore(false) }
          :: d_step { CAN_RESTORE -> Restore(true) }
          :: else
          fi
       fi;
       d_step {
         Forget();
         Derive();
         if :: !is_due -> Judge() :: else fi;
         a = 0;
         b = 0
       }
     }
  od
}
