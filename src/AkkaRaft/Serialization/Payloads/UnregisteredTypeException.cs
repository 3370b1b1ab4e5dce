namespace AkkaRaft.Serialization;

/// <summary>An object contains a value whose type is not registered.</summary>
internal sealed class UnregisteredTypeException(Type type) : MemberPathException
{
    public Type Type => type;

    /// <summary>The remedy for a member such as a list of domain events; null if the value is in no member.</summary>
    public string? HowToOmit => Path is [var (_, holder), ..] ? MemberAdvice.HowToOmit(holder) : null;

    public override string Message => HowToOmit is { } advice
        ? $"the type \"{TypeNames.Of(type)}\" is not registered. {advice}. Otherwise: "
            + PayloadTypes.HowToRegister("it")
        : PayloadTypes.NotRegistered(TypeNames.Of(type)).Message;
}
