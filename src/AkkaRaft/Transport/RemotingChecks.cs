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
    const string ArteryKey = "akka.remote.artery.enabled";
    const string TransportsKey = "akka.remote.enabled-transports";

    /// <summary>The allowance for paths, manifests and headers in each frame.</summary>
    public const int FrameOverhead = 8 * 1024;

    static readonly TimeSpan LongestGate = TimeSpan.FromSeconds(1);
    static readonly TimeSpan LongestQuarantine = TimeSpan.FromMinutes(1);

    /// <summary>Checks the system's remoting against a node's settings, and returns the warnings.</summary>
    /// <exception cref="RaftSettingsException">Lists all errors, each with key and value.</exception>
    public static IReadOnlyList<string> Check(ExtendedActorSystem system, RaftSettings settings)
    {
        var hasPeers = settings.Members.Count > 1 || settings.Join || settings.AutoJoin;
        if (TlsTransport.FilesOf(system)?.RequireForNode(hasPeers) is { } problem)
            throw new RaftSettingsException(
                $"{settings.Refusal} its peers would reject its certificate. Nothing was started.", [problem]);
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

        List<string> errors =
        [
            .. FrameErrors(
                config,
                (settings.PathOf(SettingKeys.MaxCommandSize), settings.MaxCommandSize),
                (settings.PathOf(SettingKeys.AppendMaxBytes), settings.AppendMaxBytes),
                (settings.PathOf(SettingKeys.SnapshotChunkBytes), settings.SnapshotChunkBytes)),
            .. TlsErrors(config),
        ];
        if (errors.Count > 0)
            throw new RaftSettingsException($"{settings.Refusal} the remoting of its ActorSystem does not fit its "
                + "settings. Nothing was started.", errors);

        return Warnings(config, name?.Warning);
    }

    public static IEnumerable<string> FrameErrors(Config config, params IReadOnlyList<(string Key, int Bytes)> limits)
    {
        // Transports other than DotNetty have different keys.
        if (!config.HasPath(FrameSizeKey)) yield break;
        var frame = SettingSpelling.Size(config, FrameSizeKey);
        foreach (var (key, bytes) in limits)
        {
            if ((long)bytes + FrameOverhead > frame)
            {
                yield return $"{key} = {SettingText.OfBytes(bytes)}: with {SettingText.OfBytes(FrameOverhead)} around "
                    + $"it, it does not fit into {FrameSizeKey} = {SettingText.OfBytes(frame)}, and Akka.Remote "
                    + "silently drops what does not fit. Lower the one or raise the other, on all nodes alike.";
            }
        }
    }

    /// <summary>The errors if TLS or roles are configured, but would not protect every connection.</summary>
    public static IEnumerable<string> TlsErrors(Config config)
    {
        if (!OpenPortWarning.IsMutual(config)) return TlsSettings.ErrorsWithoutTls(config);
        if (config.GetBoolean(ArteryKey, false))
        {
            return [$"{ArteryKey} = on: AkkaRaft's TLS and roles do not apply to Artery, so any host that reaches its "
                + "port could read and change the data. Set it to off."];
        }

        return config.GetStringList(TransportsKey, []).Where(transport => !OpenPortWarning.IsMutual(config, transport))
            .Select(transport => $"{TransportsKey} has {transport}: AkkaRaft's TLS and roles do not apply to that "
                + "transport, so any host that reaches its port could read and change the data. Remove it.");
    }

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
        if (OpenPortWarning.Warning(config, ofLoopbackName is not null) is { } open) warnings.Add(open);
        if (UnusedTlsWarning.Warning(config) is { } unused) warnings.Add(unused);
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
