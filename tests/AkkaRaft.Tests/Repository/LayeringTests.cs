using System.Reflection;
using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

public sealed class LayeringTests
{
    const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    [Theory]
    [InlineData("Serialization", "StateMachine"), InlineData("StateMachine", "Journals")]
    public void A_lower_layer_does_not_use_a_higher_one(string lower, string higher)
    {
        var files = Directory.GetFiles(RepositoryRoot.PathOf($"src/AkkaRaft/{lower}"), "*.cs",
            SearchOption.AllDirectories);

        files.ShouldNotBeEmpty();
        files.Where(file => Regex.IsMatch(File.ReadAllText(file), $@"\bAkkaRaft\.{higher}\b|\b{higher}\.[A-Z]"))
            .ShouldBeEmpty();
    }

    [Fact]
    public void The_node_actor_keeps_its_state_in_parts() =>
        typeof(RaftNode).GetFields(Declared).Length.ShouldBeLessThanOrEqualTo(15);

    [Fact]
    public void The_applier_knows_no_actor() => typeof(EntryApplier).GetFields(Declared)
        .Where(field => field.FieldType.Assembly == typeof(IActorRef).Assembly).ShouldBeEmpty();
}
