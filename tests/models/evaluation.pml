/*
 * Evaluation on the leader: handlers run there, and only their writes are replicated. With failovers, deposed leaders
 * that continue, lagging state machines, clients that retry, and a migration that any failover may interrupt.
 *
 * Guarantee: the committed log is what a single machine would have computed. Each transaction has the writes and the
 * index that its handler would have produced there, no command has run twice, and every node's state is that of its
 * applied entries. Answers are not modeled: each is the result in a committed entry. A migration takes effect at most
 * once, all at its agreement, with the writes of one run of its steps on the state just before that agreement.
 * No handler of the new build has run before that agreement, and none of the old build after it.
 *
 * The state is one number. Raft is assumed: a node with all committed entries can become the leader of a new term, and
 * that leader commits. So two nodes suffice. A step is one append, copy, commit or apply. A command that was sent once
 * can be offered to any leader any number of times, which covers all retries and all queues of proposals. Left out
 * are timers and deliveries, which use the same overlay, failed and large commands, and the end of sessions.
 *
 * A leader keeps the writes of its transactions until their commit. Nothing tells its state machine that a batch was
 * not appended, or that the leadership has ended. A flush may roll the kept writes back at any time. That matters only
 * to the next evaluation, and so is a choice of that step.
 *
 * The steps of a migration need not be deterministic, so each attempt writes any number of pieces up to MAX_PIECES.
 * With MAX_PIECES=0 there is no migration. A leader may abandon an attempt at any time, as after a member's rollback.
 * Any node may have either build at any time. A leader in standby evaluates nothing, which needs no step here.
 *
 * Bounds: MAX_TERM=3 MAX_LOG=4 MAX_PIECES=2
 * Bounds: MAX_TERM=3 MAX_LOG=5 MAX_PIECES=0
 * Bounds: MAX_TERM=2 MAX_LOG=5 MAX_PIECES=2
 */

#define MAX_BATCH 2

/* The rules. With -DWITHOUT=RULE one of them is missing, and Spin must find a violation. */
#define SAME_TERM 1   /* Proposals.OnBatch: a batch is appended only in the term of its evaluation... */
#define SAME_INDEX 2  /* Proposals.OnBatch: ...and only if the log has not grown since. */
#define HIDING 3      /* UndoLog.Hide: outside an evaluation, the kept writes are no part of the state. */
#define STAGING 4     /* BatchEvaluator.Stage: after a rollback, it restores the unapplied transactions. */
#define BARRIER 5     /* EvaluatedWrites.MayEvaluate: it waits until all entries that cannot be staged are applied. */
#define BATCH_ENDS 6  /* BatchEvaluator.Run: a batch ends after such an entry. */
#define SESSIONS 7    /* SessionTable.IsNew: a command that was applied does not run again. */
#define OVERLAY 8     /* BatchOverlay.IsNew: nor does one that is staged, or earlier in the batch. */
#define VIA_LOG 9     /* CandidateEvaluator.Decide: a command without writes is an entry too, and is answered then. */
#define WHOLE_LOG 10  /* LeaderMigration.BeginIfDue: a migration begins when the leader's whole log is applied. */
#define FORK 11       /* StepRunner.Try: its steps leave the state unchanged. */
#define NO_BATCH 12   /* LeaderMigration.BlocksBatches: no batch is evaluated during an attempt. */
#define HIDDEN 13     /* MigrationPieces.Storing: a piece waits in a hidden table until the agreement. */
#define OWN_TERM 14   /* LeaderMigration.End: an attempt ends with its leadership. */
#define FAILOVER 15   /* EntryApplier.DiscardPieces: each leader's first entry discards the stored pieces... */
#define ABANDON 16    /* MigrationPieces.Discarding: ...and so does a leader that abandons its attempt. */
#define STANDBY 17    /* BuildTrial.Assess: a build runs handlers only if its applied state has its version. */
#define OWN_LOG 18    /* KeptWrites.AreThoseOf: a batch runs on kept writes only if they are the unapplied ones. */
#define GOAL 19       /* A retry is skipped under another leader. */

#include "rules.h"

/* The kinds of entries. Two commands add to the state. A step, such as that of a new version before format 7, changes
   it when it is applied. The core appends a leader's first entry and configurations by itself. */
#define ADD_1 1
#define ADD_2 2
#define STEP 3
#define CONFIGURATION 4
#define SKIPPED 5
#define FIRST 6

/* A piece's index is its key in the hidden table. An agreement's value is the number of pieces of its attempt, which
   only the single machine reads. */
#define PIECE 7
#define AGREEMENT 8
#define DISCARD 9

/* The state after this many writes of a migration's steps. */
#define Migrated(value, writes) (value + 20 * (writes))

/* What a handler has seen: its index, and whether it belongs to the new build. */
#define Seen(at, isNew) (at + 100 * (isNew))

#define IsCommand(k) (k == ADD_1 || k == ADD_2)

/* Value is the row that a command writes, and its result. Index is what its handler saw, as in a revision. */
typedef Entry { byte term; byte kind; byte value; byte index }

typedef Machine {
    byte value; byte done; /* a bit for each command, as in its session */
    bool migrated; byte piece[MAX_PIECES + 1]
}

typedef Node {
    byte term; byte length; Entry log[MAX_LOG + 1];
    byte applied; Machine state;
    bool leads; byte barrier;

    /* The values that the kept transactions have written, oldest first, and then zeros. */
    byte kept[MAX_LOG + 1];

    /* The evaluated batch, on its way from the state machine to the core. */
    byte batchTerm; byte batchAfter; byte batchLength; Entry batch[MAX_BATCH];

    /* The attempt to migrate: the state that its steps saw, their pieces, and how many of those are appended. */
    bool migrates; byte base; byte pieces; byte appended
}

Node node[2];
byte lastTerm;

/* The single machine, and the committed log by its terms. */
Machine truth;
byte commitIndex, committedTerm[MAX_LOG + 1], valueAt[MAX_LOG + 1];

hidden byte i, key, sum, seen, next, isOpen;

#define me node[_pid]
#define other node[1 - _pid]
#define Bit(k) (1 << k)
#define Has(it, at) (it.log[at].term == committedTerm[at])

inline Set(entry, newTerm, newKind, newValue, newIndex) {
    entry.term = newTerm; entry.kind = newKind; entry.value = newValue; entry.index = newIndex
}

inline Copy(target, source) { Set(target, source.term, source.kind, source.value, source.index) }

/* Every replica applies a committed transaction unconditionally. */
inline Apply(machine, entry) {
    if
    :: IsCommand(entry.kind) ->
        machine.value = entry.value;
        machine.done = machine.done | Bit(entry.kind)
    :: entry.kind == STEP -> machine.value = machine.value + STEP
    :: else
    fi
}

inline RollBack() { for (key : 0 .. MAX_LOG) { me.kept[key] = 0 } }

inline Keep(written) {
    key = 0;
    do
    :: me.kept[key] > 0 -> key++
    :: else -> break
    od;
    me.kept[key] = written
}

/* Follows Apply. If the entry is the oldest kept transaction, the rows come from that and not from the log. Comparing
   the two is no rule of its own: a next leader's first entry, or else OWN_LOG, has rolled back any other one. */
inline CommitKept(entry) {
    if
    :: IsCommand(entry.kind) && me.kept[0] > 0 && me.kept[0] == entry.value ->
        me.state.value = me.kept[0];
        for (key : 1 .. MAX_LOG) { me.kept[key - 1] = me.kept[key] }
    :: entry.kind == SKIPPED
    :: else -> RollBack()
    fi
}

/* What only a replica does. The single machine knows no pieces. */
inline ApplyMigration(machine, entry) {
    if
    :: entry.kind == PIECE ->
        machine.piece[entry.index] = entry.value;
        machine.value = (HAS(HIDDEN) -> machine.value : entry.value)
    :: entry.kind == AGREEMENT || (entry.kind == FIRST && HAS(FAILOVER)) || (entry.kind == DISCARD && HAS(ABANDON)) ->
        for (key : 0 .. MAX_PIECES) {
            machine.value = (entry.kind == AGREEMENT && machine.piece[key] > 0 -> machine.piece[key] : machine.value);
            machine.piece[key] = 0
        }
        machine.migrated = machine.migrated || entry.kind == AGREEMENT
    :: else
    fi
}

/* Appends an entry that is no part of an evaluated batch. */
inline Append(ownKind, ownValue, ownIndex) {
    me.length++;
    Set(me.log[me.length], me.term, ownKind, ownValue, ownIndex);
    me.barrier = me.length
}

inline EndAttempt() { me.migrates = false; me.base = 0; me.pieces = 0; me.appended = 0 }

inline EndLeadership() {
    me.leads = false; me.barrier = 0;
    if
    :: HAS(OWN_TERM) -> EndAttempt()
    :: else
    fi
}

inline RunSteps() {
    RollBack();
    me.migrates = true; me.base = me.state.value; me.pieces = first;
    me.state.value = (HAS(FORK) -> me.base : Migrated(me.base, first))
}

inline AdvanceAttempt() {
    if
    :: me.appended < me.pieces -> me.appended++; Append(PIECE, Migrated(me.base, me.appended), me.appended)
    :: else -> Append(AGREEMENT, me.pieces, 0); EndAttempt()
    fi
}

inline Commit() {
    for (i : commitIndex + 1 .. first) {
        next = me.log[i].kind;
        if
        :: IsCommand(next) ->
            assert((truth.done & Bit(next)) == 0);
            assert(me.log[i].value == truth.value + next && me.log[i].index == Seen(i, truth.migrated))
        :: next == AGREEMENT ->
            assert(!truth.migrated);
            truth.migrated = true; truth.value = Migrated(truth.value, me.log[i].value)
        :: else -> assert(next != SKIPPED || (truth.done & Bit(me.log[i].value)) != 0)
        fi;
        REACHES(next == SKIPPED && me.log[2].kind == me.log[i].value && me.log[2].term < me.log[i].term);
        Apply(truth, me.log[i]);
        committedTerm[i] = me.log[i].term; valueAt[i] = truth.value
    }
    commitIndex = first
}

inline EvaluateOne(candidate) {
    i = me.batchLength;
    isOpen = isOpen && candidate > 0 && me.length + i < MAX_LOG;
    me.batchLength = i + isOpen;
    if
    :: !isOpen
    :: isOpen && candidate == STEP -> Set(me.batch[i], 0, STEP, 0, 0); isOpen = !HAS(BATCH_ENDS)
    :: isOpen && IsCommand(candidate) && (seen & Bit(candidate)) != 0 -> Set(me.batch[i], 0, SKIPPED, candidate, 0)
    :: else ->
        /* Without the rule, a refusal is answered from this state. Its command may have been sent just now. */
        assert(HAS(VIA_LOG) || sum >= truth.value);
        sum = sum + candidate;
        Keep(sum);
        Set(me.batch[i], 0, candidate, sum, Seen(me.length + i + 1, me.state.migrated || !HAS(STANDBY)));
        seen = seen | (HAS(OVERLAY) -> Bit(candidate) : 0)
    fi
}

/* One message of the state machine, which has applied all that it was given before. */
inline Evaluate() {
    seen = (HAS(SESSIONS) -> me.state.done : 0);
    isOpen = true; key = 0;
    for (i : me.applied + 1 .. me.length) {
        next = me.log[i].kind;
        isOpen = isOpen && (!IsCommand(next) || me.kept[key] == me.log[i].value);
        key = key + IsCommand(next);
        seen = seen | (HAS(OVERLAY) && IsCommand(next) -> Bit(next) : 0)
    }
    if
    :: hasFlushed || (HAS(OWN_LOG) && !(isOpen && me.kept[key] == 0)) ->
        RollBack();
        for (i : me.applied + 1 .. me.length) {
            if
            :: HAS(STAGING) && IsCommand(me.log[i].kind) -> Keep(me.log[i].value)
            :: else
            fi
        }
    :: else
    fi;
    sum = me.state.value;
    for (key : 0 .. MAX_LOG) { sum = (me.kept[key] > 0 -> me.kept[key] : sum) }
    me.batchTerm = me.term; me.batchAfter = me.length;
    isOpen = true;
    EvaluateOne(first); EvaluateOne(second);
    me.state.value = (HAS(HIDING) -> me.state.value : sum)
}

/* A leader refuses a batch during a transfer of its leadership, which may then fail. */
inline AppendBatch(isTransferring) {
    isOpen = !isTransferring && me.leads && me.length + me.batchLength <= MAX_LOG &&
        (me.batchTerm == me.term || !HAS(SAME_TERM)) && (me.batchAfter == me.length || !HAS(SAME_INDEX));
    for (i : 0 .. me.batchLength - 1) {
        if
        :: isOpen ->
            me.length++;
            Copy(me.log[me.length], me.batch[i]);
            me.log[me.length].term = me.term;
            me.barrier = (me.batch[i].kind == STEP -> me.length : me.barrier)
        :: else
        fi;
        Set(me.batch[i], 0, 0, 0, 0)
    }
    me.batchTerm = 0; me.batchAfter = 0; me.batchLength = 0
}

/* The node follows the other one, and has its log up to the index first. */
inline Follow() {
    me.term = other.term; EndLeadership();
    for (i : 1 .. first) {
        if
        :: me.log[i].term != other.log[i].term ->
            do
            :: me.length >= i -> Set(me.log[me.length], 0, 0, 0, 0); me.length--
            :: else -> break
            od;
            Copy(me.log[i], other.log[i]); me.length = i
        :: else
        fi
    }
    skip
}

#define MayEvaluate (me.leads && me.batchTerm == 0 && me.length < MAX_LOG \
    && (me.applied >= me.barrier || !HAS(BARRIER)) && (!me.migrates || !HAS(NO_BATCH)))

#define MayMigrate (MAX_PIECES > 0 && me.leads && me.batchTerm != me.term && me.length < MAX_LOG \
    && !me.migrates && !me.state.migrated && (me.applied == me.length || !HAS(WHOLE_LOG)))

active [2] proctype Member() {
    byte first, second; bool hasFlushed;
end:
    do
    /* By symmetry, node 0 leads first. */
    :: d_step { lastTerm < MAX_TERM && lastTerm >= _pid && me.length < MAX_LOG && Has(me, commitIndex) ->
            EndLeadership(); lastTerm++; me.term = lastTerm; me.leads = true; Append(FIRST, 0, 0) }
    :: d_step { me.leads && me.length < MAX_LOG -> Append(CONFIGURATION, 0, 0) }
    :: atomic { MayMigrate ->
        select (first : 0 .. MAX_PIECES);
        d_step { RunSteps(); first = 0 } }
    :: d_step { me.migrates && me.leads && me.length < MAX_LOG -> AdvanceAttempt() }
    :: d_step { me.migrates && me.leads && me.length < MAX_LOG -> Append(DISCARD, 0, 0); EndAttempt() }
    :: atomic { MayEvaluate ->
        select (first : ADD_1 .. STEP); select (second : 0 .. STEP);
        if
        :: me.kept[0] > 0 && me.applied < me.length -> hasFlushed = true
        :: true
        fi;
        d_step { Evaluate(); first = 0; second = 0; hasFlushed = false } }
    :: d_step { me.batchTerm > 0 -> AppendBatch(false) }
    :: d_step { me.batchTerm > 0 -> AppendBatch(true) }
    :: atomic { other.leads && other.term >= me.term ->
        select (first : 0 .. other.length);
        d_step { Follow(); first = 0 } }
    :: atomic { me.leads && me.term == lastTerm && me.length > commitIndex ->
        select (first : commitIndex + 1 .. me.length);
        if
        :: d_step { me.log[first].term == me.term -> Commit() }
        :: else
        fi;
        first = 0 }
    :: d_step { me.applied < commitIndex && Has(me, me.applied + 1) ->
            me.applied++; Apply(me.state, me.log[me.applied]); ApplyMigration(me.state, me.log[me.applied]);
            CommitKept(me.log[me.applied]);
            assert(me.state.value == valueAt[me.applied]) }
    od
}
