using System.Text.RegularExpressions;
using Akka.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Settings;

public sealed partial class ReleasedConfTests
{
    static Config Required => ConfigurationFactory.ParseString("""
        akka.raft { cluster-id = "orders", node-id = "1", data-dir = "data", members = ["1=10.0.0.1:4051"] }
        akka.raft.client { cluster-id = "orders", contact-points = ["1=10.0.0.1:4051"] }
        """);

    static Config Released => Required.WithFallback(Release.Upgraded(Release.Settings));

    /// <summary>The block <c>cluster</c> is from another file, which only AkkaRaft.Cluster reads.</summary>
    [Fact]
    public void One_error_lists_all_keys_to_delete_from_a_copy_of_the_defaults()
    {
        var copied = Required.WithFallback(ConfigurationFactory.ParseString(Release.Settings));

        var errors = Should.Throw<RaftSettingsException>(RaftSettings.Create(copied.GetConfig("akka.raft")).Validate)
            .Errors;

        errors.Select(error => error["akka.raft.".Length..error.IndexOf(' ')])
            .ShouldBe(Release.DeletedKeys.Where(key => !key.StartsWith("cluster.")), ignoreOrder: true);
        errors.ShouldAllBe(error => error.EndsWith("lists all of them. " + NearestKey.Remedy));
    }

    [Fact]
    public void Every_other_key_is_still_known()
    {
        var released = Released;

        RaftSettings.Create(released.GetConfig("akka.raft")).Errors().ShouldBeEmpty();
        RaftClientSettings.Create(released.GetConfig("akka.raft")).Errors().ShouldBeEmpty();
        Should.Throw<RaftSettingsException>(() => TlsSettings.Create(released)).Errors
            .ShouldAllBe(error => error.Contains("there is no such file") || error.Contains("Use audit until"));
    }

    /// <summary>Akka only warns of a missing serializer type, and then writes JSON.</summary>
    [Fact]
    public void Every_type_that_it_names_exists()
    {
        var names = TypeName().Matches(Release.Settings)
            .Select(name => name.Groups[1].Value).Distinct().ToList();

        names.Count.ShouldBe(9);
        names.Where(name => Type.GetType(name) is null).ShouldBeEmpty();
    }

    /// <summary>The ids are in messages and stored data.</summary>
    [Theory]
    [InlineData("AkkaRaft.Serialization.RaftWireSerializer, AkkaRaft", 7460)]
    [InlineData("AkkaRaft.Serialization.RaftJournalSerializer, AkkaRaft", 7461)]
    [InlineData("AkkaRaft.Serialization.HyperionPayloadSerializer, AkkaRaft", 7462)]
    [InlineData("AkkaRaft.Serialization.Json.JsonPayloadSerializer, AkkaRaft", 7463)]
    public async Task Every_serializer_keeps_its_name_and_its_id(string name, int id)
    {
        using var system = ActorSystem.Create("released", Released);

        Activator.CreateInstance(Type.GetType(name, throwOnError: true)!, system)
            .ShouldBeAssignableTo<Serializer>()!.Identifier.ShouldBe(id);
        RaftSettings.ReferenceConfig.GetInt($"akka.actor.serialization-identifiers.\"{name}\"").ShouldBe(id);
        system.Dispatchers.Lookup("akka.actor.raft-dispatcher").Throughput.ShouldBe(30);

        await system.Terminate();
    }

    // The tests of the other packages cover their types.
    [GeneratedRegex("\"(AkkaRaft\\.[^\"]+, ?AkkaRaft)\"")]
    private static partial Regex TypeName();
}
