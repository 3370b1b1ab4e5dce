using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Finds out what the pending steps rename, by running them on empty tables as every new group does.
/// </summary>
/// <remarks>
/// This is application code on every node, which may hang or end the process. So it runs only if the machine has a call
/// of <c>RenameTable</c>, and the group may have a table that the build does not declare. It runs while the node
/// catches up after its start, when a rolling deployment does not count on that node yet. And it does not run while any
/// node reports that it has died or hangs in its own trial.
/// </remarks>
internal sealed class RenameTrial(
    MachineDefinition machine, ReplicatedState state, StepRunner steps, StartMachine start)
{
    /// <summary>A step may have thrown only because a service was down.</summary>
    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    static readonly ConditionalWeakTable<Type, HashSet<string?>> Callees = [];

    long? _ranAt;

    public IReadOnlyList<TableMove> Renames { get; private set; } = [];

    /// <summary>Set if the steps may rename further tables.</summary>
    public string? WhyIncomplete { get; private set; }

    /// <summary>Whether the pending steps may drop or rename a table. Call it after <see cref="RunIfDue"/>.</summary>
    public bool MayEnd(string table) => machine.Versions.HasStepsAfter(state.Version)
        && (Calls("DropTable") || WhyIncomplete is not null || Renames.Any(rename => rename.From == table));

    /// <returns>False if no pending step can rename a table.</returns>
    public bool RunIfDue()
    {
        if (!state.IsTransactional || !machine.Versions.HasStepsAfter(state.Version) || !Calls("RenameTable"))
            return false;
        if (_ranAt is { } at && (WhyIncomplete is null || start.Time.GetElapsedTime(at) < RetryInterval)) return true;
        // Before format 7 the group has no record of its tables, so an empty one would go unnoticed.
        if (state.Format >= Formats.Integrity && !machine.Tables!.Schema.Undeclared.Any()) return false;

        if (start.Activity.IsRenameTrialWithheld) WhyIncomplete = "a node has died or hangs in a trial of the steps";
        else Run();
        _ranAt = start.Time.GetTimestamp();
        return true;
    }

    void Run()
    {
        var entry = steps.NextEntry(Capabilities.None with { Version = machine.Versions.Newest });
        var writes = MigrationWrites.ToDiscard();
        start.Activity.BeginSteps(HandlerRunId.RenameTrial, state.Applied);
        var failure = steps.Try(entry, writes, onEmptyTables: true);
        start.Activity.Begin(MachineWork.Batch, 0);
        var found = writes.Moves.FindAll(move => move.To is not null);
        if (found.Count > Renames.Count || failure is null) Renames = found;
        WhyIncomplete = failure is null ? null : $"on empty tables {failure}";
    }

    bool Calls(string method) => Callees.GetValue(machine.Type, type => [.. CalleesOf(type)]).Contains(method);

    // The methods are protected, so each call is in a derived class, or in a nested one such as that of a lambda.
    static IEnumerable<string?> CalleesOf(Type machine) => !machine.IsSubclassOf(typeof(TableStateMachine)) ? []
        : MethodsIn(machine).SelectMany(MembersIn).Concat(CalleesOf(machine.BaseType!));

    static IEnumerable<MethodBase> MethodsIn(Type type) => type.GetTypeInfo().DeclaredMembers.OfType<MethodBase>()
        .Concat(type.GetTypeInfo().DeclaredNestedTypes.SelectMany(MethodsIn));

    // Any four bytes that look like a reference to a member are tried, because a false match only causes a trial.
    static IEnumerable<string?> MembersIn(MethodBase method)
    {
        const byte MemberReference = 0x0A;
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at + sizeof(int) <= code.Length; at++)
        {
            var token = BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at));
            if (token >> 24 == MemberReference) yield return NameOf(token, method.Module);
        }
    }

    static string? NameOf(int token, Module module)
    {
        try
        {
            return module.ResolveMember(token)?.Name;
        }
        catch (SystemException)
        {
            // It is no token, or that of a generic or missing member.
            return null;
        }
    }
}
