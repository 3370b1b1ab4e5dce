using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The tags of a <see cref="Proto.Transaction"/>. It is written and read without the generated code, which would copy
/// each key, value and name once more on every replica.
/// </summary>
internal static class TransactionTags
{
    public const uint Cause = (Proto.Transaction.CauseFieldNumber << 3) | Delimited;
    public const uint Target = (Proto.Transaction.TargetsFieldNumber << 3) | Delimited;
    public const uint Write = (Proto.Transaction.WritesFieldNumber << 3) | Delimited;
    public const uint Result = (Proto.Transaction.ResultFieldNumber << 3) | Delimited;
    public const uint Failure = (Proto.Transaction.FailureFieldNumber << 3) | Delimited;
    public const uint IsSkipped = (Proto.Transaction.IsSkippedFieldNumber << 3) | Varint;
    public const uint Repeats = (Proto.Transaction.RepeatsFieldNumber << 3) | Varint;
    public const uint IsResultDropped = (Proto.Transaction.IsResultDroppedFieldNumber << 3) | Varint;
    public const uint WriteKind = (Proto.Write.KindFieldNumber << 3) | Varint;
    public const uint WriteTarget = (Proto.Write.TargetFieldNumber << 3) | Varint;
    public const uint WriteKey = (Proto.Write.KeyFieldNumber << 3) | Delimited;
    public const uint WriteValue = (Proto.Write.ValueFieldNumber << 3) | Delimited;

    const uint Delimited = (uint)WireFormat.WireType.LengthDelimited;
    const uint Varint = (uint)WireFormat.WireType.Varint;
}
