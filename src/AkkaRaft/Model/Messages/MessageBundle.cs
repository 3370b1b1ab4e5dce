using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Messages of any groups from one process to another, in order. Since format 5.</summary>
internal sealed record MessageBundle(IReadOnlyList<BundledMessage> Messages) : IRaftWireMessage;

/// <param name="To">The receiver's path, without an address.</param>
/// <param name="From">The sender's path, with its address.</param>
/// <param name="Message">Never a bundle.</param>
internal readonly record struct BundledMessage(string To, string From, IRaftWireMessage Message);
