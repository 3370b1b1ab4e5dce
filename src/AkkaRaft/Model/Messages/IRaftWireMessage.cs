using Akka.Event;

namespace AkkaRaft.Protocol;

/// <summary>
/// What RaftWireSerializer writes. Its sender repeats it, or reports the silence itself. Dead letters would report a
/// peer that is down several times a second, so Akka publishes them as <see cref="SuppressedDeadLetter"/>.
/// </summary>
internal interface IRaftWireMessage : IDeadLetterSuppression;
