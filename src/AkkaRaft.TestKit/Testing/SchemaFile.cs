using System.Runtime.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit;

/// <summary>A build's schema differs from its file. The message says what to do.</summary>
[Serializable]
public sealed class SchemaChangedException : Exception, IPortableError
{
    internal SchemaChangedException(string message, bool isCompatible) : base(message) => IsCompatible = isCompatible;

    SchemaChangedException(SerializationInfo info, StreamingContext context) : base(info.Message(), info.Cause())
    {
        info.RestoreTrace(this);
        IsCompatible = info.Read<bool>(nameof(IsCompatible));
    }

    /// <summary>Whether the build fits the data of the file's build. If so, the file has been rewritten.</summary>
    public bool IsCompatible { get; }

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => info.Write(this);
}

/// <summary>Compares a build's schema with a file, by the rules that a node applies to its group's record.</summary>
/// <remarks>There are no rows here, so whatever a node would scan for is taken to be there.</remarks>
internal sealed class SchemaFile(string path, RaftStateMachine machine)
{
    readonly MachineSchema _schema = machine.Replica.Trial.Schema;

    /// <param name="migrate">Runs the steps after a version on empty tables, and returns what they drop and rename.
    /// </param>
    public void Verify(Func<int, IReadOnlyList<TableMove>> migrate)
    {
        var text = File.Exists(path) ? File.ReadAllText(path) : null;
        if (text?.ReplaceLineEndings("\n") == _schema.Text) return;
        if (text is not null && FindingsAgainst(Parse(text), migrate) is [_, ..] findings)
            throw new SchemaChangedException($"{machine.GetType()} does not fit the data that {path} describes:\n"
                + string.Concat(findings.Select(finding => $"- {finding}.\n"))
                + "If no build with that file was deployed, or the change is intended, delete the file and run the "
                + "test again.", isCompatible: false);
        File.WriteAllText(path, _schema.Text);
        // A file of release 0.6 only gains the defaults.
        if (text?.ReplaceLineEndings("\n") == new SchemaSection(_schema.Text).Outline.Text) return;
        throw new SchemaChangedException(text is null
            ? $"The schema of {machine.GetType()} has been written to {path}. Read what it stores, and commit it."
            : $"The schema of {machine.GetType()} has changed in a compatible way, and {path} has been rewritten. "
            + "Review the difference, and commit it.", isCompatible: true);
    }

    Dictionary<string, SchemaSection> Parse(string text)
    {
        try
        {
            return MachineSchema.Parse(text);
        }
        catch (FormatException unknown)
        {
            throw new SchemaChangedException($"{path} is not a schema file: {unknown.Message}. It was not changed. "
                + "After a merge conflict, take the version of the deployed build.", isCompatible: false);
        }
    }

    List<string> FindingsAgainst(Dictionary<string, SchemaSection> sections,
        Func<int, IReadOnlyList<TableMove>> migrate)
    {
        var version = sections.GetValueOrDefault(MachineSchema.Steps)?.Steps.DefaultIfEmpty(1).Max() ?? 1;
        if (version > machine.Definition.Versions.Newest)
            return [$"the file has version {version}, and this build lacks it, so it would not start on that data. "
                + $"Keep the step, or write Version({version}) in its place"];
        foreach (var (_, from, to) in migrate(version))
        {
            if (sections.Remove(from, out var moved) && to is not null) sections[to] = moved;
        }

        var record = sections.Select(one => new RecordedSection(one.Key, one.Value, SectionState.Latest));
        var review = new SchemaReview(machine.Definition, _schema, record, TimeProvider.System)
            { Version = version, IsAfterSteps = true, HasRows = false };
        return
        [
            .. _schema.Tables.Select(one => one.Table.Keys!)
                .Select(keys => keys.WhyNot(sections.GetValueOrDefault(keys.Table)?.Keys ?? [])).OfType<string>(),
            .. review.Run().Select(suspicion => suspicion.Why),
        ];
    }
}
