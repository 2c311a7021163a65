/* Rival and successive changes of voters (PROTOCOL.md, 4.8). README.md lists the
 * outcomes, and explains why the epochs may run one after another, as they do
 * here. A comment beside each rule names the function that implements it.
 *
 * The bounds are options of spin, such as -DN=5. The environment variable WITHOUT
 * removes a defence, and ONLY picks one outcome, both by their numbers.
 *
 * Records are numbered as they are made, and a log is the set of its records, one
 * bit each. So `a & b` is the common prefix of two logs, and `a < b` compares their
 * last zxids. Sets of machines are bits too. There are no messages: a crash or a
 * lost message is a step that is not taken. */

#ifndef N
#define N 4         /* machines, at most 6; machine 0 leads epoch 1 */
#endif
#ifndef FOUNDERS
#define FOUNDERS 3  /* the first voters; the other machines are learners */
#endif
#ifndef EPOCHS
#define EPOCHS 3    /* counts only the epochs that have a leader */
#endif
#ifndef CHANGES
#define CHANGES 2
#endif
#ifndef WRITES
#define WRITES 0    /* includes barriers, and changes that keep the voters */
#endif

/* The defences. */
#define JOINT 1
#define BOTH_IN_ELECTION 2
#define BOTH_IN_COMMIT 3
#define ONE_AT_A_TIME 4
#define EFFECTIVE_ON_APPEND 5
#define REVERT_ON_TRUNCATION 6
#define FINAL_AFTER_JOINT 7
#define CHANGE_AFTER_NEWLEADER 8
#define LEARNERS_WAIT 9
#define REMOVED_CAMPAIGNS 10
/* No outcome needs this one within the small bounds. */
#define SMALL_CHANGES 11
hidden byte without;
#define ON(defence) (without != defence)

/* The outcomes, numbered as in core.pml. */
#define ONE_LEADER 1
#define PREFIXES_AGREE 2
#define WINNER_IS_COMPLETE 4
#define SURVIVES_ONE_LOSS 6
hidden byte only;
#define REQUIRE(outcome, holds) assert(only != 0 && only != outcome || (holds))

/* Sets. */
#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define FIRST(set) ((set) & -(set))
#define WITHIN(a, b) (((a) & ~(b)) == 0)
#define EVERYONE (BIT(N) - 1)
hidden byte size[64];  /* of each set of machines */
#define MAJORITY(voters, set) (2 * size[(voters) & (set)] > size[voters])

/* Records. A configuration is named by the number of its record. The joint and the
 * final record of a change both have its old and its new voters. */
#define MAX_RECORDS (2 * EPOCHS + 2 * CHANGES + WRITES)  /* at most 30 */
byte records = 1;        /* Record 0 is both the founding and the first NEWLEADER. */
int joints, finals = 1;  /* the records that are configurations */
byte old[MAX_RECORDS], new[MAX_RECORDS];
#define IS_JOINT(c) HAS(joints, c)
#define VOTERS(c) (new[c] | (IS_JOINT(c) -> old[c] : 0))
/* Configuration::HasQuorum. `both` is the defence that asks for the old voters too. */
#define QUORUM(c, set, both) \
  (MAJORITY(new[c], set) && (!IS_JOINT(c) || !ON(both) || MAJORITY(old[c], set)))

/* The members. */
int log[N];         /* what is on each disk; even the leader's may lag */
byte effective[N];  /* CoreState::Effective */

/* The leader of the present epoch. */
byte leader, newleader;  /* the machine, and its NEWLEADER record */
int proposed = 1;        /* its log in memory */
int commit = 1;          /* the part of that log that it knows to be committed */
#define IS_SETTLED HAS(commit, newleader)

/* What has really happened, which no member can read. */
int committed = 1;  /* by any leader */
byte epoch = 1, changes, writes;

byte wish;  /* the voters that the operator asks for, during that step only */

/* These have no meaning between steps, so Spin does not store them. */
hidden int i, j, r, set, newest, removed, missing, next, lost, has_few_voters, can_win;
hidden byte supporters[N];

/* Sets `newest` to the log's last configuration, and `removed` to its former voters. */
inline FindConfiguration(some_log) {
  removed = 0;
  for (r : 0 .. records - 1) {
    if
    :: HAS(some_log & (joints | finals), r) -> newest = r; removed = removed | new[r]
    :: else
    fi
  }
  removed = removed & ~VOTERS(newest)
}

inline Append() { proposed = proposed | BIT(records); records++ }

/* `kind` is `joints` or `finals`. */
inline AppendConfiguration(kind, from, to) {
  old[records] = from; new[records] = to; kind = kind | BIT(records);
  Append();
  printf("%d proposes log %x, with voters %x to %x\n", leader, proposed, from, to)
}

/* Election: election/election.cc */

/* Election::HasAllOfOurLog. Learners vote too, and QUORUM decides who counts. */
inline FindSupporters(m) {
  supporters[m] = 0;
  for (j : 0 .. N - 1) { supporters[m] = supporters[m] | (log[j] <= log[m]) << j }
}

/* CoreState::MayCampaign. A removed voter campaigns unless its final record is among
 * the commits that it knows of. A crash can make it forget them. */
#define MAY_CAMPAIGN(m, known_commits) \
  (HAS(VOTERS(effective[m]), m) || \
   HAS(old[effective[m]], m) && !HAS(known_commits, effective[m]) && ON(REMOVED_CAMPAIGNS))

/* Election::DecideCampaign, if `m` reaches only the machines in `set`. */
#define WINS_KNOWING(m, set, known_commits) \
  (HAS(set, m) && MAY_CAMPAIGN(m, known_commits) && \
   QUORUM(effective[m], supporters[m] & (set), BOTH_IN_ELECTION))
#define WINS(m, set) WINS_KNOWING(m, set, 0)

/* Leadership::Begin. The leader knows of every commit in its log, which allows it the
 * most. */
inline Elect() {
  FindSupporters(me);
  if
  :: WINS(me, EVERYONE) ->
     epoch++; leader = me; newleader = records;
     proposed = log[me]; commit = committed & log[me];
     Append();
     printf("%d leads epoch %d, and proposes log %x\n", me, epoch, proposed)
  :: else
  fi
}

/* Following: follower/following.cc */

/* Reconfigurer::UpdatePeers and Broadcaster::MaySendRecords */
#define IS_SENT_RECORDS \
  (me == leader || HAS(VOTERS(newest), me) || \
   !HAS(removed, me) && (IS_SETTLED || !ON(LEARNERS_WAIT)))

/* Following::AcceptRecords. A crash may come between a truncation and the next record. */
inline Store() {
  FindConfiguration(proposed);
  if
  :: IS_SENT_RECORDS ->
     missing = proposed & ~log[me];
     if
     :: WITHIN(log[me], proposed) -> log[me] = log[me] | FIRST(missing)
     :: else -> log[me] = log[me] & proposed
     fi;
     printf("%d has stored log %x\n", me, log[me]);
     /* Rule 10. Without it, a member stays with the founders, as it would after
      * forgetting its commit point. */
     FindConfiguration(log[me]);
     if
     :: ON(EFFECTIVE_ON_APPEND) && (ON(REVERT_ON_TRUNCATION) || HAS(missing, newest)) ->
        effective[me] = newest
     :: else
     fi
  :: else
  fi
}

/* Leading: leader/broadcaster.cc and reconfigurer.cc */

/* Broadcaster::AdvanceCommit, for the next record of the leader's own epoch */
inline AdvanceCommit() {
  next = newleader;
  do :: HAS(commit, next) -> next++ :: else -> break od;
  set = 0;
  for (i : 0 .. N - 1) { set = set | HAS(log[i], next) << i }
  if
  :: ON(EFFECTIVE_ON_APPEND) -> FindConfiguration(proposed)
  :: else -> FindConfiguration(commit)
  fi;
  if
  :: QUORUM(newest, set, BOTH_IN_COMMIT) ->
     commit = proposed & (BIT(next + 1) - 1);
     printf("%d commits log %x\n", leader, commit);
     REQUIRE(PREFIXES_AGREE, WITHIN(commit, committed) || WITHIN(committed, commit));
     committed = committed | commit;
     FindConfiguration(proposed);
     if  /* Reconfigurer::OnCommit */
     :: HAS(commit & joints, newest) -> AppendConfiguration(finals, old[newest], new[newest])
     :: else
     fi
  :: else
  fi
}

/* CheckOnePromotion and AdmissionCase::KeepsQuorum */
#define IS_FIRST_GROWTH (size[wish] == 2 && WITHIN(new[newest], wish))
#define IS_SMALL \
  (size[wish & ~new[newest]] <= 1 && (MAJORITY(wish, new[newest]) || IS_FIRST_GROWTH))

/* Until the first change, the founders other than machine 0 are interchangeable, and so
 * are the learners. That change may therefore keep and promote the lowest numbers. */
#define ARE_LOWEST(set) (((set) & ((set) + 1)) == 0)
#define IS_CANONICAL \
  (changes > 0 || ARE_LOWEST((wish | 1) & new[0]) && ARE_LOWEST(wish >> FOUNDERS))

#define IS_CHANGE_OVER HAS(commit & finals, newest)
/* Reconfigurer::Change */
inline Change() {
  FindConfiguration(proposed);
  if
  :: wish != new[newest] && IS_CANONICAL &&
     (wish & removed) == 0 &&                          /* rule 5 */
     (IS_CHANGE_OVER || !ON(ONE_AT_A_TIME)) &&         /* rule 7 */
     (IS_SETTLED || !ON(CHANGE_AFTER_NEWLEADER)) &&    /* rule 8 */
     (IS_SMALL || !ON(SMALL_CHANGES)) &&               /* rules 14 and 15 */
     (HAS(new[newest], leader) || !IS_CHANGE_OVER) ->  /* rule 18 */
     changes++;
     if
     :: ON(JOINT) -> AppendConfiguration(joints, new[newest], wish)
     :: else
     fi;
     if
     :: !ON(JOINT) || !ON(FINAL_AFTER_JOINT) -> AppendConfiguration(finals, new[newest], wish)
     :: else
     fi
  :: else
  fi
}

/* The outcomes that concern the next election. They are judged in every state. */

/* However the votes are split, two members do not both win. That needs no check if
 * they use the same configuration. */
inline JudgeOneLeader() {
  for (i : 1 .. N - 1) {
    for (j : 0 .. i - 1) {
      if
      :: effective[i] != effective[j] && WINS(i, EVERYONE) && WINS(j, EVERYONE) ->
         for (set : 1 .. EVERYONE) {
           REQUIRE(ONE_LEADER, !WINS(i, set) || !WINS(j, EVERYONE & ~set))
         }
      :: else
      fi
    }
  }
}

inline JudgeWinners() {
  for (i : 0 .. N - 1) {
    REQUIRE(WINNER_IS_COMPLETE, !WINS(i, EVERYONE) || WITHIN(committed, log[i]))
  }
}

/* Some member can win after any one is lost, unless a member counts fewer than three
 * voters. Removed members stop even before the barrier, which is the worst case. */
#define HAS_FEW_VOTERS(c) (size[new[c]] < 3 || IS_JOINT(c) && size[old[c]] < 3)
inline JudgeOneLoss() {
  has_few_voters = false;
  for (i : 0 .. N - 1) { has_few_voters = has_few_voters || HAS_FEW_VOTERS(effective[i]) }
  FindConfiguration(committed);
  for (lost : 0 .. N - 1) {
    set = EVERYONE & ~removed & ~BIT(lost);
    can_win = false;
    for (i : 0 .. N - 1) { can_win = can_win || WINS_KNOWING(i, set, committed) }
    if
    :: !can_win && !has_few_voters ->
       printf("no member can win without %d\n", lost);
       REQUIRE(SURVIVES_ONE_LOSS, can_win)
    :: else
    fi
  }
}

inline Judge() {
  for (i : 0 .. N - 1) { FindSupporters(i) }
  JudgeOneLeader();
  JudgeWinners();
  JudgeOneLoss()
}

#define STEP(condition, action) :: d_step { condition -> action; skip }

proctype Machine(byte me) {
  do
  STEP(log[me] != proposed, Store())
  STEP(epoch < EPOCHS, Elect())
  od
}

init {
  atomic {
    c_code {
      without = getenv("WITHOUT") ? atoi(getenv("WITHOUT")) : 0;
      only = getenv("ONLY") ? atoi(getenv("ONLY")) : 0;
    };
    for (set : 1 .. EVERYONE) { size[set] = size[set >> 1] + (set & 1) }
    for (i : 0 .. N - 1) { log[i] = 1; run Machine(i) }
    new[0] = BIT(FOUNDERS) - 1
  }
  do
  STEP(true, Judge())
  STEP(commit != proposed, AdvanceCommit())
  STEP(writes < WRITES, writes++; Append())
  :: atomic {
       changes < CHANGES -> select (wish : 1 .. EVERYONE);
       d_step { Change(); wish = 0 }
     }
  od
}
