using System.Text.Json;
using AkkaRaft.Hosting.Tests.Groups;

namespace AkkaRaft.Hosting.Tests.Actors;

/// <summary>The public data types between two ActorSystems that have none of AkkaRaft's settings.</summary>
public sealed class RemoteDataTests(RemoteErrorTests.Systems systems) : IClassFixture<RemoteErrorTests.Systems>
{
    public static TheoryData<Type> Types => [.. SampleData.Types];

    [Theory, MemberData(nameof(Types)), Slow]
    public async Task Every_public_data_type_arrives_with_all_its_fields(Type type)
    {
        var value = new SampleData().Of(type);

        await ShouldArrive(value, "json");
        await ShouldArrive(value, "hyperion");
    }

    [Theory, InlineData("json"), InlineData("hyperion")]
    public async Task A_position_keeps_its_place(string serializer) =>
        await ShouldArrive(ChangePosition.Parse("00000000000000ab-17-3"), serializer);

    [Theory, InlineData("json"), InlineData("hyperion")]
    public async Task Any_command_keeps_its_key(string serializer)
    {
        int[] numbers = [1, 2];
        foreach (var command in (object[])[new SampleData.Order(1), "text", 7, numbers])
            await ShouldArrive(command.WithIdempotencyKey("a", "ann", "print"), serializer);
        await ShouldArrive(new SampleData.Order(1).WithIdempotencyKey("a"), serializer);
    }

    [Fact]
    public void An_endpoint_can_return_a_detailed_result() =>
        JsonSerializer.Serialize(new RaftResult<Term>(new Term(2), new LogIndex(7), new NodeId("1")))
            .ShouldBe("""{"Value":{"Value":2},"Index":{"Value":7},"Answerer":{"Value":"1"}}""");

    async Task ShouldArrive(object value, string serializer)
    {
        var echo = await systems.Echo(serializer);
        var sent = SampleData.Describe(value);

        // Akka.Remote would only log a serializer's error, and the test would wait in vain.
        var writer = ((IInternalActorRef)echo).Provider.Guardian.Underlying.System.Serialization
            .FindSerializerFor(value);
        SampleData.Describe(writer.FromBinary(writer.ToBinary(value), value.GetType())).ShouldBe(sent);

        SampleData.Describe(await echo.Ask(value, HostedApp.Patience)).ShouldBe(sent);
        SampleData.Describe((await echo.Ask<Holder>(new Holder(value), HostedApp.Patience)).Value).ShouldBe(sent);
    }

    public sealed record Holder(object Value);
}
