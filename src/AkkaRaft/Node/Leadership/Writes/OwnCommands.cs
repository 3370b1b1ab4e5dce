using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>
/// Serializes the commands that the application gives a leader itself: the results of deliveries, and those of events.
/// It runs on the caller's thread, because converters and lazy sequences may block.
/// </summary>
internal sealed class OwnCommands(IPayloadCodec codec, MachineTypes types)
{
    public bool IsCommand(object value) => types.IsCommand(value.GetType()) && !types.IsRetired(value.GetType());

    /// <exception cref="InvalidOperationException">It is no command, or is too large.</exception>
    public Payload Encode(object command, int maxBytes)
    {
        if (!IsCommand(command))
            throw new InvalidOperationException($"A {command.GetType()} is not a command of the state machine. Return "
                + "a command, or null.");

        using var limit = PayloadLimit.ForMessage(maxBytes);
        using var rules = ValueRules.OfThisProcess.Use();
        var written = codec.Encode(command, Formats.Newest);
        return written.Bytes.Length <= maxBytes ? written : throw new InvalidOperationException(
            $"The {command.GetType()} has {written.Bytes.Length} bytes, and the limit for a command is {maxBytes}. "
            + "Make it smaller, or raise max-command-size.");
    }
}
