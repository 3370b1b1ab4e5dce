namespace AkkaRaft.Tests.Groups;

public sealed class EnumKeyTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public enum Original { Low, High }

    public enum Inserted { Low, Medium, High }

    public enum Appended { [Formerly("Low")] Lowest, High, Medium }

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task A_member_of_a_stored_key_must_keep_its_number(string store)
    {
        await using var cluster = new LocalCluster(
            1, more: $"akka.raft.{AkkaRaft.Settings.SettingKeys.TableStore} = {store}");
        await (await cluster.StartAll<Levels<Original>>()).Propose("High", Patience);
        await cluster.Stop(1);

        var refusal = await Should.ThrowAsync<RaftNodeException>(
            () => cluster.Start<Levels<Inserted>>(1).WhenReady.WaitAsync(Patience));
        await cluster.Stop(1);

        refusal.Message.ShouldContain("High = 1");
        (await cluster.Start<Levels<Appended>>(1).Query<bool>("High", timeout: Patience)).ShouldBeTrue();
    }

    public sealed class Levels<T> : TableStateMachine where T : struct, Enum
    {
        public Levels()
        {
            var levels = Table<(int, T), bool>("levels");
            Command((string name) => { levels[(1, Enum.Parse<T>(name))] = true; });
            Query((string name) => levels.ContainsKey((1, Enum.Parse<T>(name))));
        }
    }
}
