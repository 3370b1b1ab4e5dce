using System.Reflection;
using System.Reflection.Emit;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Returns a reference to a field, even a private or readonly one, so that no value is boxed.</summary>
internal delegate ref TField FieldOf<TObject, TField>(ref TObject owner);

/// <summary>Writes and reads one field of an object.</summary>
internal abstract class FieldForm<TObject>
{
    public abstract FieldInfo Member { get; }

    public abstract JsonForm Form { get; }

    public abstract void Write(JsonOutput output, ref TObject owner);

    public abstract void Read(ref Utf8JsonReader reader, JsonInput input, ref TObject owner);

    /// <summary>Reads the value without assigning it, for data that another version of the type wrote.</summary>
    public abstract object? ReadValue(ref Utf8JsonReader reader, JsonInput input);

    public static FieldForm<TObject> Of(FieldInfo field, JsonForms forms) =>
        (FieldForm<TObject>)Activator.CreateInstance(
            typeof(FieldForm<,>).MakeGenericType(typeof(TObject), field.FieldType), field, forms)!;
}

internal sealed class FieldForm<TObject, TField>(FieldInfo field, JsonForms forms) : FieldForm<TObject>
{
    readonly FieldOf<TObject, TField> _field = Compiled(field);
    readonly JsonForm<TField> _form = forms.Declared<TField>();

    public override FieldInfo Member { get; } = field;

    public override JsonForm Form => _form;

    public override void Write(JsonOutput output, ref TObject owner)
    {
        try
        {
            _form.Write(output, _field(ref owner));
        }
        catch (MemberPathException error) when (error.Passes(owner!, Member))
        {
            // The filter never accepts: rethrowing at each of a hundred levels could overflow the stack.
            throw;
        }
    }

    public override void Read(ref Utf8JsonReader reader, JsonInput input, ref TObject owner) =>
        _field(ref owner) = _form.Read(ref reader, input);

    public override object? ReadValue(ref Utf8JsonReader reader, JsonInput input) => _form.Read(ref reader, input);

    static FieldOf<TObject, TField> Compiled(FieldInfo field)
    {
        var method = new DynamicMethod(
            field.Name, typeof(TField).MakeByRefType(), [typeof(TObject).MakeByRefType()], typeof(FieldForm<>).Module,
            skipVisibility: true);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        if (!typeof(TObject).IsValueType) code.Emit(OpCodes.Ldind_Ref);
        code.Emit(OpCodes.Ldflda, field);
        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<FieldOf<TObject, TField>>();
    }
}
