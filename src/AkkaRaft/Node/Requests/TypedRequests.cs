using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Node;

/// <summary>Turns a command or query that an operator has typed as JSON into the payload that a client sends.</summary>
internal sealed class TypedRequests(MachineTypes types, IPayloadCodec codec, int maxBytes)
{
    /// <returns>Why that is impossible; null if <paramref name="payload"/> is set.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "Converters and callbacks may throw anything.")]
    public string? Encode(Proto.TypedJson typed, bool isQuery, out Payload payload)
    {
        payload = null!;
        var known = isQuery ? types.Machine.QueryTypes : types.Machine.CommandTypes;
        var (kind, named) = (isQuery ? "query" : "command", ShownTypes.Named(typed.Type, known));
        if (named is not [var type])
        {
            var names = named.Count == 0 ? known.Select(ShownTypes.ShortName) : named.Select(ShownTypes.FullName);
            return QuotedError.Short($"The leader has {(named.Count == 0 ? "no" : "more than one")} {kind} named "
                + $"\"{typed.Type}\". Nothing was changed. Give one of: {string.Join(", ", names.Order())}.");
        }

        try
        {
            using var limit = PayloadLimit.ForMessage(maxBytes);
            var value = codec.ReadShown(Encoding.UTF8.GetBytes(typed.Json), type, EditedMembers.OfNewValue());
            payload = codec.Encode(value ?? throw new FormatException("it is null"), Formats.Newest);
            return payload.Bytes.Length <= maxBytes ? null
                : $"The {kind} has {payload.Bytes.Length} bytes, and the limit is {maxBytes}. Nothing was changed.";
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return QuotedError.Short($"The JSON does not make a {type}: "
                + $"{QuotedError.WithoutOutcome(UserErrors.MessageOf(cause)).TrimEnd('.')}. Nothing was changed.");
        }
    }
}
