namespace AkkaRaft.Persistence.Tests;

/// <summary>Without a host.</summary>
public sealed class SetupTests
{
    [Fact]
    public async Task The_manuals_configuration_starts_a_node_that_keeps_events_across_a_restart()
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-persistence-");
        var file = Path.Combine(folder.FullName, "bank.conf");
        await File.WriteAllTextAsync(file, new ManualPage("docs/persistence.md")["bank.conf"]
            .Replace("4051", $"{FreePort.Next()}").Replace(", \"2=127.0.0.1:4052\", \"3=127.0.0.1:4053\"", "")
            .Replace("data/1", $"\"{folder.FullName.Replace('\\', '/')}/data\"") + Group.Patient);

        foreach (var number in (long[])[1, 2])
        {
            var system = ManualExamples.WithoutHost(file);
            var settings = Group.NodeOf(system).Settings;
            (settings.MaxPayloadSize, settings.SnapshotBytes).ShouldBe((16 << 20, 16 << 20));
            (settings.TableStore, settings.FeedMaxBytes).ShouldBe((RaftTableStore.Disk, 512 << 10));
            (await new Entity(system, "a").TryWrite("event")).ShouldBe(number);
            await system.Terminate();
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("akka.raft.journal.plugin-id = akka.persistence.journal.raft", "cannot keep its own log")]
    [InlineData("akka.raft.snapshot.plugin-id = akka.persistence.snapshot-store.raft", "cannot keep its own log")]
    [InlineData("akka.persistence.journal.raft.circuit-breaker.call-timeout = 10s", "Set it above 60 s")]
    [InlineData("akka.persistence.raft.request-timeout = 30s", "Set it above 90 s")]
    [InlineData("akka.persistence.raft.request-timeout = 0s", "must be above zero")]
    [InlineData("akka.persistence.raft.mode = server", "use node or client")]
    [InlineData("akka.persistence.journal.raft.serializer = jsno", "no serializer has that name")]
    [InlineData("akka.persistence.raft.groups.a.slices = 0-511", "slice 512 has no group")]
    [InlineData("akka.persistence.raft.groups.a.slices = 1-1023", "slice 0 has no group")]
    [InlineData("akka.persistence.raft.groups { a.slices = 0-1023, b.slices = 7-7 }", "slice 7 has two groups")]
    [InlineData("akka.persistence.raft.groups.a.slices = 0-1024", "Give it one range")]
    [InlineData("akka.persistence.raft.groups.a.slice = 0-1023", "Give it one range")]
    [InlineData("akka.persistence.raft.groups.a { slices = 0-1023, mode = x }", "groups.a.mode = x")]
    public async Task Settings_that_cannot_work_are_refused(string hocon, string advice)
    {
        await using var group = new Group();
        var system = group.Idle(1, hocon);

        Should.Throw<ConfigurationException>(() => RaftPersistence.Get(system)).Message.ShouldContain(advice);
    }
}
