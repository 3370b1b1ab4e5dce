namespace AkkaRaft.StateMachine;

/// <summary>Checks handlers' results against the type that their command or query declares.</summary>
internal static class TypedResults
{
    /// <summary>The result type that a message type declares; null if it declares none.</summary>
    /// <exception cref="ArgumentException">It declares several, or only one of the other kind.</exception>
    public static Type? Of(Type message, bool isCommand)
    {
        Type[] interfaces = [.. message.GetInterfaces().Where(type => type.IsGenericType
            && type.GetGenericTypeDefinition() is var kind
            && (kind == typeof(IRaftCommand<>) || kind == typeof(IRaftQuery<>)))];
        if (interfaces.Length == 0) return null;
        var wanted = isCommand ? typeof(IRaftCommand<>) : typeof(IRaftQuery<>);
        return interfaces.Where(type => type.GetGenericTypeDefinition() == wanted).ToList() is [var only]
            ? only.GetGenericArguments()[0]
            : throw new ArgumentException($"{message} is registered as a {(isCommand ? "command" : "query")}, so it "
                + $"must implement exactly one {(isCommand ? "IRaftCommand" : "IRaftQuery")}<TResult>. Change the "
                + "registration or the interface.");
    }

    public static bool IsNumber(Type type) => (Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: false } plain
        && Type.GetTypeCode(plain) is >= TypeCode.SByte and <= TypeCode.Decimal;

    /// <summary>Converts a boxed number to another numeric type; null if that would lose information.</summary>
    public static object? Widened(object? value, Type type)
    {
        if (value is null || !IsNumber(value.GetType()) || !IsNumber(type)) return null;
        try
        {
            var culture = CultureInfo.InvariantCulture;
            var widened = Convert.ChangeType(value, Nullable.GetUnderlyingType(type) ?? type, culture);
            return value.Equals(Convert.ChangeType(widened, value.GetType(), culture)) ? widened : null;
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    /// <summary>The error for a handler that returned a task; null for any other result.</summary>
    public static string? WhyAsync(object? result) => result is Task or ValueTask
        || (result?.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(ValueTask<>))
        ? "the handler returned a Task, so it is asynchronous. Nothing awaits it, and what it does after its first "
        + "await is outside the order of the log. Make the handler synchronous, and do I/O before or after the call"
        : null;
}
