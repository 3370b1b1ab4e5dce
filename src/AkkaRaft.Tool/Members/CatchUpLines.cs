namespace AkkaRaft.Tool;

/// <summary>Reports a node's catch-up: each step, and at most one line a second within it.</summary>
/// <param name="say">Writes a line.</param>
public sealed class CatchUpLines(Action<string> say) : IProgress<RaftMemberProgress>
{
    static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    (RaftMemberProgress Progress, long At)? _last;

    /// <inheritdoc />
    public void Report(RaftMemberProgress value)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (_last is { } last && last.Progress.Role == value.Role
            && (last.Progress == value || TimeProvider.System.GetElapsedTime(last.At) < Pace)) return;
        _last = (value, TimeProvider.System.GetTimestamp());
        say(MembersText.Progress(value));
    }
}
