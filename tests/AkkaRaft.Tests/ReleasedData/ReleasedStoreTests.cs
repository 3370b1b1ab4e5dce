using System.Collections.Immutable;
using System.Formats.Tar;
using System.IO.Compression;
using Store;
using Read = Store.Read;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>Release 0.1 wrote tests/released/store.</summary>
[Trait("Category", "Integration")]
public sealed class ReleasedStoreTests : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-store-");
    readonly int _port = FreePort.Next();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Snapshot_and_log_are_read_by_name_beside_what_is_written_now()
    {
        await Unpack();

        await Run("store", async group =>
        {
            (await group.Query<string>(new Read(), timeout: Patience)).ShouldBe("2800 28 bolt 1.25 EUR");
            (await group.Propose<long>(new Pay(Fee: 2, Total: 5_000_000_000), Patience)).ShouldBe(5_000_002_800);
        });

        await Run("store", group => NewLeader.Serves(group.Client.Channel.System,
            system => Raft.Get(system).Start(Props.Create(() => new Till()), RaftSettings.Create(system)),
            async () =>
                (await group.Query<string>(new Read(), timeout: Patience)).ShouldBe("5000002800 30 bolt 1.25 EUR")));
    }

    [Fact]
    public async Task Backup_is_restored_by_name()
    {
        var system = ActorSystem.Create("offline", Configuration("restored"));
        var restored = await RaftOfflineNode.Restore(system, RaftSettings.Create(system), Released("store.backup"));
        await restored.DisposeAsync();
        await system.Terminate();

        await Run("restored", async group =>
            (await group.Query<string>(new Read(), timeout: Patience)).ShouldBe("2500 25 bolt 1.25 EUR"));
    }

    [Fact]
    public async Task Error_for_an_unreadable_snapshot_advises_changing_the_machine_not_the_data()
    {
        await Unpack();

        await Run("store", async group =>
        {
            var error = await Should.ThrowAsync<RaftNodeException>(() => group.WhenReady.WaitAsync(Patience));

            error.Message.ShouldContain("[Formerly(\"Store.State, Store\")]");
            error.Message.ShouldContain("start the node again: the data stays as it is");
        }, Props.Create(() => new OtherTill()));
    }

    async Task Unpack()
    {
        await using var packed = File.OpenRead(Released("node.tar.gz"));
        await using var tar = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.FullName, overwriteFiles: false);
    }

    async Task Run(string cluster, Func<RaftGroup, Task> work, Props? machine = null)
    {
        var system = ActorSystem.Create("store", Configuration(cluster));
        try
        {
            machine ??= Props.Create(() => new Till());
            await work(Raft.Get(system).Start(machine, RaftSettings.Create(system)));
        }
        finally
        {
            await system.Terminate();
        }
    }

    // The data has the addresses of the initial members, but the node may listen elsewhere now.
    Config Configuration(string cluster) => ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_port}} }
        akka.raft {
          cluster-id = {{cluster}}, node-id = "1", members = ["1=127.0.0.1:4721"]
          data-dir = "{{_folder.FullName}}/node"
        }
        """);

    static string Released(string file) => RepositoryRoot.PathOf("tests", "released", "store", file);

    sealed class OtherTill : RaftStateMachine
    {
        public OtherTill()
        {
            Command<Pay>(_ => { });
            Snapshot(() => new Money(0), _ => { });
        }
    }

    sealed class Till : RaftStateMachine
    {
        State _state = new(0, 0, ImmutableDictionary<string, Product>.Empty);

        public Till()
        {
            Command<Pay, long>(pay =>
            {
                _state = _state with { Amounts = _state.Amounts + pay.Total, Charges = _state.Charges + pay.Fee };
                return _state.Amounts;
            });
            Query<Read, string>(_ => $"{_state.Amounts} {_state.Charges} " + string.Join(' ', _state.Articles.Values
                .Select(article => $"{article.Name} {article.Price.Amount} {article.Price.Currency}")));
            Snapshot(() => _state, state => _state = state);
        }
    }
}
