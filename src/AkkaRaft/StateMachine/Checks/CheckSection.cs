using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The result of the last state check, which compares the replicas. It is replicated state, because a divergence must
/// outlast failovers, restarts and compaction.
/// </summary>
internal sealed class CheckSection : IStateSection
{
    public string Name => "checks";

    public RaftStateCheckStatus Status { get; private set; } = RaftStateCheckStatus.None;

    public void Advance(LogEntry entry, ReplicatedState state)
    {
        if (entry is NoteEntry { Note: CheckEnded ended }) Status = ended.Status;
    }

    public SectionImage Capture() =>
        Status == RaftStateCheckStatus.None ? new(0, []) : new(1, [StateCheckFormat.Write(Status)]);

    public void Reset(ReplicatedState state) => Status = RaftStateCheckStatus.None;

    public void Restore(ReadOnlySpan<byte> message) =>
        Status = StateCheckFormat.Read(Parser<Proto.StateCheckStatus>.Read(message));
}
