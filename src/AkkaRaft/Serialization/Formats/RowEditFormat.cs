using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Carries an operator's edit of a row, or another command of the tool, in a payload.</summary>
/// <remarks>No codec reads such a payload, so a node refuses it outside an <see cref="EditBatch"/>.</remarks>
internal static class RowEditFormat
{
    /// <summary>The manifest of the payload, and of the transaction that it becomes.</summary>
    public const string Name = "~edit";

    /// <summary>The status of the refusal if the row has changed since its preview.</summary>
    public const int RowHasChanged = 412;

    /// <summary>The size limit of an operator's request, unless <c>max-payload-size</c> is higher.</summary>
    public const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>The serializer id of such a payload. Those of real serializers are not negative.</summary>
    const int Id = -7472;

    /// <summary>That of an <c>OperatorCommand</c>, which release 0.6 must not take for a <c>RowEdit</c>.</summary>
    const int CommandId = -7473;

    public static bool Is(Payload payload) => payload.SerializerId is Id or CommandId;

    public static Payload Write(Proto.RowEdit edit) => new(Id, Name, edit.ToByteArray());

    public static Payload Write(Proto.OperatorCommand command) => new(CommandId, Name, command.ToByteArray());

    /// <returns>Null for any other payload, for a corrupt one, and for a kind of a later release.</returns>
    public static IMessage? TryRead(Payload payload)
    {
        try
        {
            if (!Is(payload) || !payload.IsIntact) return null;
            if (payload.SerializerId == Id) return Parser<Proto.RowEdit>.Read(payload.Bytes.Span);
            return Parser<Proto.OperatorCommand>.Read(payload.Bytes.Span) is { KindCase: not 0 } known ? known : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
