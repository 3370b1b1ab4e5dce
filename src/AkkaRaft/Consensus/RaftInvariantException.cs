using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Runtime.Serialization;

namespace AkkaRaft;

/// <summary>
/// A Raft safety invariant is violated, by a bug here or by a peer. The node stops rather than continue with data that
/// it cannot trust; what it acknowledged is in its journals and at its peers.
/// </summary>
[Serializable]
internal sealed class RaftInvariantException : Exception, ISerializable
{
    const string TraceField = "StackTraceString";

    /// <summary>Makes the exception.</summary>
    /// <param name="message">Which rule was broken, and by what.</param>
    public RaftInvariantException(string message) : base(message)
    {
    }

    // The consensus core uses nothing of Akka, so this is no IPortableError. It has only a message and a stack trace.
    RaftInvariantException(SerializationInfo info, StreamingContext context) : base(info.GetString(nameof(Message)))
    {
        if (info.GetString(TraceField) is { } trace) ExceptionDispatchInfo.SetRemoteStackTrace(this, trace);
    }

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context)
    {
        info.AddValue(nameof(Message), Message);
        info.AddValue(TraceField, StackTrace);
    }
}

/// <summary>Assertions that stay on in production.</summary>
internal static class Invariant
{
    public static void Holds([DoesNotReturnIf(false)] bool condition,
        [CallerArgumentExpression(nameof(condition))] string? what = null)
    {
        if (!condition) Broken(what!);
    }

    [DoesNotReturn]
    public static void Broken(string what) =>
        throw new RaftInvariantException($"A rule of Raft is broken: {what}. The node stops; its journals are kept.");
}
