namespace AkkaRaft;

/// <summary>A result, and where it comes from.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="Value">The state machine's result or answer.</param>
/// <param name="Index">A command's log index, or the index that a query's answer reflects.</param>
/// <param name="Answerer">The node that answered.</param>
public sealed record RaftResult<T>(T Value, LogIndex Index, NodeId Answerer);
