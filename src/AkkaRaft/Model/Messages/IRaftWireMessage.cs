using Akka.Event;

namespace AkkaRaft.Protocol;

/// <summary>
/// A message that RaftWireSerializer writes. Its sender retries it, or reports the timeout itself. Dead letters would
/// report a peer that is down several times a second, so Akka publishes them as <see cref="SuppressedDeadLetter"/>.
/// </summary>
internal interface IRaftWireMessage : IDeadLetterSuppression;
