using System.Text;
using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>What a recorded section means for the next build. The numbers are stored.</summary>
internal enum SectionState : byte
{
    /// <summary>The last leader that has served has it, and may write such a row at any time.</summary>
    Latest = 1,

    /// <summary>Rows of it may remain, and the latest build reads them.</summary>
    Earlier = 2,

    /// <summary>
    /// The latest build cannot read it either, as after a rollback. It is not compared, so that one such row does not
    /// stop all builds.
    /// </summary>
    Unreadable = 3,
}

internal sealed record RecordedSection(string Name, SchemaSection Section, SectionState State);

/// <summary>The hidden table with the sections of all builds that have served.</summary>
/// <remarks>
/// No build declares it. A row's key is the section's name and hash. Its value is the state, followed by the text.
/// </remarks>
internal sealed class SchemaRecord(TableStore store)
{
    /// <summary>The name of the table, and the command type of the transactions that write it.</summary>
    public const string Name = "~schema";

    static readonly KeyType Keys = new(typeof((string Name, long Hash)));

    public List<RecordedSection> Read() => [.. (store.Schema.Find(Name)?.Rows.Scan(KeyRange.All) ?? []).Select(Read)];

    /// <summary>What must be stored to make this build's sections the latest.</summary>
    public IEnumerable<RecordedSection> ChangesFor(MachineSchema schema)
    {
        var recorded = Read();
        var own = schema.Tables.ToDictionary(one => one.Table.Name);
        List<RecordedSection> latest =
        [
            new(MachineSchema.Steps, schema.Versions, SectionState.Latest),
            .. own.Select(one => new RecordedSection(one.Key, one.Value.Section, SectionState.Latest)),
        ];
        var others = recorded.Where(old => !latest.Contains(old with { State = SectionState.Latest }));
        return latest.Concat(others.Select(old => old with { State = StateOf(old) })).Except(recorded);

        SectionState StateOf(RecordedSection old) => !own.TryGetValue(old.Name, out var mine)
            ? old.State == SectionState.Latest ? SectionState.Earlier : old.State
            : schema.FitOf(mine.Table, old.Section).Fits ? SectionState.Earlier : SectionState.Unreadable;
    }

    /// <summary>Makes this build's sections the latest, in the running transaction.</summary>
    public void Store(MachineSchema schema)
    {
        foreach (var changed in ChangesFor(schema).ToList()) Write(WriteKind.Put, changed);
    }

    /// <summary>In a step: the sections follow the rows of a renamed table, and end with a dropped one.</summary>
    /// <param name="from">The table that ends.</param>
    /// <param name="to">The empty table that gets its rows; null if they are dropped.</param>
    public void Move(string from, string? to)
    {
        var recorded = Read();
        foreach (var old in recorded.Where(old => old.Name == from || old.Name == to)) Write(WriteKind.Remove, old);
        if (to is null) return;
        foreach (var old in recorded.Where(old => old.Name == from)) Write(WriteKind.Put, old with { Name = to });
    }

    public static RecordedSection Read(Row row) => new((((string Name, long))Keys.Decode(row.Key)).Name,
        new SchemaSection(Encoding.UTF8.GetString(row.Value.Span[1..])), (SectionState)row.Value.Span[0]);

    void Write(WriteKind kind, RecordedSection recorded)
    {
        var table = store.Named(Name, Keys.Shape);
        byte[] value = [(byte)recorded.State, .. Encoding.UTF8.GetBytes(recorded.Section.Text)];
        store.Write(kind, table,
            table.RowOf(Keys.Encode((recorded.Name, recorded.Section.Hash)), ValueForm.Bytes, value));
    }
}

/// <summary>A leader's proposal to make its schema the latest in the <see cref="SchemaRecord"/>.</summary>
internal sealed record SchemaRecording : MachineNote
{
    public override int Size => 0;
}
