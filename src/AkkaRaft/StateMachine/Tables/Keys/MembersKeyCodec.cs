using System.Buffers;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>The codec of a tuple or record: compiled code that passes each field to its own codec.</summary>
/// <remarks>All machines of a process share the code. Their converters may differ, so the codecs are its
/// argument.</remarks>
internal sealed class MembersKeyCodec<T>(KeyType type, KeyCodec[] members) : KeyCodec<T>(type)
{
    static readonly Writer WriteFields = Compile<Writer>(typeof(ArrayBufferWriter<byte>), reads: false);
    static readonly Reader ReadFields = Compile<Reader>(typeof(ReadOnlySpan<byte>).MakeByRefType(), reads: true);

    delegate void Writer(KeyCodec[] members, ArrayBufferWriter<byte> bytes, ref T owner);

    delegate void Reader(KeyCodec[] members, ref ReadOnlySpan<byte> key, ref T owner);

    public override void Write(ArrayBufferWriter<byte> bytes, T key)
    {
        if (typeof(T).IsValueType || key?.GetType() == typeof(T)) WriteFields(members, bytes, ref key);
        else base.Write(bytes, key);
    }

    public override T Read(ref ReadOnlySpan<byte> key)
    {
        var value = typeof(T).IsValueType ? default! : (T)RuntimeHelpers.GetUninitializedObject(typeof(T));
        ReadFields(members, ref key, ref value);
        return value;
    }

    static TDelegate Compile<TDelegate>(Type bytes, bool reads) where TDelegate : Delegate
    {
        var name = reads ? nameof(Read) : nameof(Write);
        var method = new DynamicMethod($"{name} {typeof(T).Name}", typeof(void),
            [typeof(KeyCodec[]), bytes, typeof(T).MakeByRefType()], typeof(KeyCodec).Module, skipVisibility: true);
        var code = method.GetILGenerator();
        foreach (var (index, field) in KeyType.FieldsOf(typeof(T)).Index())
        {
            if (reads) EmitOwner(code);
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldc_I4, index);
            code.Emit(OpCodes.Ldelem_Ref);
            code.Emit(OpCodes.Ldarg_1);
            if (!reads) EmitLoad(code, field);
            code.Emit(OpCodes.Callvirt, typeof(KeyCodec<>).MakeGenericType(field.FieldType).GetMethod(name)!);
            if (reads) code.Emit(OpCodes.Stfld, field);
        }

        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<TDelegate>();
    }

    static void EmitLoad(ILGenerator code, FieldInfo field)
    {
        EmitOwner(code);
        code.Emit(OpCodes.Ldfld, field);
    }

    static void EmitOwner(ILGenerator code)
    {
        code.Emit(OpCodes.Ldarg_2);
        if (!typeof(T).IsValueType) code.Emit(OpCodes.Ldind_Ref);
    }
}
