using Akka.Persistence.Journal;
using Npgsql;

namespace AkkaRaft.Persistence.Tests;

[Collection(nameof(SqlPlugins)), Slow]
public sealed class CopyTests(SqlPlugins sql) : IAsyncLifetime
{
    const int Many = 1100;

    Group? _group;
    string _database = "";
    ActorSystem _system = null!;

    public async Task InitializeAsync()
    {
        _database = sql.Server.ConnectionString(sql.Server.CreateDatabase());
        _group = new Group(1, SqlPlugins.Hocon(_database));
        await SqlPlugins.Open(_system = _group.Node());
    }

    public async Task DisposeAsync() => await _group!.DisposeAsync();

    [FactWith(Needs.PostgreSql)]
    public async Task An_import_resumes_after_an_interruption_and_keeps_everything()
    {
        await Fill("sql");
        (await _system.ReadJournalFor<ICurrentPersistenceIdsQuery>(SqlPlugins.Paths.ReadJournalPluginId)
            .CurrentPersistenceIds().All(_system)).ShouldBe(["many", "mixed"], ignoreOrder: true, "two are unlisted");
        await ShouldBeInterrupted((progress, cancel) =>
            JournalCopy.Import(_system, SqlPlugins.Paths, [], progress, cancel));

        List<CopyPhase> phases = [];
        await using var database = NpgsqlDataSource.Create(_database);
        var result = await ManualExamples.Import(_system, database, new Reports(now => phases.Add(now.Phase)));

        phases.Distinct().ShouldBe(Enum.GetValues<CopyPhase>());
        (await AllEvents("raft")).Select(one => one.Timestamp)
            .ShouldBe((await AllEvents("sql")).Select(one => one.Timestamp));
        await ShouldBeCopied(result, "raft");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_padded_id_fails_the_import_and_is_not_passed_over()
    {
        await new Entity(_system, "only-snapshot", plugins: "sql").Snapshot("state");

        var refused = await Should.ThrowAsync<ArgumentException>(
            JournalCopy.Import(_system, SqlPlugins.Paths, [" only-snapshot"]));

        refused.Message.ShouldContain("\" only-snapshot\"");
        (await JournalCopy.Import(_system, SqlPlugins.Paths, ["only-snapshot"])).CopiedSnapshots.ShouldBe(1);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_export_resumes_after_an_interruption_and_keeps_everything()
    {
        await Fill("raft");
        await ShouldBeInterrupted((progress, cancel) =>
            JournalCopy.Export(_system, SqlPlugins.Paths, ignoreManifests: true, progress, cancel));

        var result = await JournalCopy.Export(_system, SqlPlugins.Paths, ignoreManifests: true);

        (await Should.ThrowAsync<JournalMismatchException>(JournalCopy.Export(_system, SqlPlugins.Paths)))
            .Message.ShouldContain("has not kept the manifest \"v2\" of event 4");
        await ShouldBeCopied(result, "sql");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_import_fills_two_groups_and_an_export_reads_both()
    {
        await using var groups = new TwoGroups();
        groups.StartNodes();
        string[] ids = [TwoGroups.IdIn(0), TwoGroups.IdIn(512)];
        foreach (var id in ids) await (await new Entity(_system, id, plugins: "sql").Write(id, id)).Snapshot(id);
        var importer = groups.Client(more: SqlPlugins.Hocon(_database));
        await SqlPlugins.Open(importer);
        var exporter = groups.Client(more: SqlPlugins.Hocon(sql.Server.ConnectionString(sql.Server.CreateDatabase())));
        await SqlPlugins.Open(exporter);

        await JournalCopy.Import(importer, SqlPlugins.Paths, []);
        var exported = await JournalCopy.Export(exporter, SqlPlugins.Paths);

        (await importer.Queries().InGroup("second").CurrentAllEvents(null).Events(importer)).ShouldBe([ids[1], ids[1]]);
        (exported.TotalIds, exported.VerifiedEvents, exported.CopiedSnapshots).ShouldBe((2, 4, 2));
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_target_with_other_events_of_an_id_is_refused_before_anything_is_written()
    {
        await new Entity(_system, "new", plugins: "sql").Write("a");
        await new Entity(_system, "both", plugins: "sql").Write("a", "b");
        await new Entity(_system, "both").Write("own");

        (await Should.ThrowAsync<JournalMismatchException>(JournalCopy.Import(_system, SqlPlugins.Paths, [])))
            .PersistenceId.ShouldBe("both");

        (await _system.Queries().CurrentAllEvents(null).Events(_system)).ShouldBe(["own"]);
    }

    [TheoryWith(Needs.PostgreSql)]
    [InlineData("DELETE FROM journal WHERE sequence_number = 1")]
    [InlineData("UPDATE journal SET message = '\\x227a22' WHERE sequence_number = 1")]
    [InlineData("DELETE FROM tags")]
    public async Task The_verification_finds_a_changed_event(string change)
    {
        await new Entity(_system, "one").Write(new Tagged("a", ["tag"]), "b");
        await JournalCopy.Export(_system, SqlPlugins.Paths);
        await using var database = NpgsqlDataSource.Create(_database);
        (await database.CreateCommand(change).ExecuteNonQueryAsync()).ShouldBe(1);

        (await Should.ThrowAsync<JournalMismatchException>(JournalCopy.Export(_system, SqlPlugins.Paths)))
            .Message.ShouldContain("event 1 is not the same");
    }

    [TheoryWith(Needs.PostgreSql), InlineData("sql", "raft"), InlineData("raft", "sql")]
    public async Task A_second_run_deletes_the_snapshots_that_the_source_no_longer_has(string from, string to)
    {
        Task Copy() => from == "sql"
            ? JournalCopy.Import(_system, SqlPlugins.Paths, [])
            : JournalCopy.Export(_system, SqlPlugins.Paths);
        var entity = await new Entity(_system, plugins: from).Write("a");
        await entity.Snapshot("kept");
        await (await entity.Write("b")).Snapshot("deleted");
        await Copy();
        (await entity.Do(puppet => puppet.DeleteSnapshot(2))).ShouldBeOfType<DeleteSnapshotSuccess>();

        await Copy();

        (await new Entity(_system, entity.Id, plugins: to).State()).Snapshot!.Snapshot.ShouldBe("kept");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_id_that_ends_with_a_snapshot_after_a_rejection_is_exported()
    {
        var entity = await new Entity(_system).Write("a");
        (await entity.TryWrite(new Unwritable())).ShouldBeOfType<Rejected>();
        await entity.Snapshot("a");

        await JournalCopy.Export(_system, SqlPlugins.Paths);

        (await new Entity(_system, entity.Id, plugins: "sql").TryWrite("c")).ShouldBe(3L);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task Large_events_are_copied_a_few_at_a_time()
    {
        await new Entity(_system).Write([.. Enumerable.Range(0, 6).Select(_ => new byte[1_000_000])]);
        HashSet<long> copied = [];

        var result = await JournalCopy.Export(_system, SqlPlugins.Paths,
            progress: new Reports(now => copied.Add(now.CopiedEvents)));

        copied.Order().ShouldBe([0, 2, 4, 6]);
        result.VerifiedEvents.ShouldBe(6);
    }

    [FactWith(Needs.PostgreSql)]
    public void A_system_with_event_adapters_is_refused()
    {
        var client = _group!.Client(PairAdapter.Hocon("sql"));

        Should.Throw<ConfigurationException>(() => JournalCopy.Export(client, SqlPlugins.Paths))
            .Message.ShouldContain("without event adapters");
    }

    [FactWith(Needs.PostgreSql)]
    public void A_read_journal_of_another_journal_is_refused()
    {
        var client = _group!.Client("akka.persistence.query.journal.sql.write-plugin = \"\"");

        Should.Throw<ConfigurationException>(() => JournalCopy.Export(client, SqlPlugins.Paths))
            .Message.ShouldContain("write-plugin = akka.persistence.journal.sql");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_empty_source_is_refused() =>
        (await Should.ThrowAsync<InvalidOperationException>(JournalCopy.Import(_system, SqlPlugins.Paths, [])))
        .Message.ShouldContain("nothing to copy");

    [FactWith(Needs.PostgreSql)]
    public async Task An_export_writes_interleaved_ids_in_order_in_one_transaction()
    {
        await using var group = new Group();
        var node = group.Node();
        Entity[] entities = [new(node), new(node), new(node)];
        var events = Streams.Texts(30);
        foreach (var (place, one) in events.Index())
            await entities[place % 3].Write(place % 10 < 5 ? one : new Tagged(one, ["tag"]));

        await ManualExamples.Export(node.Name, group.ClientConfig(), _database, new Reports(_ => { }));

        (await AllEvents("sql")).Select(one => one.Event).ShouldBe(events);
        await using var database = NpgsqlDataSource.Create(_database);
        (await database.CreateCommand("SELECT count(DISTINCT xmin::text) FROM journal").ExecuteScalarAsync())
            .ShouldBe(1L);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task Progress_is_reported_while_a_step_waits()
    {
        await new Entity(_system).Write("a");
        var (pause, reports) = ((IDisposable?)null, 0);

        var result = await JournalCopy.Export(_system, SqlPlugins.Paths, progress: new Reports(now =>
        {
            if (now.Phase != CopyPhase.Events) return;
            pause ??= Group.PauseMachine(_system);
            if (++reports == 2) pause.Dispose();
        }));

        result.VerifiedEvents.ShouldBe(1);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_import_refuses_a_serializer_that_loses_content_and_uses_the_named_one()
    {
        var right = await Client(SecretSerializer.NamedIn("sql") + SecretSerializer.NamedIn("raft"));
        var entity = await new Entity(right, plugins: "sql").Write(new Secret("word"));
        var wrong = await Client(SecretSerializer.Known);

        (await Should.ThrowAsync<JournalMismatchException>(JournalCopy.Import(wrong, SqlPlugins.Paths, [])))
            .Message.ShouldContain("akka.persistence.journal.raft.serializer");
        await JournalCopy.Import(right, SqlPlugins.Paths, []);

        $"{(await new Entity(right, entity.Id).State()).Events.Single()}".ShouldBe("word");
    }

    [TheoryWith(Needs.PostgreSql), InlineData("event"), InlineData("snapshot")]
    public async Task The_verification_sees_what_the_targets_serializer_has_lost(string kind)
    {
        var entity = new Entity(_group!.Client(SecretSerializer.Bound));
        await (kind == "event" ? entity.Write(new Secret("word")) : entity.Snapshot(new Secret("word")));
        var copier = await Client(SecretSerializer.Known);

        (await Should.ThrowAsync<JournalMismatchException>(JournalCopy.Export(copier, SqlPlugins.Paths)))
            .Message.ShouldMatch($"{kind} . is not the same");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task A_field_that_changes_at_each_read_is_not_a_difference()
    {
        await new Entity(_system, plugins: "sql").Write(new Traced("a"));

        (await JournalCopy.Import(_system, SqlPlugins.Paths, [])).VerifiedEvents.ShouldBe(1);
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_import_names_an_unreadable_event()
    {
        var client = await Client(SecretSerializer.Bound);
        await new Entity(client, "ann", plugins: "sql").Write("a", "b", new Secret(SecretSerializer.Retired), "c");

        (await Record.ExceptionAsync(() => JournalCopy.Import(client, SqlPlugins.Paths, [])))
            .Message.ShouldStartWith("Event 3 of \"ann\" cannot be read: No such word.");
    }

    [FactWith(Needs.PostgreSql)]
    public async Task An_import_skips_unreadable_events_by_choice_and_keeps_order_and_numbers()
    {
        var (client, bad) = (await Client(SecretSerializer.Bound), new Secret(SecretSerializer.Retired));
        var ann = await new Entity(client, "ann", plugins: "sql").Write(bad, "a");
        var bob = await new Entity(client, "bob", plugins: "sql").Write("b");
        await ann.Write(bad, bad, new Tagged("c", ["tag"]));
        await bob.Write("d", bad);
        await new Entity(client, "cy", plugins: "sql").Write(bad);

        (await Should.ThrowAsync<UnreadableEventException>(JournalCopy.ImportSkipping(client, SqlPlugins.Paths, [],
            error => error.PersistenceId != "bob"))).SequenceNr.ShouldBe(3);
        foreach (var copied in (long[])[4, 0])
        {
            var result = await JournalCopy.ImportSkipping(client, SqlPlugins.Paths, [], _ => true);
            (result.CopiedEvents, result.UnreadableEvents, result.VerifiedEvents).ShouldBe((copied, 5, 4));
        }

        (await AllEvents("raft")).Select(one => $"{one.Event}{one.SequenceNr}{string.Concat(one.Tags)}")
            .ShouldBe(["a2", "b1", "c5tag", "d2"]);
        (await new Entity(client, "bob").TryWrite("e")).ShouldBe(4L);
        (await new Entity(client, "cy").TryWrite("f")).ShouldBe(2L);
    }

    static async Task ShouldBeInterrupted(Func<IProgress<CopyProgress>, CancellationToken, Task> copy)
    {
        using var cancel = new CancellationTokenSource();
        await Should.ThrowAsync<OperationCanceledException>(() => copy(new Reports(now =>
        {
            if (now.CopiedEvents > 0) cancel.Cancel();
        }), cancel.Token));
    }

    /// <summary>Through a system with the application's event adapter.</summary>
    async Task Fill(string plugins)
    {
        var application = await Application();
        Entity Of(string id) => new(application, id, plugins: plugins);
        var (many, mixed) = (Of("many"), Of("mixed"));
        await mixed.Write("deleted", "deleted");
        await mixed.Snapshot("old");
        await mixed.Write(new Tagged("first", ["tag", "second tag"]));
        await many.Write(Streams.Texts(Many));
        await mixed.Snapshot("new");
        await mixed.Write(new Pair("tag", "x", "y"));
        await mixed.DeleteTo(2);
        await (await Of("emptied").Write("a", "b", "c")).DeleteTo(3);
        await Of("only snapshot").Snapshot("state");
    }

    async Task ShouldBeCopied(CopyProgress result, string plugins)
    {
        (result.TotalIds, result.VerifiedEvents, result.CopiedSnapshots).ShouldBe((4, Many + 2, 3));
        (result.SkippedEvents, result.CopiedEvents).ShouldBe((500, Many + 2 - 500));
        (await AllEvents("raft")).Select(Facts).ShouldBe((await AllEvents("sql")).Select(Facts));

        var application = await Application();
        Entity Of(string id, Recovery? recovery = null) => new(application, id, recovery, plugins);
        (await Of("mixed", new Recovery(SnapshotSelectionCriteria.None)).State()).Events
            .ShouldBe(["first", "x", "y"]);
        (await Of("mixed").State()).Snapshot!.Snapshot.ShouldBe("new");
        (await Of("only snapshot").State()).Snapshot!.Snapshot.ShouldBe("state");
        (await Of("emptied").State()).Events.ShouldBeEmpty();
        (await Of("emptied").TryWrite("d")).ShouldBe(4L);

        static string Facts(EventEnvelope one) =>
            $"{one.PersistenceId} {one.SequenceNr} {one.Event} {string.Join(',', one.Tags.Order())}";
    }

    Task<ActorSystem> Application() => Client($"{PairAdapter.Hocon("sql")}\n{PairAdapter.Hocon("raft")}");

    async Task<ActorSystem> Client(string hocon)
    {
        var client = _group!.Client(hocon);
        await SqlPlugins.Open(client);
        return client;
    }

    Task<List<EventEnvelope>> AllEvents(string plugins) => _system
        .ReadJournalFor<ICurrentAllEventsQuery>($"akka.persistence.query.journal.{plugins}")
        .CurrentAllEvents(Offset.NoOffset()).All(_system);

    public sealed record Traced(string Text)
    {
        internal Guid Instance { get; } = Guid.NewGuid();
    }
}
