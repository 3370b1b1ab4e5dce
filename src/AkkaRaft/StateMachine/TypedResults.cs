namespace AkkaRaft.StateMachine;

/// <summary>
/// The result types that <see cref="IRaftCommand{TResult}"/> and <see cref="IRaftQuery{TResult}"/> name.
/// </summary>
internal static class TypedResults
{
    /// <summary>Null if the message names none.</summary>
    /// <exception cref="ArgumentException">It names several, or is of the other kind.</exception>
    public static Type? Of(Type message, bool isCommand)
    {
        Type[] marks = [.. message.GetInterfaces().Where(mark => mark.IsGenericType
            && mark.GetGenericTypeDefinition() is var kind
            && (kind == typeof(IRaftCommand<>) || kind == typeof(IRaftQuery<>)))];
        if (marks.Length == 0) return null;
        var wanted = isCommand ? typeof(IRaftCommand<>) : typeof(IRaftQuery<>);
        return marks.Where(mark => mark.GetGenericTypeDefinition() == wanted).ToList() is [var only]
            ? only.GetGenericArguments()[0]
            : throw new ArgumentException($"{message} is registered as a {(isCommand ? "command" : "query")}, so it "
                + $"must implement exactly one {(isCommand ? "IRaftCommand" : "IRaftQuery")}<TResult>. Change the "
                + "registration or the interface.");
    }

    public static bool MayBeNull(Type type) => !type.IsValueType || Nullable.GetUnderlyingType(type) is not null;

    public static bool IsNumber(Type type) => (Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: false } plain
        && Type.GetTypeCode(plain) is >= TypeCode.SByte and <= TypeCode.Decimal;

    /// <summary>
    /// A boxed int is no long, though C# converts one to the other. Null if that would lose something.
    /// </summary>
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

    /// <summary>Says what a handler did wrong that returned this; null if it is no task.</summary>
    public static string? WhyAsync(object? result) => result is Task or ValueTask
        || (result?.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(ValueTask<>))
        ? "the handler returned a Task, so it is asynchronous. Nothing awaits it, and what it does after its first "
        + "await is outside the order of the log. Make the handler synchronous, and do I/O before or after the call"
        : null;
}
