using System.Diagnostics;
using AkkaRaft.Tests.Journals;
using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.Storage;

public sealed class NodeFolderTests : IDisposable
{
    readonly TempFolder _data = new();
    readonly JournalHost _host = new(Config.Empty);

    public void Dispose()
    {
        _host.Dispose();
        _data.Dispose();
    }

    [Fact, Trait("RaftBug", "B94")]
    public void A_folder_in_use_is_refused_and_free_again_after_dispose()
    {
        using (Open(_data.Path))
        {
            var refused =
                Should.Throw<RaftStorageException>(() => Open(_data.Path));
            refused.Message.ShouldContain(Path.Combine(_data.Path, "main"));
            refused.Message.ShouldContain("in use");
        }

        Open(_data.Path).Dispose();
    }

    /// <summary>flock(1) is the other process.</summary>
    [FactWith(Needs.Linux), Trait("RaftBug", "B94")]
    public void A_folder_locked_by_another_process_is_refused_until_that_process_is_gone()
    {
        Open(_data.Path).Dispose();
        var path = Path.Combine(_data.Path, "main", "node.lock");
        using var other = Process.Start(
            new ProcessStartInfo("flock", ["--exclusive", "--no-fork", path, "sh", "-c", "echo locked; exec sleep 60"])
        {
            RedirectStandardOutput = true,
        })!;
        try
        {
            other.StandardOutput.ReadLine().ShouldBe("locked");
            Should.Throw<RaftStorageException>(() => Open(_data.Path))
                .Message.ShouldContain("in use");
        }
        finally
        {
            other.Kill();
            other.WaitForExit();
        }

        Open(_data.Path).Dispose();
    }

    /// <summary>Without working locks a second node could write too.</summary>
    [Fact, Trait("RaftBug", "B94")]
    public void A_file_system_that_ignores_locks_is_refused()
    {
        // .NET reads the switch once per process, so this needs another process.
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "hashmap.dll"), "server",
            "1", $"1=127.0.0.1:{FreePort.Next()}", "--data", _data.Path])
        {
            RedirectStandardError = true, Environment = { ["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1" },
        };
        using var node = Process.Start(start)!;
        try
        {
            var said = new List<string>();
            while (node.StandardError.ReadLine() is { } line && !line.Contains("ready", StringComparison.Ordinal))
                said.Add(line);

            said.ShouldContain(line => line.Contains("cannot be locked", StringComparison.Ordinal));
        }
        finally
        {
            node.Kill();
            node.WaitForExit();
        }
    }

    [Theory]
    [InlineData("payments", "main", "2")]
    [InlineData("orders", "main", "3")]
    public void A_folder_of_another_node_is_refused_and_left_as_it_is(string cluster, string group, string node)
    {
        Open(_data.Path).Dispose();

        var refused = Should.Throw<RaftStorageException>(
            () => Open(_data.Path, cluster, group, node));

        refused.Message.ShouldContain("orders/main/2");
        refused.Message.ShouldContain($"{cluster}/{group}/{node}");
        Open(_data.Path).Dispose();
    }

    [Fact]
    public void A_file_that_is_not_a_database_is_refused()
    {
        Directory.CreateDirectory(Path.Combine(_data.Path, "main"));
        File.WriteAllText(Path.Combine(_data.Path, "main", "journal.db"),
            string.Concat(Enumerable.Repeat("this is not SQLite ", 100)));

        Should.Throw<RaftStorageException>(() => Open(_data.Path))
            .Message.ShouldContain("journal.db");
    }

    [Fact]
    public void A_folder_that_cannot_be_made_is_refused()
    {
        var file = Path.Combine(_data.Path, "file");
        File.WriteAllText(file, "in the way");

        Should.Throw<RaftStorageException>(() => Open(Path.Combine(file, "data")))
            .Message.ShouldContain("cannot be created");
    }

    [Fact]
    public void A_folder_is_in_use_only_if_another_one_holds_its_lock()
    {
        using (Open(_data.Path))
            Why(() => Open(_data.Path)).ShouldContain("is in use: another node");

        var lockFile = Path.Combine(_data.Path, "main", "node.lock");
        File.Delete(lockFile);
        Directory.CreateDirectory(lockFile);
        Why(() => Open(_data.Path)).ShouldNotContain("in use");

        Why(() => FolderLock.Take(Path.Combine(_data.Path, "absent"))).ShouldNotContain("in use");
        Why(() => Open(Path.Combine(_data.Path, new string('x', 300))))
            .ShouldContain("Choose a shorter path.");
    }

    [TheoryWith(Needs.Linux)]
    [InlineData(30, "read-only")]
    [InlineData(28, "Free some space")]
    [InlineData(24, "open more files")]
    [InlineData(11, "has the file open")]
    [InlineData(5, "Check that the path is correct")]
    public void The_remedy_depends_on_the_error_number(int error, string remedy)
    {
        var failure = new IOException("it failed", error);

        FileErrors.IsHeld(failure).ShouldBe(error == 11);
        FileErrors.Remedy(failure).ShouldContain(remedy);
    }

    static string Why(Action open) => Should.Throw<RaftStorageException>(open).Message;

    [Theory]
    [InlineData("plain")]
    [InlineData("with space;Mode=Memory")]
    [InlineData("quote'and\"double")]
    [InlineData("${user.home}$ #é漢//{}[]=,+")]
    [InlineData(":memory:")]
    [InlineData("back\\slash\tand tab")]
    public void A_folder_name_with_any_character_works(string name)
    {
        using var data = new TempFolder(name);
        using (var storage = Open(data.Path))
        {
            storage.AddTo(_host.System);
            var (_, log) = _host.FirstStart(new JournalOptions { JournalPluginId = storage.JournalPluginId });
            log.Tell(Append(1, EntryId.Zero, Entry(1, 1)));
            _host.Node.ExpectWritten<EntriesPersisted>();
        }

        Directory.GetFiles(WalStorage.FolderIn(data.Path), "*.log").ShouldNotBeEmpty();
    }

    [Fact, Trait("RaftBug", "B94")]
    public void The_plug_in_does_not_hide_a_second_writer()
    {
        using var storage = Open(_data.Path);
        storage.AddTo(_host.System);

        _host.System.Settings.Config.GetString($"{storage.JournalPluginId}.replay-filter.mode").ShouldBe("fail");
    }

    /// <summary>The actor system uses other journals already.</summary>
    [Fact]
    public void Groups_share_a_running_system_and_a_folder()
    {
        Akka.Persistence.Persistence.Instance.Apply(_host.System).JournalFor("akka.persistence.journal.inmem");
        string[] groups = ["main", "a.b", "..", "a-b_c"];
        var storages = groups.Select(group =>
            Open(_data.Path, group: group, node: "node.1")).ToList();
        try
        {
            foreach (var (storage, group) in storages.Zip(groups))
            {
                storage.AddTo(_host.System);
                var options = new JournalOptions { JournalPluginId = storage.JournalPluginId };
                var journal = _host.Node.ChildActorOf(
                    LogJournal.Props(Cluster, GroupId.Parse(group), NodeId.Parse("node.1"), options));
                _host.Node.ExpectMsg<LogJournalRecovered>().Entries.ShouldBeEmpty();
                journal.Tell(new CreateLog(JournalTestKit.Storage));
                _host.Node.ExpectMsg<LogCreated>();
            }

            Directory.GetDirectories(_data.Path).Length.ShouldBe(groups.Length + 1, "one more is the WAL");
        }
        finally
        {
            storages.ForEach(s => s.Dispose());
        }
    }

    [Fact]
    public void A_group_started_again_in_one_system_uses_the_folder_that_it_was_given()
    {
        using var elsewhere = new TempFolder();
        Start(_data.Path, expected: 0, write: 1);
        Start(_data.Path, expected: 1, write: 2);
        Start(elsewhere.Path, expected: 0, write: 1);

        void Start(string folder, int expected, int write)
        {
            using var storage = Open(folder);
            storage.AddTo(_host.System);
            var journal = _host.Node.ChildActorOf(LogJournal.Props(Cluster, Group, ThisNode,
                new JournalOptions { JournalPluginId = storage.JournalPluginId }));
            var state = _host.Node.ExpectMsg<LogJournalRecovered>();
            state.Entries.Count.ShouldBe(expected);
            if (state.Storage is null)
            {
                journal.Tell(new CreateLog(JournalTestKit.Storage));
                _host.Node.ExpectMsg<LogCreated>();
            }

            journal.Tell(Append(1, expected == 0 ? EntryId.Zero : Id(expected, 1), Entry(write, 1)));
            _host.Node.ExpectWritten<EntriesPersisted>();
            _host.Node.Watch(journal);
            journal.Tell(FinishJournal.Instance);
            _host.Node.ExpectTerminated(journal);
        }
    }

    WalStorage Open(string folder, string cluster = "orders", string group = "main", string node = "2")
    {
        Raft.Get(_host.System);
        return NodeFolder.Open(_host.System, RaftSettings.Create(_host.System).WithDataDir(folder)
            .WithClusterId(ClusterId.Parse(cluster)).WithGroupId(GroupId.Parse(group)).WithNodeId(NodeId.Parse(node)),
            isRestoring: false);
    }
}
