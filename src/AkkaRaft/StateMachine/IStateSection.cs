using Google.Protobuf;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A part of the replicated state that the library owns, such as the client sessions. Only committed entries change
/// it, and each snapshot has it, of the same moment as the user's state.
/// </summary>
internal interface IStateSection
{
    /// <summary>Its name in snapshots; it never changes.</summary>
    string Name { get; }

    /// <summary>Called before each entry is applied, when the state's clocks have moved to it.</summary>
    void Advance(LogEntry entry, ReplicatedState state);

    /// <summary>Must be cheap. No later entry changes the result, so any thread may enumerate it.</summary>
    SectionImage Capture();

    /// <summary>Empties the section before a snapshot's messages are restored; the state has its clocks.</summary>
    void Reset(ReplicatedState state);

    /// <summary>Takes the next message of <see cref="Capture"/>.</summary>
    void Restore(ReadOnlySpan<byte> message);
}

/// <summary>The messages are made one at a time: together they may need more memory than a node has.</summary>
internal readonly record struct SectionImage(int Count, IEnumerable<IMessage> Messages);
