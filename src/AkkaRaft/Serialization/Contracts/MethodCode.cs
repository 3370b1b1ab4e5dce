using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Emit;

namespace AkkaRaft.Serialization;

/// <summary>The instance fields and the methods that one method of the application uses, read from its IL.</summary>
internal sealed class MethodCode
{
    const byte LongOpCode = 0xFE;

    static readonly FrozenDictionary<short, OpCode> OpCodesByValue = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToFrozenDictionary(code => code.Value);

    static readonly ConcurrentDictionary<MethodBase, MethodCode> Known = new();

    readonly List<FieldInfo> _read = [];
    readonly List<FieldInfo> _assigned = [];
    readonly List<FieldInfo> _passed = [];
    readonly List<MethodBase> _called = [];

    MethodCode(MethodBase method)
    {
        Method = method;
        var instructions = InstructionsOf(method);
        foreach (var (index, (code, token)) in instructions.Index())
        {
            var isCall = code.OperandType == OperandType.InlineMethod;
            if (!isCall && code != OpCodes.Ldfld && code != OpCodes.Ldflda && code != OpCodes.Stfld) continue;
            var member = Resolve(token);
            if (member is MethodBase callee) _called.Add(callee);
            if (member is FieldInfo field) Add(field, code, next: instructions[index + 1].Code);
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

    MemberInfo? Resolve(int token)
    {
        try
        {
            return Method.Module.ResolveMember(token, Method.DeclaringType!.GetGenericArguments(),
                Method.IsGenericMethod ? Method.GetGenericArguments() : null);
        }
        catch (Exception cause) when (IsMissing(cause))
        {
            return null;
        }
    }

    static List<(OpCode Code, int Token)> InstructionsOf(MethodBase method)
    {
        List<(OpCode, int)> instructions = [];
        ReadOnlySpan<byte> rest = BytesOf(method);
        while (!rest.IsEmpty)
        {
            var code = OpCodesByValue[rest[0] == LongOpCode ? BinaryPrimitives.ReadInt16BigEndian(rest) : rest[0]];
            rest = rest[code.Size..];
            var number = rest.Length >= sizeof(int) ? BinaryPrimitives.ReadInt32LittleEndian(rest) : 0;
            instructions.Add((code, number));
            rest = rest[OperandBytes(code, number)..];
        }

        return instructions;
    }

    static byte[]? BytesOf(MethodBase method)
    {
        try
        {
            return method.GetMethodBody()?.GetILAsByteArray();
        }
        catch (Exception cause) when (IsMissing(cause))
        {
            return null;
        }
    }

    static int OperandBytes(OpCode code, int number) => code.OperandType switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * number),
        _ => 4,
    };

    // A method that never runs may refer to an assembly that was not deployed.
    static bool IsMissing(Exception cause) =>
        cause is IOException or TypeLoadException or MissingMemberException or ArgumentException;
}
