using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>
/// Rejects remoting settings that would fail silently, such as a frame size at which Akka.Remote drops a node's
/// messages, and warns of risky ones.
/// </summary>
internal static class RemotingChecks
{
    public const string FrameSizeKey = "akka.remote.dot-netty.tcp.maximum-frame-size";
    public const string GateKey = "akka.remote.retry-gate-closed-for";
    public const string QuarantineKey = "akka.remote.prune-quarantine-marker-after";
    public const string ReuseKey = "akka.remote.dot-netty.tcp.tcp-reuse-addr";
    const string ProviderKey = "akka.actor.provider";
    const string SslKey = $"{SocketSettings.Section}.{SocketSettings.SslKey}";

    static readonly TimeSpan LongestGate = TimeSpan.FromSeconds(1);
    static readonly TimeSpan LongestQuarantine = TimeSpan.FromMinutes(1);

    /// <summary>Checks the system's remoting against a node's settings, and returns the warnings.</summary>
    /// <exception cref="RaftSettingsException">Lists all errors, each with key and value.</exception>
    public static IReadOnlyList<string> Check(ExtendedActorSystem system, RaftSettings settings)
    {
        var hasPeers = settings.Members.Count > 1 || settings.Join || settings.AutoJoin;
        if (TlsTransport.CredentialsOf(system)?.RequireForNode(hasPeers) is { } problem)
            throw new RaftSettingsException(
                $"{settings.Refusal} its peers would reject its certificate. Nothing was started.", [problem]);
        if (ClientAddress.Is(system.Provider.DefaultAddress.Host))
            throw new RaftSettingsException($"{settings.Refusal} its ActorSystem has no address. Nothing was started.",
                [$"{SocketSettings.Section}.hostname is not set. Set it and port to this node's address."]);
        if (AccessErrors(system).ToList() is [_, ..] open)
            throw new RaftSettingsException(
                $"{settings.Refusal} the port of its ActorSystem is not protected. Nothing was started.", open);
        return Check(
            system.Settings.Config, system.Provider is IRemoteActorRefProvider, settings, LoopbackName.Of(system));
    }

    public static IReadOnlyList<string> Check(
        Config config, bool isRemote, RaftSettings settings, LoopbackName? name = null)
    {
        if (!isRemote)
        {
            throw new RaftSettingsException(
                $"{settings.Refusal} its ActorSystem cannot be reached by other processes. Nothing was started.",
                [
                    $"{ProviderKey} = {SettingText.Of(config.GetString(ProviderKey, ""))}: it must be remote or "
                    + "cluster; clients and peers reach a node by Akka.Remote.",
                ]);
        }

        if (FrameError(config, settings) is { } error)
            throw new RaftSettingsException($"{settings.Refusal} the remoting of its ActorSystem does not fit its "
                + "settings. Nothing was started.", [error]);

        return Warnings(config, name?.Warning);
    }

    /// <summary>A copy of the settings whose messages fit into the frames of this configuration.</summary>
    public static RaftSettings FitToFrame(Config config, RaftSettings settings) =>
        FrameOf(config) is { } frame ? settings.WithInternal(old => old with { FrameBytes = frame }) : settings;

    /// <summary>The error if the largest command does not fit into a frame, or null.</summary>
    public static string? FrameError(Config config, RaftSettings settings)
    {
        const long Overhead = RaftSettings.EntryOverhead + RaftSettings.FrameOverhead;
        if (FrameOf(config) is not { } frame || settings.MaxCommandSize + Overhead <= frame) return null;
        return $"{settings.PathOf(SettingKeys.MaxCommandSize)} = {SettingText.OfBytes(settings.MaxCommandSize)}: with "
            + $"{SettingText.OfBytes(Overhead)} around it, it does not fit into {FrameSizeKey} = "
            + $"{SettingText.OfBytes(frame)}, and Akka.Remote silently drops what does not fit. Lower the one or raise "
            + "the other, on all nodes and clients alike.";
    }

    /// <summary>The errors of a system with remoting of its own, whose ports the adapter does not protect.</summary>
    public static IEnumerable<string> AccessErrors(ExtendedActorSystem system) =>
        system.Provider is not IRemoteActorRefProvider || RaftSetup.Of(system).IsSimulated
        || RaftSecretSetup.Of(system) == RaftSecretSetup.Ignored
            ? []
            : OpenPorts.Errors(system.Settings.Config, SecretSetting.Of(system), system.Provider.DefaultAddress.Host);

    // Transports other than DotNetty have different keys.
    static long? FrameOf(Config config) =>
        config.HasPath(FrameSizeKey) ? SettingSpelling.Size(config, FrameSizeKey) : null;

    static List<string> Warnings(Config config, string? ofLoopbackName)
    {
        var warnings = new List<string>();
        var gate = config.GetTimeSpan(GateKey, TimeSpan.Zero);
        if (gate > LongestGate)
        {
            warnings.Add(
                $"{GateKey} = {SettingText.Of(gate)}: after a connection breaks, nothing is sent to that peer for this "
                + "time, and a restarted node stays unreachable as long. Set it to 200ms.");
        }

        // On Unix, .NET also sets SO_REUSEPORT.
        var reuse = config.GetString(ReuseKey, "off");
        if (!OperatingSystem.IsWindows() && reuse is not ("off" or "false" or "no"))
        {
            warnings.Add(
                $"{ReuseKey} = {reuse}: a second process can listen at this node's port and take some of its "
                + "connections, and neither notices. Set it to off: a killed node can still be restarted at once.");
        }

        if (ofLoopbackName is not null) warnings.Add(ofLoopbackName);
        if (SettingSpelling.IsOn(config, SslKey))
        {
            warnings.Add(
                $"{SslKey} = on: Akka.Remote ends the whole ActorSystem, and this node with it, when a connection that "
                + "it opens fails in the handshake: one peer with an expired certificate, or killed at that moment, "
                + "stops the others. Use a secret instead (docs/security.md).");
        }

        // After a pause, a node may see connections from a peer's old and new process, and quarantine the live one.
        // Akka.Cluster needs the long-lived marker to keep downed nodes out.
        var quarantine = config.GetTimeSpan(QuarantineKey, TimeSpan.Zero);
        if (quarantine > LongestQuarantine
            && !config.GetString(ProviderKey, "").Contains("cluster", StringComparison.OrdinalIgnoreCase))
        {
            warnings.Add(
                $"{QuarantineKey} = {SettingText.Of(quarantine)}: a node that was paused while a peer restarted may "
                + "confuse the peer's old process with its new one, and then receives nothing from it for this time. "
                + "Set it to 5s.");
        }

        return warnings;
    }
}
