using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Transport;

namespace AkkaRaft.Tool;

/// <summary>Builds the base HOCON of the tool's ActorSystems: logging and remoting.</summary>
public static class ProgramHocon
{
    /// <summary>The configuration of a process that runs a node.</summary>
    /// <param name="canonical">The address that it advertises to other nodes, as given in the list of nodes.</param>
    /// <param name="listen">The address where it listens.</param>
    /// <param name="log">The log level.</param>
    public static Config Node(HostPort canonical, HostPort listen, LogLevel log) => Parse(log,
        $$"""
        akka.remote.dot-netty.tcp {
          hostname = "{{listen.Host}}"
          port = {{listen.Port}}
          public-hostname = "{{canonical.Host}}"
          public-port = {{canonical.Port}}
        }
        """);

    /// <summary>The configuration of a client, which listens only on loopback, whatever a file says.</summary>
    /// <param name="log">The log level.</param>
    public static Config Client(LogLevel log) =>
        Parse(log, $"akka.remote.dot-netty.tcp {{\n{ClientAddress.NewHocon()}\n}}");

    /// <summary>The configuration for work on a stopped node's data, without remoting.</summary>
    /// <param name="log">The log level.</param>
    public static Config Offline(LogLevel log) =>
        ConfigurationFactory.ParseString("akka.actor.provider = local").WithFallback(Parse(log, ""));

    static Config Parse(LogLevel log, string remoting) => ConfigurationFactory.ParseString(
        $$"""
        akka {
          loglevel = {{LevelName(log)}}
          stdout-loglevel = OFF
          stdout-logger-class = "AkkaRaft.Tool.NoLogger, AkkaRaft.Tool"
          loggers = ["AkkaRaft.Tool.StderrLogger, AkkaRaft.Tool"]
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          actor.provider = remote
          remote.log-remote-lifecycle-events = off
        }
        """ + Environment.NewLine + remoting).WithFallback(Raft.RemotingConfig());

    static string LevelName(LogLevel log) => log switch
    {
        LogLevel.DebugLevel => "DEBUG",
        LogLevel.InfoLevel => "INFO",
        _ => "WARNING",
    };
}
