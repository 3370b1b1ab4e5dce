using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Messages of any groups from one process to another, in order. Since wire format version 5.</summary>
internal sealed record MessageBundle(IReadOnlyList<BundledMessage> Messages) : IRaftWireMessage;

/// <summary>One message of a <see cref="MessageBundle"/>.</summary>
/// <param name="To">The receiver's path, without an address.</param>
/// <param name="From">The sender's path, with its address.</param>
/// <param name="Message">The message, which is never itself a bundle.</param>
internal readonly record struct BundledMessage(string To, string From, IRaftWireMessage Message);
