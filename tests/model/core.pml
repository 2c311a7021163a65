/* Election, broadcast, joint consensus, offers and reads (PROTOCOL.md, 2 to 4.8).
 * README.md lists the outcomes, and says how to run it. A comment beside each
 * rule names the function that implements it.
 *
 * The bounds are options of spin; -DN=4 -DOLD=7 -DNEW=15 is one change of voters,
 * given as bits. The environment variable WITHOUT removes a defence, by its number.
 *
 * A log is the set of its zxids, one bit each. So `a & b` is the common prefix
 * of two logs, and `a < b` compares their last zxids. There are no channels:
 * what was sent in an epoch stays in Reign, and anyone may act on any part of it
 * later, or never. That covers lost, repeated, late and reordered messages.
 * There is no clock, and a follower has at most one unsynced record. Left out
 * are pre-votes and stickiness, which only forbid runs, and snapshots, the search
 * for the common zxid, and disks that lie. It checks the rules, not the code. */

#ifndef N
#define N 3       /* members, 3 to 5; member 0 leads epoch 1 */
#endif
#ifndef EPOCHS
#define EPOCHS 2  /* at most 4 */
#endif
#ifndef WRITES
#define WRITES 1  /* reads and crashes are not limited */
#endif
#define EVERYONE ((1 << N) - 1)
#ifndef OLD
#define OLD EVERYONE
#endif
#ifndef NEW
#define NEW OLD
#endif

/* The defences, most of them named as in guard.h. */
#define SYNC_BEFORE_ACK 1
#define SYNC_BEFORE_VOTE 2
#define SYNC_BEFORE_OWN_COUNT 3
#define VOTE_ONCE 4
#define RANK_IN_VOTE 5
#define OWN_EPOCH_COMMIT 6
#define JOINT 7
#define BOTH_IN_ELECTION 8
#define BOTH_IN_COMMIT 9
#define BOTH_IN_READS 10
#define REMOVED_CAMPAIGNS 11
#define OFFER_COUNTS_OWN_SYNC 12
#define OFFER_COUNTS_SYNCED 13
#define OFFER_AFTER_NEWLEADER 14
#define OFFER_AFTER_CONFIGURATION 15
#define TAKE_OFFER_WHEN_SYNCED 16
#define FORGET_OFFER 17
#define READ_CONFIRMATION 18
#define READ_AFTER_OWN_COMMIT 19
#define READ_AFTER_OFFERS 20
#define READ_NEEDS_FRESH_REPORT 21
#define READ_SHOWS_REMOVED 22
#define LEARNERS_WAIT 23
#define CHANGE_AFTER_NEWLEADER 24
/* No outcome needs these two, within any of the bounds that README.md lists. */
#define OFFER_WITHIN_OWN_SYNC 25
#define OFFER_AFTER_BARRIER 26
hidden byte without;
#define ON(defence) (without != defence)

/* Logs. An epoch has room for NEWLEADER, the writes, and a change's records. */
#define SLOTS (1 + WRITES + 3 * (OLD != NEW))
#if EPOCHS * SLOTS < 16
#define Log short
#else
#define Log int
#endif
#define NEWLEADER(e) (1 << (((e) - 1) * SLOTS))
#define OF_EPOCH(log, e) ((log) & ((1 << SLOTS) - 1) * NEWLEADER(e))
#define FIRST(records) ((records) & -(records))
#define WITHIN(a, b) (((a) & ~(b)) == 0)

/* Quorums. A log's newest configuration counts, committed or not (rule 10). */
#define BIT(m) (1 << (m))
#define HAS(set, m) (((set) >> (m)) & 1)
#define SIZE(s) (HAS(s, 0) + HAS(s, 1) + HAS(s, 2) + HAS(s, 3) + HAS(s, 4))
#define MAJORITY(voters, set) (2 * SIZE((voters) & (set)) > SIZE(voters))
#define HAS_OLD(log) (((log) & finals) == 0)
#define HAS_NEW(log) (((log) & (joints | finals)) != 0)
/* Configuration::HasQuorum, of CoreState::Effective */
#define QUORUM(log, set, both) \
  ((!HAS_OLD(log) || (HAS_NEW(log) && !(both)) || MAJORITY(OLD, set)) && \
   (!HAS_NEW(log) || MAJORITY(NEW, set)))
/* CoreState::MayCampaign. A crash may make a removed voter forget the commit. */
#define MAY_CAMPAIGN(m, log) (HAS(OLD, m) || (HAS_NEW(log) && HAS(NEW, m)))
/* Reconfigurer::UpdatePeers */
#define IS_PEER(m, log) (HAS_OLD(log) || HAS(NEW, m) || !HAS(OLD, m))

mtype = { FOLLOWER, CANDIDATE, LEADER };
mtype role[N];
byte epoch[N], disk_epoch[N];  /* the accepted epoch */
Log log[N], disk[N];
byte promised[N];  /* the candidate whose vote waits for the disk, as a bit */
byte votes[N];     /* the votes on their way to a candidate */
#define DURABLE(m) (log[m] & disk[m])

typedef Reign {
  Log log;         /* 0: nobody was elected */
  Log commit;      /* 0: the leader is gone */
  Log acked[N];    /* includes the leader's own synced log */
  Log offered[N]
};
Reign reign[EPOCHS];
#define R(e) reign[(e) - 1]
#define MINE R(epoch[me])
Log joints, finals;  /* the records that are configurations */
byte writes;

/* ReadQueue::Read. One is enough, because reads do not affect each other. */
byte read_epoch;  /* 0: none */
byte read_answers;
Log read_zxid, read_offered;
Log read_synced[N];

/* What has really happened, which no member can read. */
Log committed;   /* by anyone, so a client may have seen it */
Log read_began;  /* `committed` when the read began */

hidden int i, j, e, set, record, shown, alive, can_win;

inline Commit(records) {
  /* Outcome 2: committed prefixes agree. */
  assert(WITHIN(records, committed) || WITHIN(committed, records));
  committed = committed | (records)
}

/* Sets `set` to those of `alive` that would vote for `m` after a power cut. */
inline Supporters(m, alive) {
  set = 0;
  for (j : 0 .. N - 1) { set = set | (disk[j] <= disk[m] && HAS(alive, j)) << j }
}

inline Judge() {
  /* Outcome 3: the newest leader has all that anyone has committed. */
  e = EPOCHS;
  do :: R(e).log == 0 -> e-- :: else -> break od;
  assert(WITHIN(committed, R(e).log));
  /* Outcome 4: so has anyone who could win after a power cut. */
  for (i : 0 .. N - 1) {
    Supporters(i, EVERYONE);
    assert(WITHIN(committed, disk[i]) || !MAY_CAMPAIGN(i, disk[i]) ||
           !QUORUM(disk[i], set, true))
  }
  /* Outcome 6: someone can win, whichever member `e` is lost for good. A removed
   * voter stops campaigning, and then voting, as early as it may. */
  for (e : 0 .. (SIZE(OLD) > 2 && SIZE(NEW) > 2 -> N - 1 : -1)) {
    record = committed & finals;
    alive = (record != 0 && committed >= 2 * record -> NEW : EVERYONE) & ~BIT(e);
    can_win = false;
    for (i : 0 .. N - 1) {
      Supporters(i, alive);
      can_win = can_win || HAS(alive, i) && QUORUM(disk[i], set, true) &&
                MAY_CAMPAIGN(i, disk[i]) &&
                (HAS(NEW, i) || (disk[i] & (ON(REMOVED_CAMPAIGNS) -> record : finals)) == 0)
    }
    if :: !can_win -> printf("nobody can win without member %d\n", e); assert(can_win) :: else fi
  }
}

inline EndRead() {
  read_epoch = 0; read_answers = 0;
  read_zxid = 0; read_offered = 0; read_began = 0;
  for (i : 0 .. N - 1) { read_synced[i] = 0 }
}

/* After each step, everyone acknowledges and commits all that it may. Doing so
 * later could break no further outcome. */
inline Settle() {
  for (i : 0 .. N - 1) {
    for (e : 1 .. EPOCHS) {
      /* Following::AckZxid and SendAck; Leadership::TakeAck */
      record = (role[i] == LEADER && !ON(SYNC_BEFORE_OWN_COUNT) ||
                role[i] != LEADER && !ON(SYNC_BEFORE_ACK) -> log[i] : DURABLE(i));
      if
      :: epoch[i] == e && disk_epoch[i] == e && R(e).commit != 0 ->
         R(e).acked[i] = R(e).acked[i] | record & R(e).log
      :: else
      fi;
      /* Following::TakeOffer */
      record = R(e).offered[i] & R(epoch[i]).log &
               (ON(TAKE_OFFER_WHEN_SYNCED) -> DURABLE(i) : log[i]);
      if
      :: (epoch[i] == e || epoch[i] > e && !ON(FORGET_OFFER)) &&
         disk_epoch[i] == epoch[i] -> Commit(record)
      :: else
      fi;
      /* Forgetting what can have no more effect saves states. */
      R(e).acked[i] = (WITHIN(R(e).acked[i], R(e).commit) || R(e).commit == 0 -> 0 : R(e).acked[i]);
      R(e).offered[i] = (WITHIN(R(e).offered[i], (R(e).commit != 0 -> R(e).commit : committed))
                         -> 0 : R(e).offered[i])
    }
  }
  if
  :: read_epoch != 0 && ON(READ_SHOWS_REMOVED) &&
     (read_zxid | read_offered & R(read_epoch).commit) >= read_began -> EndRead()
  :: else
  fi
}

/* CoreState::BecomeFollower */
inline BecomeFollower(in_epoch) {
  if :: role[me] == LEADER && read_epoch == epoch[me] -> EndRead() :: else fi;
  if :: role[me] == LEADER -> MINE.commit = 0 :: else fi;
  role[me] = FOLLOWER; epoch[me] = in_epoch; votes[me] = 0; promised[me] = 0
}

/* Election: election/election.cc */

/* Election::StartCampaign */
#define CAN_CAMPAIGN(p) \
  (MAY_CAMPAIGN(me, log[me]) && epoch[me] <= epoch[p] && epoch[p] < EPOCHS)
inline Campaign(p) {  /* in an epoch above that of `p`, which may be itself */
  BecomeFollower(epoch[p] + 1);
  role[me] = CANDIDATE; promised[me] = BIT(me);
  printf("%d campaigns in epoch %d\n", me, epoch[me])
}

/* Election::WouldVote and OnVote */
#define CAN_VOTE(p) \
  (role[p] == CANDIDATE && HAS(votes[p], p) && !HAS(votes[p], me) && \
   (epoch[p] > epoch[me] || epoch[p] == epoch[me] && !ON(VOTE_ONCE)) && \
   (log[p] >= log[me] || !ON(RANK_IN_VOTE)))
inline Vote(p) {
  BecomeFollower(epoch[p]);
  if
  :: ON(SYNC_BEFORE_VOTE) && disk_epoch[me] != epoch[me] -> promised[me] = BIT(p)
  :: else -> votes[p] = votes[p] | BIT(me)
  fi;
  printf("%d votes for %d\n", me, p)
}

/* LogWriter::Append */
inline Append() {
  record = OF_EPOCH(log[me], epoch[me]) + NEWLEADER(epoch[me]);
  log[me] = log[me] | record;
  MINE.log = log[me]
}

/* Election::DecideCampaign and Leadership::Begin */
#define CAN_LEAD (role[me] == CANDIDATE && QUORUM(log[me], votes[me], ON(BOTH_IN_ELECTION)))
inline Lead() {
  printf("%d leads epoch %d\n", me, epoch[me]);
  assert(MINE.log == 0);  /* Outcome 1: one leader an epoch. */
  role[me] = LEADER; votes[me] = 0;
  MINE.commit = NEWLEADER(1);  /* It may have forgotten all later commits. */
  Append()
}

/* The disk: state/output.h. It writes the epoch, truncates, and appends one record at
 * a time. A crash may come in between. */

#define IS_DIRTY (disk_epoch[me] != epoch[me] || disk[me] != log[me])
/* Outbox::Persisted releases the votes; Election::CountOwnVote */
inline Sync() {
  if
  :: disk_epoch[me] != epoch[me] ->
     disk_epoch[me] = epoch[me];
     for (i : 0 .. N - 1) {
       votes[i] = votes[i] |
           (HAS(promised[me], i) && role[i] == CANDIDATE && epoch[i] == epoch[me]) << me
     }
     promised[me] = 0
  :: else ->
     disk[me] = (WITHIN(disk[me], log[me]) -> disk[me] | FIRST(log[me] & ~disk[me]) : DURABLE(me))
  fi;
  printf("%d has synced epoch %d, log %x\n", me, disk_epoch[me], disk[me])
}

/* LogWriter::Recover */
inline Crash() {
  BecomeFollower(disk_epoch[me]);
  log[me] = disk[me];
  printf("%d crashes and restarts\n", me)
}

/* Following: follower/following.cc */

/* Following::FollowSender */
#define CAN_FOLLOW(p) (p < EPOCHS && p + 1 > epoch[me] && R(p + 1).log != 0)
inline Follow(p) {
  BecomeFollower(p + 1);
  printf("%d follows in epoch %d\n", me, epoch[me])
}

/* Broadcaster::MaySendRecords */
#define MAY_BE_SENT_RECORDS \
  (MAY_CAMPAIGN(me, MINE.log) || (committed & NEWLEADER(epoch[me])) || !ON(LEARNERS_WAIT))
/* Following::AcceptRecords */
#define CAN_ACCEPT (role[me] != LEADER && !WITHIN(MINE.log, log[me]) && \
  WITHIN(log[me], disk[me]) && \
  MAY_BE_SENT_RECORDS)
inline Accept() {  /* The first record that differs truncates the log. */
  role[me] = FOLLOWER; votes[me] = 0;
  log[me] = log[me] & MINE.log | FIRST(MINE.log & ~log[me]);
  printf("%d accepts log %x\n", me, log[me])
}

/* Leading: leader/broadcaster.cc, reconfigurer.cc and offers.cc */

#define IS_SETTLED ((MINE.commit & NEWLEADER(epoch[me])) != 0)
#define CONFIGURATIONS (log[me] & (joints | finals))
/* LeaderView::IsLeaving */
#define IS_LEAVING (!HAS(NEW, me) && (MINE.commit & finals) != 0)
/* Core::Propose */
inline Write() {
  writes++; Append();
  printf("%d proposes the write %x\n", me, record)
}

/* Reconfigurer::Change and Configuration::Enter */
#define CAN_CHANGE (role[me] == LEADER && OLD != NEW && CONFIGURATIONS == 0 && \
                    (IS_SETTLED || !ON(CHANGE_AFTER_NEWLEADER)))
inline Change() {
  Append();
  if :: ON(JOINT) -> joints = joints | record :: else -> finals = finals | record fi;
  printf("%d proposes the change %x\n", me, record)
}

/* Broadcaster::AdvanceCommit */
inline AdvanceCommit() {
  record = FIRST((ON(OWN_EPOCH_COMMIT) -> OF_EPOCH(log[me], epoch[me]) : log[me]) & ~MINE.commit);
  set = 0;
  for (i : 0 .. N - 1) { set = set | ((MINE.acked[i] & record) != 0) << i }
  if
  :: QUORUM(log[me], set, ON(BOTH_IN_COMMIT)) ->
     MINE.commit = log[me] & (2 * record - 1);
     printf("%d commits log %x\n", me, MINE.commit);
     Commit(MINE.commit);
     if  /* Reconfigurer::OnCommit */
     :: (MINE.commit & joints) != 0 && HAS_OLD(log[me]) ->
        Append(); finals = finals | record;
        printf("%d proposes the final configuration %x\n", me, record)
     :: MINE.commit == log[me] && (record & finals) != 0 && !IS_LEAVING ->
        Append();
        printf("%d proposes the barrier %x\n", me, record)
     :: else
     fi
  :: else
  fi
}

/* MayOffer. A commit point is past a record if it is at least twice its bit. */
#define CAN_OFFER(p) \
  (role[me] == LEADER && p != me && IS_PEER(p, log[me]) && \
   !WITHIN(log[me], MINE.commit | MINE.offered[p]) && \
   (IS_SETTLED || !ON(OFFER_AFTER_NEWLEADER)) && \
   (WITHIN(CONFIGURATIONS, MINE.commit) || !ON(OFFER_AFTER_CONFIGURATION)) && \
   (MINE.commit >= 2 * (log[me] & finals) || !ON(OFFER_AFTER_CONFIGURATION) || \
    !ON(OFFER_AFTER_BARRIER)))
inline Offer(p) {  /* NextOffer, one record at a time */
  record = FIRST(log[me] & ~(MINE.commit | MINE.offered[p]));
  set = (ON(OFFER_COUNTS_SYNCED) -> BIT(p) : EVERYONE & ~BIT(me)) |
        (ON(OFFER_COUNTS_OWN_SYNC) -> 0 : BIT(me));
  for (i : 0 .. N - 1) { set = set | ((MINE.acked[i] & record) != 0) << i }
  if
  :: QUORUM(log[me], set, true) && (HAS(set, me) || !ON(OFFER_WITHIN_OWN_SYNC)) ->
     MINE.offered[p] = log[me] & (2 * record - 1);
     printf("%d offers log %x to %d\n", me, MINE.offered[p], p)
  :: else
  fi
}

/* Reads: leader/read_confirmer.cc. A read reaches the leader at once, which is
 * the worst case. A follower's request is its answer at that moment. Only reads
 * that could be stale are followed. */

/* ReadConfirmer::Add */
#define READ_ZXID \
  (MINE.commit | (ON(READ_AFTER_OWN_COMMIT) -> log[me] & (2 * NEWLEADER(epoch[me]) - 1) : 0))
#define CAN_READ (role[me] == LEADER && read_epoch == 0 && READ_ZXID < committed)
inline BeginRead() {
  read_epoch = epoch[me]; read_answers = BIT(me);
  read_began = committed; read_zxid = READ_ZXID;
  for (i : 0 .. N - 1) {  /* HighestOffer */
    read_offered = read_offered |
                   (ON(READ_AFTER_OFFERS) && IS_PEER(i, log[me]) -> MINE.offered[i] : 0)
  }
  for (i : 0 .. N - 1) { read_synced[i] = (ON(READ_NEEDS_FRESH_REPORT) -> read_offered : 0) }
  printf("a read reaches %d; clients have seen log %x\n", me, committed)
}

/* Following::OnHeartbeat does not wait for the disk. */
#define CAN_ANSWER (role[me] != LEADER && read_epoch == epoch[me] && !HAS(read_answers, me))
inline Answer() {
  read_answers = read_answers | BIT(me);
  read_synced[me] = read_synced[me] & DURABLE(me);
  printf("%d answers the read's round\n", me)
}

/* ReadConfirmer::IsConfirmed and TryAnswer */
#define IS_CONFIRMED (role[me] == LEADER && read_epoch == epoch[me] && \
  (QUORUM(log[me], read_answers, ON(BOTH_IN_READS)) || !ON(READ_CONFIRMATION)))
inline TryAnswer() {
  shown = 0;  /* MostCommittedByOffer */
  for (i : 0 .. N - 1) {
    shown = shown | (IS_PEER(i, log[me]) -> MINE.offered[i] & read_synced[i] : 0)
  }
  if
  :: WITHIN(shown, MINE.commit) ->
     record = read_zxid | (ON(READ_SHOWS_REMOVED) -> read_offered & MINE.commit : shown);
     printf("the read shows log %x\n", record);
     assert(record >= read_began);  /* Outcome 5: reads are linearizable. */
     EndRead()
  :: else
  fi
}

#define STEP(condition, action) :: d_step { condition -> action; skip }
#define WITH(p) \
  STEP(CAN_CAMPAIGN(p), Campaign(p)) STEP(CAN_VOTE(p), Vote(p)) \
  STEP(CAN_OFFER(p), Offer(p))

proctype Member(byte me) {
  do :: atomic { if
  STEP(IS_DIRTY, Sync())
  STEP(IS_DIRTY, Crash())
  STEP(CAN_LEAD, Lead())
  STEP(CAN_ACCEPT, Accept())
  STEP(CAN_FOLLOW(1), Follow(1))
#if EPOCHS > 2
  STEP(CAN_FOLLOW(2), Follow(2))
#endif
#if EPOCHS > 3
  STEP(CAN_FOLLOW(3), Follow(3))
#endif
  STEP(role[me] == LEADER && writes < WRITES && !IS_LEAVING, Write())
  STEP(CAN_CHANGE, Change())
  STEP(role[me] == LEADER && MINE.commit != log[me], AdvanceCommit())
  STEP(CAN_READ, BeginRead())
  STEP(CAN_ANSWER, Answer())
  STEP(IS_CONFIRMED, TryAnswer())
  WITH(0) WITH(1) WITH(2)
#if N > 3
  WITH(3)
#endif
#if N > 4
  WITH(4)
#endif
  fi; d_step { Settle(); skip } } od
}

init {
  atomic {
    c_code { without = getenv("WITHOUT") ? atoi(getenv("WITHOUT")) : 0; };
    for (i : 0 .. N - 1) {
      role[i] = FOLLOWER; epoch[i] = 1; disk_epoch[i] = 1;
      log[i] = NEWLEADER(1); disk[i] = NEWLEADER(1);
      run Member(i)
    }
    role[0] = LEADER;
    R(1).log = NEWLEADER(1); R(1).commit = NEWLEADER(1); committed = NEWLEADER(1)
  }
  do :: d_step { Judge(); skip } od
}
