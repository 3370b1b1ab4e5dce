using System.Runtime.Versioning;

namespace AkkaRaft.Hosting.Tests.Groups;

[SupportedOSPlatform("linux")]
public sealed class DataFolderTests : HostedTest
{
    readonly string _member = $"1=127.0.0.1:{FreePort.Next()}";

    [TheoryWith(Needs.Linux | Needs.Shell)]
    [InlineData("755", "700", "600")]
    [InlineData("2775", "2770", "660")]
    public async Task Other_users_can_read_nothing_that_a_node_writes(string existing, string folders, string files)
    {
        await Bash.Succeeds(App.Folder, $"chmod {existing} .");

        await RunNode();

        (await Unexpected($"! -type d ! -perm {files} -o -type d ! -perm {folders}")).ShouldBe("");
        (await Bash.Succeeds(App.Folder, "stat -c %a .")).Trim().ShouldBe(existing);
    }

    [FactWith(Needs.Mounts | Needs.Shell)]
    public async Task What_root_writes_into_the_folder_of_a_service_belongs_to_the_service()
    {
        await Bash.Succeeds(App.Folder, "chown 4001:4002 .");

        await RunNode();

        (await Unexpected("! -uid 4001 -o ! -gid 4002")).ShouldBe("");
    }

    [FactWith(Needs.Linux | Needs.Shell)]
    public async Task Foreign_files_stop_neither_the_node_nor_the_check_of_its_data()
    {
        await RunNode();
        await Bash.Succeeds(App.Folder, """
            for file in $(find data -type f); do
              echo foreign | tee "$file~" "$file (1)" "$file.bak" > "$(dirname "$file")/._$(basename "$file")"
            done
            for folder in $(find data -type d); do mkdir "$folder/lost+found"; echo foreign > "$folder/.DS_Store"; done
            """);

        RaftOfflineLog.Read(Path.Combine(App.Folder, "data")).IsIntact.ShouldBeTrue();
        (await RunNode()).ShouldBe(20);
    }

    Task<string> Unexpected(string test) =>
        Bash.Succeeds(App.Folder, $@"find . -mindepth 1 \( {test} \) -printf '%m %U:%G %p\n'");

    async Task<long> RunNode()
    {
        var host = await App.Start(akka => akka.WithRaft<Sums>(options =>
        {
            (options.ClusterId, options.NodeId, options.Members) = ("story", "1", [_member]);
            options.DataDir = Path.Combine(App.Folder, "data");
            options.TraceFile = Path.Combine(App.Folder, "traces", "1.jsonl");
            options.SnapshotEntries = 4;
            options.TableStore = RaftTableStore.Disk;
        }));
        var group = await host.Services.GetRequiredService<IRaft<Sums>>().GetGroup();
        var sum = 0L;
        for (var i = 0; i < 10; i++) sum = await group.Propose<long>(new Increase(1), HostedApp.Patience);
        await host.StopAsync();
        return sum;
    }

    public sealed class Sums : TransactionalStateMachine
    {
        public Sums()
        {
            var sums = Table<string, long>("sums");
            Command<Increase>(increase => sums["all"] = sums.GetValueOrDefault("all") + increase.By);
        }
    }
}
