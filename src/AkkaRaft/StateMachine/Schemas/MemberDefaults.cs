using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.StateMachine;

/// <summary>Describes and compares the values that members get in rows which lack them.</summary>
/// <remarks>A description is the value's stored JSON, or a word. It is the same at each start of a build.</remarks>
internal sealed class MemberDefaults(IPayloadCodec codec)
{
    /// <summary>The value follows from the row's other members, or is too large to be recorded.</summary>
    public const string Computed = "computed";

    /// <summary>The value may differ at each read.</summary>
    public const string Varies = "varies";

    const int MaxLength = 200;

    /// <summary>Call it only for a member that the data can lack.</summary>
    public string Describe(TypeContract contract, int index)
    {
        var member = contract.Members[index];
        bool[] given = [.. contract.Members.Select(other => other != member)];
        if (contract.ConstructorFor(given) is { } constructor)
        {
            var source = new ConstructorCode(member).SourceIn(constructor);
            if (source == ValueSource.Varying) return Varies;
            // With a parameter of its own, the others are likely only nearby, as in (Id, Rate) = (id, rate).
            if (source == ValueSource.Computed
                && !constructor.GetParameters().Any(one => ContractConstructor.Fits(one, member.Name))) return Computed;
        }

        // A constructor may reject null, or the sample values, or both.
        var (plain, sampled) = (TextAfter(_ => null), TextAfter(SampleValues.Of));
        if (plain != TextAfter(_ => null) || sampled != TextAfter(SampleValues.Of)) return Varies;
        if (plain is not null && sampled is not null && plain != sampled) return Computed;
        return (plain ?? sampled ?? TextOf(member, () => contract.ValueWithout(index))) is { Length: <= MaxLength } text
            ? text
            : Computed;

        string? TextAfter(Func<Type, object?> valueOf) => TextOf(member, () =>
            member.Field.GetValue(contract.Make([.. contract.Members.Select(other => valueOf(other.Type))], given)));
    }

    /// <summary>Whether two descriptions give one value, as 19 and 19.0 do, or the two names of an enum's member.
    /// </summary>
    public bool AreSame(string before, string now, Type type)
    {
        try
        {
            return before == now || Normalized(before, type).Span.SequenceEqual(Normalized(now, type).Span);
        }
        catch (Exception unfit) when (unfit is PayloadUnreadableException or PayloadUnwritableException)
        {
            return false;
        }
    }

    // In a tuple, a value is written as it is in a member: it may be null, and a subtype has its name.
    static Type TupleOf(Type type) => typeof(ValueTuple<>).MakeGenericType(type);

    ReadOnlyMemory<byte> Normalized(string json, Type type) => codec.Normalized(codec.InspectStored(
        new Payload(JsonPayloadSerializer.Id, TypeNames.Of(TupleOf(type)), Encoding.UTF8.GetBytes($"[{json}]"))).Value);

    [SuppressMessage("Design", "CA1031", Justification = "Constructors and converters may throw anything.")]
    string? TextOf(ContractMember member, Func<object?> value)
    {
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
    }
}
