using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Starts a hashing job, and cancels the last. Answered by <see cref="DigestMade"/>.</summary>
internal sealed record MakeDigest(DigestReply Empty, ComparableState State) : INoSerializationVerificationNeeded
{
    /// <summary>Whether it verifies this node's replay, and is not for a leader.</summary>
    public bool IsOfReplay { get; init; }
}

internal sealed record DigestMade(DigestReply Digest, TimeSpan Took, bool IsOfReplay)
    : INoSerializationVerificationNeeded;

/// <summary>
/// Hashes a captured state for <see cref="StateChecks"/>, which compares replicas. It runs concurrently with the state
/// machine, and in slices, because it shares its threads with other actors. All replicas hash at the same
/// time, so it pauses between slices, as an index build does. It does not pause in a replay, for which its node waits.
/// </summary>
internal sealed class Digester(IPayloadCodec codec, TimeProvider time) : UntypedActor, IWithTimers
{
    /// <summary>The pauses last this many times as long as the hashing.</summary>
    public const int PauseFactor = 3;

    const int RowsPerSlice = 256;

    /// <summary>Slices run back to back until they have earned this pause: timers are no more precise.</summary>
    static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(15);

    /// <summary>A slice that was slow because the process stood still must not delay the next one as long.</summary>
    static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(300);

    IEnumerator<DigestReply?>? _job;
    MakeDigest? _asked;
    TimeSpan _took;
    TimeSpan _owedPause;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MakeDigest make:
                (_asked, _job, _took) = (make, Slices(make.Empty, make.State, codec).GetEnumerator(), TimeSpan.Zero);
                _owedPause = TimeSpan.Zero;
                Work(make);
                break;
            case Continue next when ReferenceEquals(next.With, _asked):
                // A timer fires late, which shortens the next pause.
                if (next.PausedAt is { } pausedAt) _owedPause -= time.GetElapsedTime(pausedAt);
                if (_owedPause < -ShortestPause) _owedPause = -ShortestPause;
                Work(next.With);
                break;
            case FinishJournal:
                Context.Stop(Self);
                break;
        }
    }

    /// <summary>Yields null after each slice of rows, and finally the digest.</summary>
    public static IEnumerable<DigestReply?> Slices(DigestReply empty, ComparableState state, IPayloadCodec codec)
    {
        var (_, first, step, parts) = empty.Range;
        var (digest, hashes, position) = (empty, new ulong[parts], -1L);
        foreach (var row in state.Rows)
        {
            if (++position % RowsPerSlice == RowsPerSlice - 1) yield return null;
            if (position < first) continue;
            var part = (position - first) / step;
            if (part >= parts) break;
            if (position == first) digest = digest with { Table = row.Table, Key = row.Key.ToArray() };
            // Each row's hash covers its table and key, so a sum is enough.
            hashes[part] = unchecked(hashes[part] + row.Hash(codec, empty.Range.IsOfBytes));
        }

        yield return digest with { Contracts = state.Contracts, Rows = state.Count, Hashes = hashes };
    }

    [SuppressMessage("Design", "CA1031", Justification = "A row that cannot be read costs a check, not the node.")]
    void Work(MakeDigest asked)
    {
        var began = time.GetTimestamp();
        DigestReply? digest;
        try
        {
            digest = _job!.MoveNext() ? _job.Current : null;
        }
        catch (Exception cause)
        {
            digest = asked.Empty with { WhyNone = QuotedError.Short($"could not hash its state: {cause.Message}") };
        }

        var slice = time.GetElapsedTime(began);
        _took += slice;
        if (digest is null)
        {
            if (!asked.IsOfReplay) _owedPause += PauseFactor * slice;
            if (_owedPause > LongestPause) _owedPause = LongestPause;
            if (_owedPause < ShortestPause) Self.Tell(new Continue(asked, PausedAt: null));
            else Timers.StartSingleTimer(nameof(Continue), new Continue(asked, time.GetTimestamp()), _owedPause);
            return;
        }

        (_asked, _job) = (null, null);
        Context.Parent.Tell(new DigestMade(digest, _took, asked.IsOfReplay));
    }

    sealed record Continue(MakeDigest With, long? PausedAt) : INoSerializationVerificationNeeded;
}
