namespace AkkaRaft.TestKit;

/// <summary>A snapshot that a <see cref="MachineTester{T}"/> took.</summary>
public sealed class MachineSnapshot
{
    internal MachineSnapshot(EntryId last, TimeSpan groupClock, byte[] bytes) =>
        (Last, GroupClock, Bytes) = (last, groupClock, bytes);

    /// <summary>Its size in bytes.</summary>
    public int Length => Bytes.Length;

    internal EntryId Last { get; }

    internal TimeSpan GroupClock { get; }

    internal byte[] Bytes { get; }
}
