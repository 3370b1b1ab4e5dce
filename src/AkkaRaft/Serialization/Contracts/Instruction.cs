using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Emit;

namespace AkkaRaft.Serialization;

/// <summary>One instruction in the IL of an application's method.</summary>
/// <param name="Code">What it does.</param>
/// <param name="Number">The number of its argument, if it loads one.</param>
/// <param name="Target">The field or method that it uses; null if there is none, or if that cannot be loaded.</param>
internal readonly record struct Instruction(OpCode Code, int Number, MemberInfo? Target)
{
    const byte LongOpCode = 0xFE;

    static readonly FrozenDictionary<short, OpCode> OpCodesByValue = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToFrozenDictionary(code => code.Value);

    public static List<Instruction> AllOf(MethodBase method)
    {
        List<Instruction> instructions = [];
        ReadOnlySpan<byte> rest = UnlessMissing(() => method.GetMethodBody()?.GetILAsByteArray());
        while (!rest.IsEmpty)
        {
            var code = OpCodesByValue[rest[0] == LongOpCode ? BinaryPrimitives.ReadInt16BigEndian(rest) : rest[0]];
            var operand = rest.Slice(code.Size, OperandBytes(code, rest[code.Size..]));
            instructions.Add(code.OperandType is OperandType.InlineField or OperandType.InlineMethod
                ? new(code, 0, Resolve(BinaryPrimitives.ReadInt32LittleEndian(operand), method))
                : new(code, operand.IsEmpty ? code.Value - OpCodes.Ldarg_0.Value : operand[0], null));
            rest = rest[(code.Size + operand.Length)..];
        }

        return instructions;
    }

    static int OperandBytes(OpCode code, ReadOnlySpan<byte> rest) => code.OperandType switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(rest)),
        _ => 4,
    };

    static MemberInfo? Resolve(int token, MethodBase user) => UnlessMissing(() => user.Module.ResolveMember(token,
        user.DeclaringType?.GetGenericArguments(), user.IsGenericMethod ? user.GetGenericArguments() : null));

    // Code that never runs may refer to an assembly that was not deployed.
    static T? UnlessMissing<T>(Func<T?> load) where T : class
    {
        try
        {
            return load();
        }
        catch (SystemException)
        {
            return null;
        }
    }
}
