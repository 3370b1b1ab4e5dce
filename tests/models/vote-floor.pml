/*
 * The vote floor: three nodes, any of which may lose the end of its log after it has acknowledged it.
 *
 * Guarantee: a leader has every entry that a majority has acknowledged to the leader of the entry's term. So no
 * committed entry is ever replaced.
 *
 * A step is one durable write. Where the model is simpler than the code, it allows more:
 * - A leader's entries can arrive at any later time, in any order, repeatedly or never. It appends and answers forever.
 * - An acknowledgement counts forever, even if the leader has reset its match index since, or has crashed.
 * - A crash only makes a node silent, and a failed campaign only makes it refuse more, so neither needs a step.
 * - A floor is lowered, and a repair ends, at the earliest moment at which the code could do it.
 * A snapshot is the prefix that it covers. A vote survives with its term, so a term has one leader, as in Raft.
 * Left out are pre-votes, leases, changes of membership, losses that a node does not detect, and votes while a write
 * that truncates the log is in flight.
 *
 * Bounds: MAX_TERM=3 MAX_LOG=2
 * Bounds: MAX_TERM=3 MAX_LOG=3
 * Bounds: MAX_TERM=4 MAX_LOG=2
 */

/* The rules. With -DWITHOUT=RULE one of them is missing, and Spin must find a violation. */
#define FLOOR_IN_VOTES 1     /* Election.RefusalOf: a node votes only for logs that reach its floor. */
#define FLOOR_IN_CAMPAIGNS 2 /* NodeState.MayCampaign: it campaigns only if its own log does. Election and
                                LeadershipTransfer wait until that log is durable. */
#define FLOOR_FIRST 3        /* RepairPlan.Steps: the floor is stored before the corrupt log is replaced. */
#define FLOOR_STAYS 4        /* VoteFloor.AtLeast: further corruption never lowers a floor. */
#define OPEN_FLOOR 5         /* VoteFloor.Open: if the end is unknown, the floor is above all of the node's term. */
#define TERM_TWICE 6         /* TermJournal.NextCopy: term and vote have a copy outside the log's files. */
#define ANSWER_ID 7          /* Repairing.OnAnswer: only an answer to this very repair lowers an open floor. */
#define ANSWER_TERM 8        /* LeaderReplication.OnReply: no leader of an earlier term answers a report.
                                FollowerReplication rejects such a leader's messages too. */
#define END_AT_FLOOR 9       /* Repairing.AfterStep: a repair ends when the verified log reaches the floor. */
#define GOAL 10              /* An open floor was lowered, all repairs have ended, and the last term commits. */

#include "rules.h"

#define ALL(is) (is(0) && is(1) && is(2))

/* The id of an entry. A higher number is more up to date. */
#define ID(t, index) ((t) * 8 + (index))
#define OPEN 7
#define ID_AT(it, index) ID(it.term[index], index)
#define LAST(it) ID_AT(it, it.length)

typedef Log { byte length; byte term[MAX_LOG + 1] }

/* The floor is 0 without a repair. The files still have the log that was overwritten last. */
typedef Node { byte term; byte floor; Log log; Log overwritten }

/* What the leader of a term has sent, which may be ahead of its own disk, and who has acknowledged how much. */
typedef Leadership { Log log; byte committed; byte acknowledged[3] }

Node node[3];
Leadership leader[MAX_TERM + 1];
byte lastTerm;
byte committed; /* the newest such entry; by log matching, a log with it has all others */
bool hasLowered;

hidden byte i, j, older, newer;

#define me node[_pid]
#define IsRepaired(n) (node[n].floor == 0)

/* A leader that all nodes have left behind has no effect any more. Forgetting it saves states. */
inline ForgetOldLeaders() {
    j = (HAS(TERM_TWICE) && HAS(ANSWER_TERM) -> MIN(node[0].term, MIN(node[1].term, node[2].term)) : 0);
    for (older : 1 .. j - 1) {
        leader[older].log.length = 0; leader[older].committed = 0;
        for (i : 1 .. MAX_LOG) { leader[older].log.term[i] = 0 }
        for (i : 0 .. 2) { leader[older].acknowledged[i] = 0 }
    }
    skip
}

inline Copy(target, source) {
    target.length = source.length;
    for (j : 1 .. MAX_LOG) { target.term[j] = source.term[j] }
    skip
}

inline Cut(kept) {
    do
    :: me.log.length > kept -> me.log.term[me.log.length] = 0; me.log.length--
    :: else -> break
    od
}

#define MayCampaign (lastTerm < MAX_TERM && (LAST(me.log) >= me.floor || !HAS(FLOOR_IN_CAMPAIGNS)))
#define Grants(voter) (LAST(me.log) >= LAST(voter.log) && (LAST(me.log) >= voter.floor || !HAS(FLOOR_IN_VOTES)))

/* A candidate's log does not change, so its campaign and the one vote that it needs are a single step. */
inline Win(from) {
    lastTerm++;
    me.term = lastTerm; node[from].term = lastTerm; me.floor = 0;
    Copy(leader[lastTerm].log, me.log);
    assert(ID_AT(me.log, committed % 8) == committed);
    ForgetOldLeaders()
}

/* Only entries of the leader's term are counted. Acknowledgements of committed ones need not be remembered. */
inline Acknowledge() {
    if
    :: me.log.term[k] == t && k > leader[t].committed && k > leader[t].acknowledged[_pid] ->
        for (i : 0 .. 2) {
            leader[t].committed = MAX(leader[t].committed, (i == _pid -> 0 : MIN(k, leader[t].acknowledged[i])))
        }
        leader[t].acknowledged[_pid] = k;
        for (i : 0 .. 2) {
            leader[t].acknowledged[i] = leader[t].acknowledged[i] * (leader[t].acknowledged[i] > leader[t].committed)
        }
        k = leader[t].committed;
        for (newer : t + 1 .. lastTerm) { assert(k == 0 || leader[newer].log.term[k] == t) }
        committed = (k > 0 -> MAX(committed, ID(t, k)) : committed);
        REACHES(hasLowered && ALL(IsRepaired) && committed > ID(MAX_TERM, 0))
    :: else
    fi
}

/* The journal has the leader's log up to k, and the node says so. A leader's own write counts in the same way. */
inline Store() {
    if
    :: k > leader[t].log.length -> leader[t].log.length = k; leader[t].log.term[k] = t
    :: else
    fi;
    me.term = t;
    for (i : 1 .. k) {
        if
        :: me.log.term[i] != leader[t].log.term[i] ->
            if
            :: i <= me.log.length -> Copy(me.overwritten, me.log)
            :: else
            fi;
            Cut(i - 1); me.log.term[i] = leader[t].log.term[i]; me.log.length = i
        :: else
        fi
    }
    me.floor = (ID_AT(me.log, k) >= me.floor || !HAS(END_AT_FLOOR) -> 0 : me.floor);
    Acknowledge();
    ForgetOldLeaders()
}

/* Only the first k entries of this log, or of the overwritten one, are intact. The node is silent until both writes of
   its repair are done, and the old files are deleted. */
inline Repair(intact, isEndKnown, crashes) {
    i = LAST(me.log);
    Copy(me.log, intact);
    Cut(k);
    me.overwritten.length = 0;
    for (j : 1 .. MAX_LOG) { me.overwritten.term[j] = 0 }
    if
    :: !isEndKnown ->
        me.term = (HAS(TERM_TWICE) -> me.term : me.log.term[k]);
        i = (HAS(OPEN_FLOOR) -> ID(me.term, OPEN) : LAST(me.log))
    :: else
    fi;
    /* After a crash between the writes, the next start finds either the corrupt log or the floor. */
    if
    :: !crashes || HAS(FLOOR_FIRST) -> me.floor = (HAS(FLOOR_STAYS) -> MAX(me.floor, i) : i)
    :: else
    fi
}

/* The leader of term t has answered the node's report when its log ended at k. */
#define IsAnswer (k == leader[t].log.length || k < leader[t].log.length && !HAS(ANSWER_ID))

active [3] proctype Member() {
    byte t, k;

    /* By symmetry, node 0 wins the first term with the vote of node 1. */
    if
    :: d_step { _pid == 0 -> Win(1) }
    :: lastTerm > 0
    fi;
end:
    do
    :: d_step { MayCampaign && Grants(node[(_pid + 1) % 3]) -> Win((_pid + 1) % 3) }
    :: d_step { MayCampaign && Grants(node[(_pid + 2) % 3]) -> Win((_pid + 2) % 3) }
    :: atomic {
        t = (HAS(ANSWER_TERM) -> MAX(me.term, 1) : 1);
        select (t : t .. lastTerm);
        select (k : 0 .. MAX_LOG);
        if
        :: d_step { t >= me.term && k <= leader[t].log.length + 1 -> Store() }
        :: d_step { me.floor % 8 == OPEN && IsAnswer ->
                me.term = MAX(me.term, t); me.floor = MIN(me.floor, ID_AT(leader[t].log, k)); hasLowered = !HAS(GOAL) }
        :: else
        fi;
        t = 0; k = 0 }
    :: atomic {
        select (k : 0 .. MAX(me.log.length, me.overwritten.length));
        if
        :: d_step { k < me.log.length -> Repair(me.log, true, false) }
        :: d_step { k < me.log.length -> Repair(me.log, true, true) }
        :: d_step { k <= me.log.length -> Repair(me.log, false, false) }
        :: d_step { k > 0 && k <= me.overwritten.length -> Repair(me.overwritten, true, false) }
        :: d_step { k > 0 && k <= me.overwritten.length -> Repair(me.overwritten, false, false) }
        fi;
        k = 0 }
    od
}
