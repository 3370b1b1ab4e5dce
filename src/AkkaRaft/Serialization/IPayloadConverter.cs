namespace AkkaRaft;

/// <summary>
/// Stores the values of one type as values of another, wherever they occur in a command, result or state. It
/// also lets a type be a key of a table, or a part of one. Such keys sort as their stored values do.
/// </summary>
/// <remarks>
/// <para>Register the converter's class like a payload type, on every node and client, before the node starts:
/// <c>PayloadTypes.Get(system).Register&lt;AddressConverter&gt;()</c>. It needs a public constructor without
/// parameters. A generic converter must have the type parameters of <typeparamref name="T"/>; register its
/// definition.</para>
/// <para>Both methods must be deterministic and thread-safe. Neither is called for a null value. Groups use converters
/// once they have switched to data format version 5 or later (docs/internals/formats.md).</para>
/// </remarks>
/// <typeparam name="T">The converted type. The converter also gets its unregistered derived types.</typeparam>
/// <typeparam name="TStored">Any type that can be a payload.</typeparam>
public interface IPayloadConverter<T, TStored>
{
    /// <summary>Returns what is stored for the value.</summary>
    TStored ToStored(T value);

    /// <summary>Returns the value that was stored.</summary>
    T FromStored(TStored stored);
}
