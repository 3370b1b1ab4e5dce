using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>The callbacks that a type declares with .NET's serialization attributes and interfaces.</summary>
internal sealed record SerializationCallbacks(
    Action<object>? Serializing, Action<object>? Serialized, Action<object>? Deserializing,
    Action<object>? Deserialized)
{
    static readonly SerializationCallbacks None = new(null, null, null, null);
    static readonly object Context = default(StreamingContext);

    /// <summary>Finds the type's callbacks; null if it has none.</summary>
    public static SerializationCallbacks? Of(Type type)
    {
        var callbacks = new SerializationCallbacks(
            Marked<OnSerializingAttribute>(type) + Implemented<IJsonOnSerializing>(type, it => it.OnSerializing()),
            Marked<OnSerializedAttribute>(type) + Implemented<IJsonOnSerialized>(type, it => it.OnSerialized()),
            Marked<OnDeserializingAttribute>(type)
            + Implemented<IJsonOnDeserializing>(type, it => it.OnDeserializing()),
            Marked<OnDeserializedAttribute>(type) + Implemented<IJsonOnDeserialized>(type, it => it.OnDeserialized())
            + Implemented<IDeserializationCallback>(type, it => it.OnDeserialization(null)));
        return callbacks == None ? null : callbacks;
    }

    /// <summary>Runs the callback, if any. Returns the value, because a callback may modify a struct.</summary>
    public static T Run<T>(Action<object>? callback, T value)
    {
        if (callback is null) return value;
        object boxed = value!;
        callback(boxed);
        return (T)boxed;
    }

    // The callbacks of base types run first.
    static Action<object>? Marked<TAttribute>(Type? type) where TAttribute : Attribute
    {
        if (type is null || type == typeof(object) || type == typeof(ValueType)) return null;
        var all = Marked<TAttribute>(type.BaseType);
        foreach (var method in type.GetMethods(ContractMember.Own).OrderBy(method => method.MetadataToken))
        {
            if (!method.IsDefined(typeof(TAttribute), inherit: false) || method.GetParameters() is not [var only]
                || only.ParameterType != typeof(StreamingContext)) continue;
            var invoker = MethodInvoker.Create(method);
            all += value => invoker.Invoke(value, Context);
        }

        return all;
    }

    static Action<object>? Implemented<TInterface>(Type type, Action<TInterface> call) =>
        type.IsAssignableTo(typeof(TInterface)) ? value => call((TInterface)value) : null;
}
