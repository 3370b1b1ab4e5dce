namespace AkkaRaft.Client;

/// <summary>Gives each call its deadline, and decides which calls have waited too long in the client.</summary>
/// <remarks>
/// A session has a limit of unanswered commands, and the others wait in the client. Under lasting overload each would
/// be sent with almost no time left, and end with an unknown outcome. So once calls are refused as overload, a command
/// waits only briefly for room in its session, and while the session is full, new commands are refused at once.
/// </remarks>
internal sealed class ClientOverload(RaftClientSettings settings, OperationTable table, ClientRouter router)
{
    /// <summary>How long an overload is assumed to last after a refusal.</summary>
    static readonly TimeSpan LastsFor = TimeSpan.FromSeconds(1);

    readonly CallerPatience _ofCommands = new();
    readonly CallerPatience _ofQueries = new();

    // The time that the last refused command had. It says nothing about callers that can wait much longer.
    (TimeSpan Time, TimeSpan Until) _refused;

    public void OnBegun(CommandOrQuery call, TimeSpan now) => call.Begin(now, PatienceOf(call)?.At(now));

    public void OnAnswered(CommandOrQuery call) => PatienceOf(call)?.OnAnswered();

    // Calls that are canceled during a failover show no overload.
    public void OnCanceled(CommandOrQuery call, TimeSpan now)
    {
        if (call.From != ReadFrom.Leader || call.IsDirect || HasLiveLeader(now))
            PatienceOf(call)?.OnCanceled(now - call.BeganAt, now);
    }

    /// <summary>The call was refused because too much waits before it.</summary>
    public void OnRefused(CommandOrQuery call, TimeSpan now)
    {
        PatienceOf(call)?.OnOverloaded(now);
        if (call.IsCommand && call.AnswerBy != TimeSpan.MaxValue)
            _refused = (call.AnswerBy - call.BeganAt, now + LastsFor);
    }

    public void Update(OverloadGate gate, ClientSession session, TimeSpan now)
    {
        if (_refused == default) return;
        if (now >= _refused.Until) _refused = default;
        var isBlocked = session.IsFull && HasLiveLeader(now) && table.HasInFlightOf(commands: true);
        if (gate.CloseUpTo(isBlocked ? 2 * _refused.Time : TimeSpan.Zero)) _refused.Until = now + LastsFor;
    }

    /// <summary>Whether a call is unsent only because a live leader is still working on earlier ones.</summary>
    public bool IsBehindOthers(CommandOrQuery call, TimeSpan now) => call is { Attempt: null, MayBeApplied: false }
        && HasLiveLeader(now) && table.HasInFlightOf(call.IsCommand);

    /// <summary>Whether a waiting call should be refused instead of sent.</summary>
    public bool IsLate(CommandOrQuery call, bool isSessionFull, TimeSpan now)
    {
        var time = call.AnswerBy - call.BeganAt;
        if (isSessionFull && now < _refused.Until && time <= 2 * _refused.Time) time /= 10;
        return now - call.BeganAt >= time && IsBehindOthers(call, now);
    }

    bool HasLiveLeader(TimeSpan now) => router.View.Leader is not null && router.Search.IsResponsive(now);

    // A caller who asks for a longer timeout, such as an import with a shutdown token, means to wait.
    CallerPatience? PatienceOf(CommandOrQuery call) =>
        !call.CanBeCanceled || call.Timeout > settings.RequestTimeout || call.Deadline == TimeSpan.MaxValue ? null
        : call.IsCommand ? _ofCommands : _ofQueries;
}
