namespace AkkaRaft.Client;

/// <summary>Gives each call its deadline, and decides which calls have waited too long in the client.</summary>
/// <remarks>
/// A session has a limit of unanswered commands, and the others wait in the client. Under lasting overload each would
/// be sent with almost no time left, and end with an unknown outcome. So once calls are refused as overload, a command
/// waits only briefly for room in its session.
/// </remarks>
internal sealed class ClientOverload(OperationTable table, ClientRouter router)
{
    /// <summary>How long an overload is assumed to last after a refusal.</summary>
    static readonly TimeSpan LastsFor = TimeSpan.FromSeconds(1);

    readonly CallerPatience _ofCommands = new();
    readonly CallerPatience _ofQueries = new();

    // The time that the last refused command had. It says nothing about callers that can wait much longer.
    (TimeSpan Time, TimeSpan Until) _refused;

    public void OnBegun(CommandOrQuery call, TimeSpan now) => call.Begin(now, PatienceOf(call)?.At(now));

    public void OnAnswered(CommandOrQuery call) => PatienceOf(call)?.OnAnswered();

    public void OnFailed(CommandOrQuery call, Exception error, TimeSpan now)
    {
        PatienceOf(call)?.OnFailed(call, error, now);
        if (error is OverloadedException && call.IsCommand && call.AnswerBy != TimeSpan.MaxValue)
            _refused = (call.AnswerBy - call.BeganAt, now + LastsFor);
    }

    /// <summary>Whether a call is unsent only because a live leader is still working on earlier ones.</summary>
    public bool IsBehindOthers(CommandOrQuery call, TimeSpan now) => call is { Attempt: null, MayBeApplied: false }
        && router.View.Leader is not null && router.Search.IsResponsive(now) && table.HasInFlightOf(call.IsCommand);

    /// <summary>Whether a waiting call should be refused instead of sent.</summary>
    public bool IsLate(CommandOrQuery call, bool isSessionFull, TimeSpan now)
    {
        var time = call.AnswerBy - call.BeganAt;
        if (isSessionFull && now < _refused.Until && time <= 2 * _refused.Time) time /= 10;
        return now - call.BeganAt >= time && IsBehindOthers(call, now);
    }

    CallerPatience? PatienceOf(CommandOrQuery call) =>
        !call.CanBeCanceled ? null : call.IsCommand ? _ofCommands : _ofQueries;
}
