using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>A call of <c>RenameTable</c> in the step of a version.</summary>
internal sealed record TableRename(int Version, string From, string To);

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
    // The trial's pieces are discarded, so any size will do.
    const int EntryBytes = 64 * 1024;

    /// <summary>A step may have thrown only because a service was down.</summary>
    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    static readonly ConditionalWeakTable<Type, StrongBox<bool>> Callers = [];

    long? _ranAt;

    public IReadOnlyList<TableRename> Renames { get; private set; } = [];

    /// <summary>Set if the steps may rename further tables.</summary>
    public string? WhyIncomplete { get; private set; }

    /// <returns>False if no pending step can rename a table.</returns>
    public bool RunIfDue()
    {
        if (!state.IsTransactional || !machine.Versions.HasStepsAfter(state.Version)
            || !Callers.GetValue(machine.Type, type => new(CallsRenameTable(type))).Value) return false;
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
        var entry = new AgreementEntry(new EntryId(state.Applied.Next, new Term(1)), state.WallClock,
            Capabilities.None with { Version = machine.Versions.Newest })
        { Moment = new LogMoment(state.Format, state.Clock - DateTimeOffset.UnixEpoch) };
        var writes = new MigrationWrites(EntryBytes);
        start.Activity.BeginSteps(HandlerRunId.RenameTrial, state.Applied);
        var failure = steps.Try(entry, writes, onEmptyTables: true);
        start.Activity.Begin(MachineWork.Batch, 0);
        if (writes.Renames.Count > Renames.Count || failure is null) Renames = writes.Renames;
        WhyIncomplete = failure is null ? null : $"on empty tables {failure}";
    }

    // The method is protected, so each call is in a derived class, or in a nested one such as that of a lambda.
    static bool CallsRenameTable(Type machine) => machine.IsSubclassOf(typeof(TableStateMachine))
        && (MethodsIn(machine).Any(RefersToRenameTable) || CallsRenameTable(machine.BaseType!));

    static IEnumerable<MethodBase> MethodsIn(Type type) => type.GetTypeInfo().DeclaredMembers.OfType<MethodBase>()
        .Concat(type.GetTypeInfo().DeclaredNestedTypes.SelectMany(MethodsIn));

    // Any four bytes that look like a reference to a member are tried, because a false match only causes a trial.
    static bool RefersToRenameTable(MethodBase method)
    {
        const byte MemberReference = 0x0A;
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at + sizeof(int) <= code.Length; at++)
        {
            var token = BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at));
            if (token >> 24 == MemberReference && NameOf(token, method.Module) == "RenameTable") return true;
        }

        return false;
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
