/*
 * The two-round bootstrap of nodes with one configuration, with wiped volumes and two processes of one name.
 *
 * Guarantee: if one initial member never gets a second storage, at most one attempt ever commits an entry.
 *
 * A process is a storage. A name has several, which all run from the start: one that is silent until some moment is a
 * wiped volume, and its predecessor may or may not go on. A step is one durable write, or a change of what a node
 * follows. Where the model is simpler than the code, it allows more:
 * - Every report and offer that was ever true can arrive at any later time, repeatedly or never.
 * - The first member begins an attempt from any such reports, whatever else it has heard.
 * - Once it may campaign for an attempt, that cluster has a leader forever.
 *
 * Each member but one has VOLUMES storages.
 * Bounds: MEMBERS=3 VOLUMES=2 MAX_ATTEMPTS=2
 * Bounds: MEMBERS=3 VOLUMES=2 MAX_ATTEMPTS=3
 */

/* The rules. With -DWITHOUT=RULE one of them is missing, and Spin must find a violation. */
#define ALL_ACCEPT 1     /* BootstrapRounds.Complete: no election begins until all members have accepted. */
#define ONLY_EMPTY 2     /* AutoBootstrap.MayAccept: only an empty node accepts an attempt. */
#define DURABLY 3        /* AutoBootstrap.Report: it reports an acceptance only when that is stored. */
#define AFTER_REPORT 4   /* AcceptedAttempts.TryAccept: it has accepted none since the attempt's report. */
#define MAJORITY_STAYS 5 /* AcceptedAttempts.HasLostMajority: no earlier attempt has a majority outside this one. */
#define FOLLOWS_ONE 6    /* PeerAdmission.IsOfOtherHistory: it takes entries only of the attempt that it follows. */
#define NAMED_HOLDER 7   /* AcceptedAttempts.Hear: uncommitted entries count only if later attempts name the holder. */
#define OWN_STORAGE 8    /* PeerAdmission.StorageInsteadOf: another storage of a member's name does not count. */
#define ONE_KEEPS 9      /* AutoBootstrap.OnRound: an assumption, which its wait only makes likelier: one initial
                            member has a single storage. */
#define GOAL 10          /* An attempt commits, although a member of its majority has accepted a later one. */

#include "rules.h"

#define STORAGES (MEMBERS * VOLUMES)
#define NameOf(s) ((s) / VOLUMES)
#define Exists(s) (NameOf(s) != keeper || (s) % VOLUMES == 0 || !HAS(ONE_KEEPS))
#define Names(a, s) (attempt[a].storage[NameOf(s)] == (s))

/* Attempts are numbered from 1, so that 0 is none. */
typedef Attempt {
    byte storage[MEMBERS];
    byte after[MEMBERS]; /* how many attempts that storage had accepted, by its report; ACCEPTED once it has */
    bool mayElect; bool isCommitted
}
#define ACCEPTED 255

typedef Storage {
    byte count; byte accepted[MAX_ATTEMPTS]; /* durable, oldest first */
    byte holds;                              /* durable: the attempt whose entries it has */
    byte follows                             /* in memory */
}

Attempt attempt[MAX_ATTEMPTS + 1];
Storage storage[STORAGES];
byte attempts, keeper = MEMBERS;

hidden byte i, j, many, isFine;

#define me storage[_pid]
#define own attempt[a].after[NameOf(_pid)]
#define Newest (me.count == 0 -> 0 : me.accepted[me.count - 1])

inline Accept() {
    isFine = true;
    for (i : 0 .. me.count - 1) {
        many = 0;
        for (j : 0 .. MEMBERS - 1) { many = many + (attempt[me.accepted[i]].storage[j] != attempt[a].storage[j]) }
        isFine = isFine && (2 * many <= MEMBERS || !HAS(MAJORITY_STAYS))
    }
    if
    :: isFine -> me.accepted[me.count] = a; me.count++; me.follows = a; own = ACCEPTED
    :: else
    fi
}

/* The first member has heard of all acceptances. */
inline Complete() {
    isFine = true;
    for (i : 0 .. MEMBERS - 1) { isFine = isFine && attempt[a].after[i] == ACCEPTED }
    attempt[a].mayElect = isFine || !HAS(ALL_ACCEPT)
}

/* Some storage reports that it holds entries of attempt a, or that they are committed. */
inline Hear() {
    for (j : 0 .. STORAGES - 1) {
        isFine = storage[j].holds == a;
        i = me.count;
        do
        :: i > 0 && me.accepted[i - 1] != a ->
            i--; isFine = isFine && (Names(me.accepted[i], j) || attempt[a].isCommitted || !HAS(NAMED_HOLDER))
        :: else -> break
        od;
        me.follows = (isFine -> a : me.follows)
    }
    skip
}

/* A leader replicates to the storages of its attempt, and to others once it has committed and can add members. */
#define Replicates (attempt[a].mayElect && (Names(a, _pid) || attempt[a].isCommitted || !HAS(OWN_STORAGE)))

inline StoreEntries() {
    me.holds = a; me.follows = 0;
    many = 0;
    for (j : 0 .. STORAGES - 1) { many = many + (storage[j].holds == a && (Names(a, j) || !HAS(OWN_STORAGE))) }
    attempt[a].isCommitted = attempt[a].isCommitted || 2 * many > MEMBERS;
    for (j : 1 .. attempts) { assert(j == a || !attempt[j].isCommitted || !attempt[a].isCommitted) }
    REACHES(attempt[a].isCommitted && Names(a, _pid) && 2 * (many - 1) < MEMBERS && me.count > 1 && Newest != a)
}

/* The first member names a storage of each member, which has reported that it is empty. An offer from an older
   report would be refused, which is as if it were lost. */
inline Begin() {
    attempts++;
    do
    :: m < MEMBERS ->
        select (s : m * VOLUMES .. m * VOLUMES + VOLUMES - 1);
        s = (m == 0 -> _pid : (Exists(s) -> s : m * VOLUMES));
        attempt[attempts].storage[m] = s;
        attempt[attempts].after[m] = storage[s].count;
        m++
    :: else -> break
    od
}

active [STORAGES] proctype Process() {
    byte a, m, s;

    /* By symmetry, the member that keeps its storage is the first or the second. */
    if
    :: _pid == 0 -> select (keeper : 0 .. 1)
    :: _pid > 0 && keeper < MEMBERS && Exists(_pid)
    :: _pid > 0 && keeper < MEMBERS && !Exists(_pid) -> goto done
    fi;
end:
    do
    :: atomic { NameOf(_pid) == 0 && me.holds == 0 && attempts < MAX_ATTEMPTS -> Begin(); m = 0; s = 0 }
    :: atomic { attempts > 0 && (me.holds == 0 || !HAS(ONLY_EMPTY)) ->
        select (a : 1 .. attempts);
        if
        :: d_step { Names(a, _pid) && own != ACCEPTED && (own == me.count || !HAS(AFTER_REPORT)) -> Accept() }
        :: d_step { attempt[a].storage[0] == _pid && me.follows == a && !attempt[a].mayElect -> Complete() }
        :: d_step { me.count > 0 && me.holds == 0 -> Hear() }
        :: d_step { me.holds == 0 && Replicates && (me.follows == a || me.count == 0 || !HAS(FOLLOWS_ONE)) ->
                StoreEntries() }
        :: else
        fi;
        a = 0 }

    /* A restart. Entries that were not durable are lost, which is as if they had never arrived. */
    :: d_step { me.holds == 0 && me.follows != Newest -> me.follows = Newest }
    :: d_step { !HAS(DURABLY) && me.holds == 0 && me.count > 0 ->
            me.count--; me.accepted[me.count] = 0; me.follows = Newest }
    od;
done:
    skip
}
