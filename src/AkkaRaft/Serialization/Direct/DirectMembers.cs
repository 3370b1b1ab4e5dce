using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>The compiled writer and reader of the fields of one class, struct or tuple.</summary>
/// <remarks>The code passes each field to the direct method of its form. It knows the form's class, so the call is not
/// virtual, and can be inlined.</remarks>
internal sealed class DirectMembers<T>
{
    readonly byte[] _start;
    readonly Accessor<DirectWriter> _write;
    readonly Accessor<DirectReader> _read;

    /// <param name="start">The JSON before the first value.</param>
    /// <param name="fields">In the order in which they are stored.</param>
    public DirectMembers(byte[] start, FieldForm<T>[] fields)
    {
        _start = start;
        _write = Compile<DirectWriter>(fields, nameof(DirectWriter.Put), nameof(JsonForm<>.TryWrite));
        _read = Compile<DirectReader>(fields, nameof(DirectReader.Take), nameof(JsonForm<>.TryRead));
    }

    delegate bool Accessor<TJson>(ref TJson json, ref T owner) where TJson : allows ref struct;

    public bool TryWrite(ref DirectWriter writer, T value) =>
        writer.Open(_start) && _write(ref writer, ref value) && writer.Close();

    public bool TryRead(ref DirectReader reader, out T value)
    {
        value = default!;
        return reader.Open(_start) && _read(ref reader, ref value) && reader.Close();
    }

    static Accessor<TJson> Compile<TJson>(FieldForm<T>[] fields, string separate, string access)
        where TJson : allows ref struct
    {
        var method = new DynamicMethod($"{access} {typeof(T).Name}", typeof(bool),
            [typeof(JsonForm[]), typeof(TJson).MakeByRefType(), typeof(T).MakeByRefType()],
            typeof(DirectMembers<>).Module, skipVisibility: true);
        var code = method.GetILGenerator();
        var (declined, reads) = (code.DefineLabel(), typeof(TJson) == typeof(DirectReader));
        if (reads && !typeof(T).IsValueType) EmitNewOwner(code);
        foreach (var (index, field) in fields.Index())
        {
            if (index > 0)
            {
                code.Emit(OpCodes.Ldarg_1);
                code.Emit(OpCodes.Ldc_I4, (int)',');
                code.Emit(OpCodes.Call, typeof(TJson).GetMethod(separate)!);
                code.Emit(OpCodes.Brfalse, declined);
            }

            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldc_I4, index);
            code.Emit(OpCodes.Ldelem_Ref);
            code.Emit(OpCodes.Ldarg_1);
            code.Emit(OpCodes.Ldarg_2);
            if (!typeof(T).IsValueType) code.Emit(OpCodes.Ldind_Ref);
            code.Emit(reads ? OpCodes.Ldflda : OpCodes.Ldfld, field.Member);
            code.Emit(OpCodes.Call, field.Form.GetType().GetMethod(access)!);
            code.Emit(OpCodes.Brfalse, declined);
        }

        code.Emit(OpCodes.Ldc_I4_1);
        code.Emit(OpCodes.Ret);
        code.MarkLabel(declined);
        code.Emit(OpCodes.Ldc_I4_0);
        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Accessor<TJson>>(Array.ConvertAll(fields, field => field.Form));
    }

    // As on the general path, no constructor runs.
    static void EmitNewOwner(ILGenerator code)
    {
        code.Emit(OpCodes.Ldarg_2);
        code.Emit(OpCodes.Ldtoken, typeof(T));
        code.Emit(OpCodes.Call, typeof(Type).GetMethod(nameof(Type.GetTypeFromHandle))!);
        code.Emit(OpCodes.Call, typeof(RuntimeHelpers).GetMethod(nameof(RuntimeHelpers.GetUninitializedObject))!);
        code.Emit(OpCodes.Stind_Ref);
    }
}
