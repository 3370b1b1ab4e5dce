using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Copying;

/// <summary>Compares an event or snapshot with its copy. Most have no equality of their own.</summary>
internal sealed class PayloadComparison(PluginSerializer source, PluginSerializer target)
{
    /// <remarks>
    /// Bytes cannot show what the serializer leaves out, so fields count too, unless they change at each read. A source
    /// without a named serializer is not asked: Akka would cache that choice for the target's plug-in.
    /// </remarks>
    public bool AreEqual(object original, object copy) => HaveSameBytes(target, original, copy)
        && (FieldComparison.Difference(original, copy) is null
            || (ChangesAtEachRead(copy) && (!source.IsNamed || HaveSameBytes(source, original, copy))));

    static bool HaveSameBytes(PluginSerializer serializer, object one, object other)
    {
        var (left, right) = (serializer.Write(one), serializer.Write(other));
        return left.Manifest == right.Manifest && left.Bytes.Span.SequenceEqual(right.Bytes.Span);
    }

    bool ChangesAtEachRead(object copy) => FieldComparison.Difference(copy, target.RoundTrip(copy)) is not null;
}
