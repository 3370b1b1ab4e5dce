namespace AkkaRaft.TestKit.Checking;

/// <summary>Finds a small <see cref="Counterexample"/> in a history that is not linearizable.</summary>
internal sealed class CounterexampleShrinking(StateSpace space, IReadOnlyList<Call> calls, int limit)
{
    // Shrinking must not take longer than the check itself.
    const int LimitOfOneQuestion = 20_000;
    const int LimitOfAll = 200_000;
    const int LongHistory = 2_000;
    const int FewEnough = 12;
    const int Rounds = 16;
    const int SuspectsTried = 3;
    const int AnswersTried = 32;
    const int AnswersKept = 6;

    readonly List<Call> _byReturn = [.. calls.Where(call => !call.IsOptional).OrderBy(call => call.Returned)
        .ThenBy(call => call.Operation.Number)];

    /// <summary>Shrinks around <paramref name="offender"/>; if null, around the first impossible call.</summary>
    public static Counterexample Of(StateSpace space, object? key, IReadOnlyList<Call> calls, int limit,
        Call? offender = null) =>
        new CounterexampleShrinking(space, calls, limit).Shrink(key, offender);

    /// <summary>
    /// A call that a few others contradict. For histories with many unread writes, where a full search would try too
    /// many orders.
    /// </summary>
    public static Call? FindOffender(StateSpace space, IReadOnlyList<Call> calls, Configuration longest)
    {
        var shrinking = new CounterexampleShrinking(space, calls, LimitOfOneQuestion);
        var placed = longest.Order().ToHashSet();
        return shrinking._byReturn.Where(call => !placed.Contains(call)).Take(SuspectsTried)
            .FirstOrDefault(suspect => new Part(space, StateSpace.Initial, shrinking.PrefixTo(suspect), suspect)
                .Core() is not null);
    }

    Counterexample Shrink(object? key, Call? found)
    {
        var offender = found ?? FirstOffender();
        var prefix = PrefixTo(offender);
        var result = Search.Run(new Problem(space, StateSpace.Initial, prefix),
            found is null ? limit : LimitOfOneQuestion, offender.Operation);
        var (part, before) = Fewest(prefix, offender, result.Bottleneck);
        var tooLate = part.TooLate(calls.Where(call => call.Invoked > offender.Returned));
        return new Counterexample
        {
            Space = space,
            Key = key,
            Offender = offender.Operation,
            PossibleAnswers = PossibleAnswers(prefix, offender, result.Answers),
            Start = part.Start,
            Before = before,
            Kept = InOrder(part.Kept),
            TooLate = InOrder(tooLate),
            OtherCommands = InOrder(prefix.Where(call => !call.Operation.IsQuery && !part.Kept.Contains(call)
                && !tooLate.Exists(late => late.Operation == call.Operation))),
            LongestOrder = result.Longest.Order(),
            LongestOrderState = result.Longest.State,
            IsMinimal = part.IsMinimal,
            Operations = calls.Count,
        };
    }

    // From the initial state if few calls suffice: readers need not trust a derived state. Else from the point that
    // every attempt passed.
    (Part Part, List<Call> Before) Fewest(List<Call> prefix, Call offender, Configuration? gate)
    {
        var whole = new Part(space, StateSpace.Initial, prefix, offender);
        if (gate is null || prefix.Count <= LongHistory)
        {
            whole.Shrink();
            if (gate is null || whole.IsMinimal && whole.Kept.Count <= FewEnough) return (whole, []);
        }

        var before = gate.Order();
        var placed = before.ToHashSet();
        var window = new Part(space, gate.State, [.. prefix.Where(call => !placed.Contains(call))], offender);
        window.Shrink();
        return whole.Kept.Count > 0 && whole.Kept.Count <= window.Kept.Count ? (whole, []) : (window, before);
    }

    static List<Operation> InOrder(IEnumerable<Call> calls) =>
        [.. calls.Select(call => call.Operation).OrderBy(o => o.Invoked).ThenBy(o => o.Number)];

    // Every prefix of a linearizable history is linearizable, so bisection finds the shortest one that is not.
    Call FirstOffender()
    {
        var (explained, unexplained) = (-1, _byReturn.Count - 1);
        while (unexplained - explained > 1)
        {
            var middle = (explained + unexplained) / 2;
            if (Search.Run(new Problem(space, StateSpace.Initial, PrefixTo(_byReturn[middle])),
                limit).End == SearchEnd.None) unexplained = middle;
            else explained = middle;
        }

        return _byReturn[unexplained];
    }

    // When the call ends: later calls are gone, unfinished ones optional.
    List<Call> PrefixTo(Call last)
    {
        var ended = _byReturn.Take(_byReturn.IndexOf(last) + 1).ToHashSet();
        return [.. calls.Where(call => call.Invoked <= last.Returned)
            .Select(call => call.IsOptional || ended.Contains(call) ? call : call.Forgotten())];
    }

    List<object?> PossibleAnswers(List<Call> prefix, Call offender, IReadOnlyList<object?> answers)
    {
        var possible = new List<object?>();
        foreach (var answer in answers.Take(AnswersTried))
        {
            var otherwise = prefix.Select(call => call == offender ? call with { Instead = new Answer(answer) } : call);
            if (Search.Run(new Problem(space, StateSpace.Initial, otherwise),
                LimitOfOneQuestion).End != SearchEnd.Found) continue;
            possible.Add(answer);
            if (possible.Count == AnswersKept) break;
        }

        return possible;
    }

    /// <summary>Calls that are not linearizable, and the few of them that suffice to show it.</summary>
    sealed class Part(StateSpace space, int start, IReadOnlyList<Call> calls, Call offender)
    {
        readonly Call[] _required = [.. calls.Where(call => !call.IsOptional)];
        int _visited;

        public int Start => start;

        public List<Call> Kept { get; private set; } = [];

        public bool IsMinimal { get; private set; }

        bool IsOver => _visited > LimitOfAll;

        public void Shrink()
        {
            // The latest first, as readers do.
            var enough = Core() ?? [.. _required];
            var pool = enough.Where(call => call != offender).OrderByDescending(call => call.Returned)
                .ThenByDescending(call => call.Operation.Number).ToList();
            Kept = [offender, .. Fewest(pool, some => HasNoOrder(Weakened([offender, .. some])))];
            if (Kept.Count < enough.Count && !HasNoOrder(Weakened(Kept))) Kept = enough;
            // Incomplete answers may have misled the search.
            IsMinimal =
                Kept.TrueForAll(call => Ask(Weakened(Kept.Where(other => other != call))).End == SearchEnd.Found);
        }

        /// <summary>Commands whose time of invocation matters.</summary>
        public List<Call> TooLate(IEnumerable<Call> later)
        {
            var weakened = Weakened(Kept).Concat(later.Select(call => call.Forgotten())).ToList();
            var optional = weakened.Where(call => call.IsOptional && !call.Operation.IsQuery)
                .OrderBy(call => call.Invoked).ThenBy(call => call.Operation.Number).ToList();
            var late = Fewest(optional, some =>
            {
                var begins = some.ToHashSet();
                return HasNoOrder(weakened.Select(call => call.IsOptional && !begins.Contains(call)
                    ? call.AtAnyTime()
                    : call));
            });
            return IsOver ? [] : late;
        }

        // Begins with the offender and weakens the rest. Commands that an order then misuses, and some of the last ones
        // before, are kept too, until no order is left.
        public List<Call>? Core()
        {
            var before = _required.Where(call => !call.Operation.IsQuery && call != offender)
                .OrderByDescending(call => call.Returned <= offender.Invoked)
                .ThenByDescending(call => call.Returned).ThenByDescending(call => call.Operation.Number).ToList();
            var byNumber = before.ToDictionary(call => call.Operation.Number);
            List<Call> core = [offender];
            for (var (round, nearest) = (0, 1); round < Rounds && !IsOver; round++, nearest += 1 + nearest / 4)
            {
                var result = Ask(Weakened(core));
                if (result.End == SearchEnd.None) return core;
                if (result.End == SearchEnd.GaveUp) return null;
                var used = result.Longest.Order().Where(call => call.IsOptional)
                    .Select(call => byNumber.GetValueOrDefault(call.Operation.Number)).OfType<Call>();
                core = [.. core.Concat(used).Distinct()];
                core.AddRange(before.Except(core).Take(nearest).ToList());
            }

            return null;
        }

        IEnumerable<Call> Weakened(IEnumerable<Call> kept)
        {
            var stay = kept.ToHashSet();
            return calls.Select(call => call.IsOptional || stay.Contains(call) ? call : call.Forgotten());
        }

        // False at the limit: the result may have too many calls, never too few.
        bool HasNoOrder(IEnumerable<Call> some) => Ask(some).End == SearchEnd.None;

        SearchResult Ask(IEnumerable<Call> some)
        {
            var result = Search.Run(new Problem(space, start, some), IsOver ? 0 : LimitOfOneQuestion);
            // Building the question costs time too.
            _visited += result.Visited + calls.Count / 10;
            return result;
        }

        // Each round adds the last call of the shortest sufficient beginning of the pool: that call is necessary.
        static List<Call> Fewest(IReadOnlyList<Call> pool, Func<List<Call>, bool> isEnough)
        {
            var chosen = new List<Call>();
            var length = pool.Count;
            while (length > 0 && !isEnough(chosen))
            {
                var (tooShort, enough) = (0, length);
                while (enough - tooShort > 1)
                {
                    var middle = tooShort + Math.Min((enough - tooShort) / 2, Math.Max(tooShort, 1));
                    if (isEnough([.. chosen, .. pool.Take(middle)])) enough = middle;
                    else tooShort = middle;
                }

                chosen.Add(pool[enough - 1]);
                length = enough - 1;
            }

            return chosen;
        }
    }
}
