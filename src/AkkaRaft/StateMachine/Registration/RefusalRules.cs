using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Serialization;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>The exceptions that a machine has declared with <c>Refuse</c>, and the refusals that they become.</summary>
internal sealed class RefusalRules
{
    /// <summary>A refusal is never sent in pieces, so it must fit into Akka.Remote's smallest frame.</summary>
    const int MaxDetailBytes = 16 * 1024;

    readonly Dictionary<Type, Rule> _rules = [];

    public List<Type> DetailTypes { get; } = [];

    public void Add(Type exception, int status, Type? detailType = null, Func<Exception, object?>? detail = null)
    {
        if (exception == typeof(RequestRefusedException))
            throw new ArgumentException("A RequestRefusedException is a refusal already. Set its Status where you "
                + "throw it, or declare an exception type of your own with Refuse.");
        if (!_rules.TryAdd(exception, new Rule(RequestRefusedException.CheckStatus(status), detail)))
            throw new ArgumentException($"Refuse is called twice for {exception}. Keep one of the two calls.");
        if (detailType is not null) DetailTypes.Add(detailType);
    }

    /// <summary>Turns what a handler or its lazy result has thrown into a refusal that is ready to be sent.</summary>
    /// <param name="thrown">The exception.</param>
    /// <param name="codec">Serializes the detail.</param>
    /// <param name="format">The group's format.</param>
    /// <returns>Null if the exception is no refusal, and another error if its detail cannot be created.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "A faulty mapper fails only its request.")]
    public Exception? Translate(Exception thrown, IPayloadCodec codec, int format)
    {
        thrown = Unwrap(thrown);
        if (RuleFor(thrown) is not { } rule) return null;
        var message = UserErrors.MessageOf(thrown);
        RefusalData? data;
        try
        {
            var detail = rule.Detail?.Invoke(thrown);
            data = RefusalData.Of(rule.Status, detail is null ? null : Encode(detail, codec, format));
            // The size often depends on the input, as with one error for each item. That is no bug of the service.
            if (detail is not null && data?.Detail is null)
                message = $"(The details exceed {MaxDetailBytes / 1024} KiB, and are omitted.) {message}";
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return new InvalidOperationException($"The detail for a refusal of {thrown.GetType()} cannot be created. "
                + $"Correct the function that is passed to Refuse. {cause.GetType().Name}: "
                + QuotedError.WithoutOutcome(UserErrors.MessageOf(cause)), cause);
        }

        return new RequestRefusedException(message, thrown) { Encoded = data };
    }

    Rule? RuleFor(Exception thrown)
    {
        if (thrown is RequestRefusedException refusal) return new Rule(refusal.Status, _ => refusal.Detail);
        for (var type = thrown.GetType(); type is not null; type = type.BaseType)
        {
            if (_rules.TryGetValue(type, out var rule)) return IsFaultOfService(thrown) ? null : rule;
        }

        return null;
    }

    // A broad rule, such as one for Exception, must not blame these on the caller and keep them out of the log.
    static bool IsFaultOfService(Exception thrown) => ProcessFaults.Includes(thrown) || UserErrors.ChainOf(thrown)
        .Any(cause => cause is IncompatibleStateException or PayloadUnreadableException or PayloadUnwritableException
            or ServiceResolutionException or Storage.TablesUnreadableException || Misuse.Is(cause));

    // Reflection and Task.Result wrap the application's exception, and so does the serializer for a lazy sequence.
    static Exception Unwrap(Exception thrown)
    {
        while (thrown.InnerException is { } inner && thrown is TargetInvocationException
            or AggregateException { InnerExceptions.Count: 1 }
            or PayloadUnwritableException { InnerException: not SerializationException }) thrown = inner;
        return thrown;
    }

    /// <returns>Null if the detail is too large.</returns>
    static Payload? Encode(object detail, IPayloadCodec codec, int format)
    {
        try
        {
            using var limit = PayloadLimit.ForMessage(MaxDetailBytes);
            return codec.Encode(detail, format) is { Size: <= MaxDetailBytes } encoded ? encoded : null;
        }
        catch (PayloadUnwritableException cause) when (PayloadLimit.HasCaused(cause))
        {
            return null;
        }
    }

    sealed record Rule(int Status, Func<Exception, object?>? Detail);
}
