namespace AkkaRaft.Serialization;

/// <summary>
/// Lets an Akka serializer share memory with AkkaRaft. This saves copies of each value, which matters from a few
/// kilobytes on. AkkaRaft calls these methods instead of <c>ToBinary</c> and <c>FromBinary</c>.
/// </summary>
/// <remarks>
/// <para>Commands and all that is stored are still copied once, so a caller may reuse its buffer. A query's answer is
/// sent from the memory that its handler returns. So replace such values in the state; never change them in place.
/// </para>
/// <para>Both pairs of methods must use the same bytes, since either may read what the other has written.</para>
/// </remarks>
public interface IZeroCopySerializer
{
    /// <summary>Serializes a value. The result may be a part of the value. Null counts as empty.</summary>
    /// <param name="value">An object of a type that is bound to this serializer.</param>
    ReadOnlyMemory<byte> ToMemory(object value);

    /// <summary>Deserializes a value, which may keep the memory or a part of it.</summary>
    /// <param name="bytes">What the serializer wrote.</param>
    /// <param name="manifest">The manifest that it gave the value.</param>
    object FromMemory(ReadOnlyMemory<byte> bytes, string manifest);
}
