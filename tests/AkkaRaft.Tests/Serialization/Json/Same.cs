using System.Collections;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Json;

/// <summary>Compares objects by types, bits, order, comparers and private fields.</summary>
internal static class Same
{
    public static void ShouldBeWhole(this object? read, object? written, string path = "it")
    {
        if (written is null || read is null)
        {
            read.ShouldBe(written, path);
            return;
        }

        read.GetType().ShouldBe(written.GetType(), path);
        switch (written)
        {
            case decimal amount:
                decimal.GetBits((decimal)read).ShouldBe(decimal.GetBits(amount), $"{path} {amount}");
                break;
            case double or float or Half:
                read.Equals(written).ShouldBeTrue($"{path}: {read} is not {written}");
                double.IsNegative(Convert.ToDouble(read is Half h ? (double)h : read))
                    .ShouldBe(double.IsNegative(Convert.ToDouble(written is Half w ? (double)w : written)), path);
                break;
            case DateTime moment:
                ((DateTime)read).Kind.ShouldBe(moment.Kind, path);
                read.ShouldBe(written, path);
                break;
            case DateTimeOffset moment:
                ((DateTimeOffset)read).EqualsExact(moment).ShouldBeTrue($"{path}: {read} is not {written}");
                break;
            case IEnumerable when written is not string:
                CompareElements(read, written, path);
                break;
            default:
                if (AkkaRaft.Serialization.PlainTypes.Values.Contains(written.GetType()) || written is Enum)
                    read.ShouldBe(written, path);
                else CompareFields(read, written, path);
                break;
        }
    }

    static void CompareElements(object read, object written, string path)
    {
        foreach (var name in new[] { "Comparer", "KeyComparer", "ValueComparer", "IsDefault" })
        {
            if (written.GetType().GetProperty(name) is { } property)
                property.GetValue(read).ShouldBe(property.GetValue(written), $"{path}.{name}");
        }

        if (written.GetType().GetProperty("IsDefault")?.GetValue(written) is true) return;
        if (written is Array array)
            Enumerable.Range(0, array.Rank).Select(((Array)read).GetLength)
                .ShouldBe(Enumerable.Range(0, array.Rank).Select(array.GetLength), path);

        var ordered = written.GetType().Name is not ("ImmutableHashSet`1" or "ImmutableDictionary`2");
        var (one, other) = (Elements(read, ordered), Elements(written, ordered));
        one.Count.ShouldBe(other.Count, path);
        for (var i = 0; i < one.Count; i++) one[i].ShouldBeWhole(other[i], $"{path}[{i}]");
    }

    static List<object?> Elements(object collection, bool ordered)
    {
        var elements = ((IEnumerable)collection).Cast<object?>();
        return ordered ? [.. elements] : [.. elements.OrderBy(element => element?.ToString(), StringComparer.Ordinal)];
    }

    static void CompareFields(object read, object written, string path)
    {
        foreach (var field in ContractMember.FieldsOf(written.GetType()))
            field.GetValue(read).ShouldBeWhole(field.GetValue(written), $"{path}.{ContractMember.NameOf(field.Name)}");
    }
}
