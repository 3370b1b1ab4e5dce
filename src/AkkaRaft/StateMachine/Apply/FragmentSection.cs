using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The fragments so far of the one large command that a leader is appending as several entries. They are replicated
/// state, because a snapshot may be taken between two of them.
/// </summary>
internal sealed class FragmentSection : IStateSection
{
    readonly List<Fragment> _parts = [];

    public string Name => "fragments";

    int Length => _parts is [.., var last] ? last.Offset + last.Bytes.Bytes.Length : 0;

    public void Advance(LogEntry entry, ReplicatedState state)
    {
        if (entry is NoteEntry { Note: Fragment part }) Add(part);
        // A new leader never completes its predecessor's command: the client retries all of it.
        else if (entry is NoOpEntry { Seed: var seed } && seed != 0) _parts.Clear();
    }

    /// <summary>Reassembles the command. The payload fails its checksum if fragments are missing.</summary>
    public Payload Take(PayloadReference command)
    {
        var bytes = new byte[Length];
        foreach (var part in _parts) part.Bytes.Bytes.CopyTo(bytes.AsMemory(part.Offset));
        _parts.Clear();
        return command.With(bytes);
    }

    public SectionImage Capture() => new(_parts.Count, _parts.ToArray().Select(NoteFormat.Write));

    public void Reset(ReplicatedState state) => _parts.Clear();

    public void Restore(ReadOnlySpan<byte> message) => Add(NoteFormat.Read(Parser<Proto.Fragment>.Read(message)));

    public void Add(Fragment part)
    {
        if (part.Offset == 0) _parts.Clear();
        if (part.Offset == Length) _parts.Add(part);
    }
}
