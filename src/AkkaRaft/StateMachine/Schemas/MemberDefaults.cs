using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.StateMachine;

/// <summary>Describes and compares the values that members get in rows which lack them.</summary>
/// <remarks>
/// A description is the value's stored JSON, or a word. A formula cannot be recorded, so its results for sample rows
/// follow that word, as in <c>computed {"0":0,"1":0.19,"100":19}</c>. It is the same at each start of a build.
/// </remarks>
internal sealed class MemberDefaults(IPayloadCodec codec)
{
    /// <summary>The value may differ at each read.</summary>
    public const string Varies = "varies";

    /// <summary>The value follows from the row's other members, or is too large to be recorded.</summary>
    const string Computed = "computed";

    const int MaxLength = 200;

    /// <summary>The number in the other members of each sample row. With 0, they are all empty.</summary>
    static readonly int[] Samples = [0, 1, 100];

    /// <summary>Whether a description is the JSON of the value that all rows get.</summary>
    public static bool IsConstant(string description) => description != Varies && !IsComputed(description);

    /// <summary>Call it only for a member that the data can lack.</summary>
    public string Describe(TypeContract contract, int index)
    {
        var member = contract.Members[index];
        bool[] given = [.. contract.Members.Select(other => other != member)];
        var constructor = contract.ConstructorFor(given);
        var source = constructor is null ? ValueSource.Constant : new ConstructorCode(member).SourceIn(constructor);
        if (source == ValueSource.Varying) return Varies;

        var results = Results();
        if (!results.SequenceEqual(Results())) return Varies;
        // With a parameter of its own, the others are likely only nearby, as in (Id, Rate) = (id, rate).
        var isComputed = results.DistinctBy(one => one.Text).Count() > 1 || (source == ValueSource.Computed
            && !constructor!.GetParameters().Any(one => ContractConstructor.Fits(one, member.Name)));
        if (!isComputed && (results.FirstOrDefault().Text ?? TextOf(member, () => contract.ValueWithout(index)))
            is { Length: <= MaxLength } text) return text;
        var shown = results.Where(one => one.Text!.Length <= MaxLength).Select(one => $"\"{one.Sample}\":{one.Text}");
        return $"{Computed} {{{string.Join(',', shown)}}}";

        // A constructor may reject some of the samples, or all.
        List<(int Sample, string? Text)> Results() =>
            [.. Samples.Select(sample => (sample, Text: TextFor(sample))).Where(one => one.Text is not null)];

        string? TextFor(int sample) => TextOf(member, () => member.Field.GetValue(contract.Make(
            [.. contract.Members.Select(other => sample == 0 ? null : SampleValues.Of(other.Type, sample))], given)));
    }

    /// <summary>Whether two descriptions give one value, as 19 and 19.0 do, or the two names of an enum's member.
    /// </summary>
    public bool AreSame(string before, string now, Type type)
    {
        try
        {
            if (before == now) return true;
            if (IsConstant(before) && IsConstant(now))
                return Normalized(before, type).Span.SequenceEqual(Normalized(now, type).Span);
            if (!IsComputed(before) || !IsComputed(now)) return false;

            // Only one of the builds may have a guard that rejects a sample.
            var earlier = ResultsIn(before);
            return ResultsIn(now)
                .All(one => !earlier.TryGetValue(one.Key, out var text) || AreSame(text, one.Value, type));
        }
        catch (Exception unfit)
            when (unfit is PayloadUnreadableException or PayloadUnwritableException or JsonException)
        {
            return false;
        }
    }

    static bool IsComputed(string description) => description.StartsWith(Computed, StringComparison.Ordinal);

    static Dictionary<string, string> ResultsIn(string computed)
    {
        using var json = JsonDocument.Parse(computed[Computed.Length..]);
        return json.RootElement.EnumerateObject().ToDictionary(one => one.Name, one => one.Value.GetRawText());
    }

    // In a tuple, a value is written as it is in a member: it may be null, and a subtype has its name.
    static Type TupleOf(Type type) => typeof(ValueTuple<>).MakeGenericType(type);

    ReadOnlyMemory<byte> Normalized(string json, Type type) => codec.Normalized(codec.InspectStored(
        new Payload(JsonPayloadSerializer.Id, TypeNames.Of(TupleOf(type)), Encoding.UTF8.GetBytes($"[{json}]"))).Value);

    [SuppressMessage("Design", "CA1031", Justification = "Constructors and converters may throw anything.")]
    string? TextOf(ContractMember member, Func<object?> value)
    {
        // A constructor may format a number, and the description must not depend on the machine that makes it.
        var culture = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        try
        {
            var tuple = Activator.CreateInstance(TupleOf(member.Type), [value()])!;
            var json = codec.EncodeStored(tuple, Formats.Integrity, borrows: true).Bytes;
            return Encoding.UTF8.GetString(json.Span[1..^1]);
        }
        catch (Exception)
        {
            return null;
        }
        finally
        {
            CultureInfo.CurrentCulture = culture;
        }
    }
}
