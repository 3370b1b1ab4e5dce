using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Storage;

/// <summary>The ids and configuration of the persistence plug-ins of simulated nodes.</summary>
internal static class SimulatedStorage
{
    public const string JournalPluginId = "akka.persistence.journal.simulated";
    /// <summary>The real plug-in, on simulated files.</summary>
    public static readonly string LogPluginId = WalStorage.PluginIdOf(SimulatedDataFolder.LogPath);

    public const string SnapshotPluginId = "akka.persistence.snapshot-store.simulated";

    /// <summary>The plug-ins' HOCON, with the timeouts and replay filter of a journal in a database.</summary>
    public static readonly string Hocon = $$"""
        {{LogPluginId}} {
          class = "AkkaRaft.Journals.SegmentJournal, AkkaRaft"
          folder = "{{SimulatedDataFolder.LogPath}}"
          plugin-dispatcher = "akka.actor.default-dispatcher"
          recovery-event-timeout = 30s
          replay-filter.mode = fail
        }
        akka.persistence {
          journal {
            plugin = "akka.persistence.journal.simulated"
            auto-start-journals = []
            simulated {
              class = "AkkaRaft.TestKit.Storage.SimulatedJournal, AkkaRaft.TestKit"
              plugin-dispatcher = "akka.actor.default-dispatcher"
              replay-dispatcher = "akka.actor.default-dispatcher"
              recovery-event-timeout = 30s
              replay-filter {
                mode = fail
                window-size = 16
                max-old-writers = 1000
              }
              circuit-breaker.call-timeout = 10s
            }
          }
          snapshot-store {
            plugin = "akka.persistence.snapshot-store.simulated"
            auto-start-snapshot-stores = []
            simulated {
              class = "AkkaRaft.TestKit.Storage.SimulatedSnapshotStore, AkkaRaft.TestKit"
              plugin-dispatcher = "akka.actor.default-dispatcher"
              circuit-breaker.call-timeout = 20s
            }
          }
        }
        """;
}
