using Google.Protobuf;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A part of the replicated state that the library owns, such as the client sessions. Only committed entries change it,
/// and each snapshot captures it at the same index as the user's state.
/// </summary>
internal interface IStateSection
{
    /// <summary>Its name in snapshots; it never changes.</summary>
    string Name { get; }

    /// <summary>Called before each entry is applied, after the state's clocks have advanced to it.</summary>
    void Advance(LogEntry entry, ReplicatedState state) { }

    /// <summary>Captures the section, cheaply. The result is immutable, so any thread may enumerate it.</summary>
    SectionImage Capture();

    /// <summary>Empties the section before a restore. The state's clocks are already restored.</summary>
    void Reset(ReplicatedState state);

    /// <summary>Restores the next of the messages that <see cref="Capture"/> produced.</summary>
    void Restore(ReadOnlySpan<byte> message);
}

/// <summary>A captured section. Its messages are produced lazily: together they may not fit in memory.</summary>
internal readonly record struct SectionImage(int Count, IEnumerable<IMessage> Messages);
