namespace AkkaRaft.Tests.Groups;

public sealed class TableGroupTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_stopped_nodes_entries_and_tables_are_read_without_their_types()
    {
        await using var cluster = new LocalCluster(1);
        var client = await cluster.StartAll<Bank>();
        await client.Propose(new Open("ann", 10), Patience);
        await Should.ThrowAsync<CommandFailedException>(() => client.Propose(new Transfer("ann", "x", 3), Patience));
        var folder = Path.GetDirectoryName(cluster.FolderOf(1))!;
        Should.Throw<RaftStorageException>(() => RaftStoredData.Open(folder)).Message.ShouldContain("stop it");
        await cluster.Stop(1);

        using var data = RaftStoredData.Open(folder);

        data.Entries().Where(entry => entry.Kind == "command").Select(entry => (entry.Json, entry.Failure is null))
            .ShouldBe([("""{"Account":"ann","Balance":10}""", true),
                ("""{"From":"ann","To":"x","Amount":3}""", false)]);
        var row = await data.Rows().SingleAsync();
        (row.Table, row.Key, row.Value).ShouldBe(("accounts", "\"ann\"", "10"));
    }

    [Fact, Slow]
    public async Task A_truncated_or_corrupt_backup_is_refused_and_never_printed_wrong()
    {
        await using var cluster = new LocalCluster(1);
        var client = await cluster.StartAll<Bank>();
        await client.Propose(new Open("ann", 10), Patience);
        await client.Backup(cluster.FileNamed("whole"));
        var (whole, file) = (await File.ReadAllBytesAsync(cluster.FileNamed("whole")), cluster.FileNamed("damaged"));

        for (var place = 0; place < whole.Length; place++)
        {
            byte[][] corrupt = [whole[..place], [.. whole[..place], (byte)(whole[place] ^ 4), .. whole[(place + 1)..]]];
            foreach (var bytes in corrupt)
            {
                await File.WriteAllBytesAsync(file, bytes);
                (await Record.ExceptionAsync(async () =>
                {
                    using var data = RaftStoredData.Open(file);
                    await foreach (var row in data.Rows()) (row.Key, row.Value).ShouldBe(("\"ann\"", "10"));
                }) is RaftBackupException or RaftStorageException).ShouldBeTrue($"byte {place} of {bytes.Length}");
            }
        }
    }

    /// <summary>Were the state serialized beside later commands, the restart would apply those twice.</summary>
    [Fact]
    public async Task A_snapshot_of_a_mutable_object_has_the_state_of_its_index()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.snapshot.entries = 500");
        var client = await cluster.StartAll<MutableTally>();
        await Parallel.ForAsync(0, 5000, new ParallelOptions { MaxDegreeOfParallelism = 200 },
            async (_, cancellation) => await client.Propose(new Increase(1), Patience, cancellation));
        await cluster.Stop(1);

        client = await cluster.StartAll<MutableTally>();

        (await client.Query<long>(new HowMany(), timeout: Patience)).ShouldBe(5000);
        (await cluster.Groups[1].GetStatus()).Snapshot.Last.ShouldNotBeNull();
    }

    public sealed class MutableTally : RaftStateMachine
    {
        // The count comes last, so that commands have time to change it while the rest is serialized.
        long[] _state = new long[200_000];

        public MutableTally()
        {
            Command<Increase>(increase => { _state[^1] += increase.By; });
            Query<HowMany>(_ => _state[^1]);
            Snapshot(() => _state, state => _state = state);
        }
    }
}
