using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Tests;

public sealed class SystemBindingsTests : IDisposable
{
    readonly ExtendedActorSystem _system = (ExtendedActorSystem)ActorSystem.Create("bindings",
        $"{SecretSerializer.Known}\nakka.persistence.journal.raft.serializer = json");

    public void Dispose() => _system.Dispose();

    [Fact]
    public void A_binding_added_at_run_time_overrides_the_setting()
    {
        _system.Serialization.AddSerializationMap(typeof(Secret), new SecretSerializer(_system));

        $"{PluginSerializer.OfJournal(_system).RoundTrip(new Secret("word"))}".ShouldBe("word");
    }

    [Fact]
    public void A_write_does_not_override_the_setting_of_another_plugin()
    {
        PluginSerializer.OfJournal(_system).Write(new Secret("word"));

        _system.Serialization.FindSerializerForType(typeof(Secret), "secret").ShouldBeOfType<SecretSerializer>();
    }
}
