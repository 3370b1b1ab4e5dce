using System.IO.Hashing;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Carries the members that this build lacks from the rows that a command reads to the rows that it writes. So a build
/// can be rolled back after its successor has stored a new member.
/// </summary>
/// <remarks>
/// The members belong to the decoded object, by reference: matching by position would give a new address the
/// coordinates of the old one. The objects are held weakly, so that a scan does not load a table into memory. That
/// decides no outcome, because an object that is unreachable cannot be written.
/// </remarks>
internal sealed class KeptMembers
{
    const int MaxEarlyBytes = 1024 * 1024;

    // A row that is moved onto another one must not inherit from it, so even values without unknown members are
    // remembered. Almost no command meets such a member, and until then a short list is much cheaper than _decoded.
    readonly List<object> _earlyValues = [];
    long _earlyBytes;
    ConditionalWeakTable<object, ExtraMembers?>? _decoded;

    // The rows with unknown members that the command has read or written. A hash does not keep the row in memory.
    HashSet<(StoredTable Table, UInt128 Key)>? _rows;

    // The kinds of unknown members that were read from each table, and those that rewritten rows have lost.
    readonly HashSet<(StoredTable Table, ExtraMembers Kind)> _seen = [];
    readonly HashSet<ExtraMembers> _lost = [];

    // The types of the stored objects that the handler has created.
    readonly HashSet<Type> _gained = [];

    /// <summary>False if unknown members are dropped.</summary>
    public bool IsEnabled { get; set; }

    public bool HasMetUnknown => _rows is not null;

    public int RowCount => _rows?.Count ?? 0;

    /// <summary>The members that a write could lose, because no object carries them.</summary>
    public HashSet<UnknownMember> AtRisk { get; } = [];

    public void Clear()
    {
        _earlyValues.Clear();
        AtRisk.Clear();
        _seen.Clear();
        _lost.Clear();
        _gained.Clear();
        (_earlyBytes, _decoded, _rows) = (0, null, null);
    }

    /// <summary>Remembers the value of a row that has no unknown members.</summary>
    /// <returns>False if the command has met such members, so that the row needs <see cref="Read"/>.</returns>
    public bool TryRemember(object value, int size)
    {
        if (HasMetUnknown) return false;
        if (IsEnabled && (_earlyBytes += size) <= MaxEarlyBytes) _earlyValues.Add(value);
        return true;
    }

    /// <summary>Decodes a row, and remembers the unknown members of its objects.</summary>
    public DecodedPayload Read(IPayloadCodec codec, StoredTable table, Row row, Payload stored)
    {
        var read = codec.InspectRow(stored, table.ValueType!);
        if (!IsEnabled) return read;
        if (read.Unknown is null && _rows?.Contains(IdOf(table, row.Key)) != true)
        {
            if (!TryRemember(read.Value, stored.Size)) _decoded!.TryAdd(read.Value, null);
            return read;
        }

        _decoded ??= [];
        foreach (var value in _earlyValues) _decoded.TryAdd(value, null);
        _earlyValues.Clear();
        (_rows ??= []).Add(IdOf(table, row.Key));
        List<DecodedObject> objects = [];
        read = codec.InspectObjects(stored, objects);
        foreach (var (value, extra) in objects)
        {
            if (value is ValueType) AtRisk.UnionWith(extra?.Members ?? []);
            else _decoded.Add(value, extra);
            if (extra is not null) _seen.Add((table, KindOf(extra)));
        }

        return read;
    }

    /// <summary>Takes the members of an operator's edit, which reads no row as a command does.</summary>
    public void Adopt(EditedMembers edited)
    {
        foreach (var (value, extra) in edited.Carried)
        {
            (_decoded ??= []).Add(value, extra);
            _rows ??= [];
        }
    }

    /// <returns>Null if the command has met no unknown member.</returns>
    public Rewrite? BeginWrite(IPayloadCodec codec, StoredTable table, ReadOnlySpan<byte> key, object value)
    {
        if (_rows is null) return null;
        var (id, replaced) = (IdOf(table, key), new List<DecodedObject>());
        object? old = null;
        // After a removal, the key begins a new row.
        if (table.Rows.Find(key) is not { Exists: true } row) _rows.Remove(id);
        else if (_rows.Contains(id) && table.ValueOf(row) is { } stored)
            old = codec.InspectObjects(stored, replaced).Value;
        var inherited = old?.GetType() == value.GetType()
            ? replaced.Find(one => ReferenceEquals(one.Value, old)).Extra
            : null;
        return new Rewrite(this, id, value, inherited, replaced);
    }

    /// <summary>
    /// Call this after the last write. A command that has lost an object with unknown members, and has stored a new one
    /// of that type in any row, may have stored a copy without them.
    /// </summary>
    public void FindCopies(List<StateWrite> writes)
    {
        if (_gained.Count == 0) return;
        var shrunk = writes.Where(RemovesReadRow).Select(write => write.Table).ToHashSet();
        foreach (var (table, kind) in _seen)
        {
            if (_gained.Contains(kind.Owner) && (_lost.Contains(kind) || shrunk.Contains(table)))
                AtRisk.UnionWith(kind.Members);
        }
    }

    bool RemovesReadRow(StateWrite write) => write.Kind == WriteKind.Clear
        || (write.Kind == WriteKind.Remove && _rows!.Contains(IdOf(write.Table!, write.Key)));

    static ExtraMembers KindOf(ExtraMembers extra) => extra with { Values = "", IsExtended = false };

    static (StoredTable, UInt128) IdOf(StoredTable table, ReadOnlySpan<byte> key) =>
        (table, XxHash128.HashToUInt128(key));

    /// <summary>One serialization of a row's new value.</summary>
    internal sealed class Rewrite(KeptMembers kept, (StoredTable, UInt128) id, object root, ExtraMembers? inherited,
        List<DecodedObject> replaced)
    {
        readonly Dictionary<ExtraMembers, int> _written = [];
        readonly HashSet<Type> _gained = [];

        /// <inheritdoc cref="JsonWriting.ExtraOf" />
        public ExtraMembers? ExtraOf(object value)
        {
            if (!kept._decoded!.TryGetValue(value, out var extra))
            {
                // "with" makes another object, so the row's own members stay as they do in an UPDATE.
                if (ReferenceEquals(value, root) && inherited is not null) extra = inherited;
                else _gained.Add(value.GetType());
                // It may also be a moved row that was not remembered, and then it must not inherit.
                if (extra is not null && kept._earlyBytes > MaxEarlyBytes) kept.AtRisk.UnionWith(extra.Members);
            }

            if (extra is not null) Count(extra, 1);
            return extra;
        }

        /// <summary>Call this if the value is stored.</summary>
        public void Complete()
        {
            if (_written.Count > 0) kept._rows!.Add(id);
            kept._gained.UnionWith(_gained);
            foreach (var (_, extra) in replaced)
            {
                if (extra is not null && Count(extra, -1) < 0) kept._lost.Add(KindOf(extra));
            }
        }

        int Count(ExtraMembers extra, int change)
        {
            // A write may have marked the row as extended since the object was read.
            extra = extra with { IsExtended = false };
            return _written[extra] = _written.GetValueOrDefault(extra) + change;
        }
    }
}
