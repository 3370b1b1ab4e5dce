using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;

namespace AkkaRaft.Serialization;

/// <summary>The instance fields and the methods that one method of the application uses, read from its IL.</summary>
internal sealed class MethodCode
{
    static readonly ConcurrentDictionary<MethodBase, MethodCode> Known = new();

    readonly List<FieldInfo> _read = [];
    readonly List<FieldInfo> _assigned = [];
    readonly List<FieldInfo> _passed = [];
    readonly List<MethodBase> _called = [];

    MethodCode(MethodBase method)
    {
        Method = method;
        var instructions = Instruction.AllOf(method);
        foreach (var (index, (code, _, target)) in instructions.Index())
        {
            if (target is MethodBase callee) _called.Add(callee);
            if (target is FieldInfo field && (code == OpCodes.Ldfld || code == OpCodes.Ldflda || code == OpCodes.Stfld))
                Add(field, code, next: instructions[index + 1].Code);
        }
    }

    public MethodBase Method { get; }

    public IReadOnlyList<FieldInfo> Read => _read;

    public IReadOnlyList<MethodBase> Called => _called;

    public static MethodCode Of(MethodBase method) => Known.GetOrAdd(method, static method => new MethodCode(method));

    /// <summary>All code that can use a private member of the type, including lambdas and iterators.</summary>
    public static IEnumerable<MethodCode> Within(Type type) =>
        type.GetMembers(ContractMember.Own | BindingFlags.Static).SelectMany(member => member switch
        {
            MethodBase method => [Of(method)],
            Type nested => Within(nested),
            _ => [],
        });

    public bool Assigns(FieldInfo field) => _assigned.Exists(field.HasSameMetadataDefinitionAs);

    /// <summary>Also true if the method passes the field by reference.</summary>
    public bool MayAssign(FieldInfo field) => Assigns(field) || _passed.Exists(field.HasSameMetadataDefinitionAs);

    /// <summary>This method, and all methods of the type and its base types that it leads to.</summary>
    public List<MethodCode> AndCallees(Type type)
    {
        List<MethodCode> found = [this];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var callee in found[i]._called)
            {
                if (callee.DeclaringType is { } owner && !PayloadTypeClosure.IsOfFramework(owner)
                    && owner.IsAssignableFrom(type) && Of(callee) is var code && !found.Contains(code)) found.Add(code);
            }
        }

        return found;
    }

    void Add(FieldInfo field, OpCode code, OpCode next)
    {
        // "_total = null" clears a nullable through its address.
        var isAssigned = code == OpCodes.Stfld || (code == OpCodes.Ldflda && next == OpCodes.Initobj);
        (isAssigned ? _assigned : _read).Add(field);
        // So does "_total.HasValue" use the address, but .NET's value types do not change themselves.
        var isOnlyAsked = PayloadTypeClosure.IsOfFramework(field.FieldType)
            && (next == OpCodes.Call || next == OpCodes.Constrained) && !field.FieldType.IsPrimitive;
        if (code == OpCodes.Ldflda && !isOnlyAsked) _passed.Add(field);
    }
}
