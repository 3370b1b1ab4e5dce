namespace AkkaRaft.Persistence.Tests.Contract;

/// <summary>What the documentation of <c>SnapshotStore</c> promises. Snapshot n is taken at minute n.</summary>
internal static class SnapshotContract
{
    public static readonly Dictionary<string, Func<IPlugins, Task>> Rules = new()
    {
        ["the newest snapshot is loaded, with its metadata"] = async on =>
        {
            var store = await Store.With(on, 1, 3, 2);
            var loaded = (await store.Load(SnapshotSelectionCriteria.Latest)).ShouldNotBeNull();
            (loaded.Snapshot, loaded.Metadata).ShouldBe(("s3", new SnapshotMetadata(store.Id, 3, At(3))));
        },
        ["a snapshot before the first event is kept"] = async on =>
            (await (await Store.With(on, 0)).Numbers()).ShouldBe([0]),
        ["a load honors the upper bounds of number and time"] = async on =>
        {
            var store = await Store.With(on, 2, 4, 6);
            (await store.Load(new SnapshotSelectionCriteria(5)))!.Snapshot.ShouldBe("s4");
            (await store.Load(SnapshotSelectionCriteria.Latest, to: 4))!.Snapshot.ShouldBe("s4");
            (await store.Load(new SnapshotSelectionCriteria(6, At(3))))!.Snapshot.ShouldBe("s2");
            (await store.Load(new SnapshotSelectionCriteria(1))).ShouldBeNull();
            (await store.Load(new SnapshotSelectionCriteria(6, At(1)))).ShouldBeNull();
        },
        ["the same number overwrites a snapshot"] = async on =>
        {
            var store = await Store.With(on, 1);
            await store.Save(1, At(5), "again");
            var loaded = (await store.Load(SnapshotSelectionCriteria.Latest))!;
            (loaded.Snapshot, loaded.Metadata.Timestamp).ShouldBe(("again", At(5)));
        },
        ["deleting one snapshot honors its time, and MinValue means any"] = async on =>
        {
            var store = await Store.With(on, 1, 2, 3, 4);
            await store.Delete(2, DateTime.MinValue);
            await store.Delete(3, At(3));
            await store.Delete(4, At(3));
            await store.Delete(9, DateTime.MinValue);
            (await store.Numbers()).ShouldBe([4, 1]);
        },
        ["deleting by criteria honors number and time, and spares other ids"] = async on =>
        {
            var (store, other) = (await Store.With(on, 1, 2, 3, 4), await Store.With(on, 1));
            await store.Delete(new SnapshotSelectionCriteria(3, At(1)));
            (await store.Numbers()).ShouldBe([4, 3, 2]);
            await store.Delete(new SnapshotSelectionCriteria(3));
            (await store.Numbers()).ShouldBe([4]);
            (await other.Numbers()).ShouldBe([1]);
        },
        ["a large snapshot is kept"] = async on =>
        {
            var (store, state) = (await Store.With(on), System.Security.Cryptography.RandomNumberGenerator.GetBytes(
                1_000_000));
            await store.Save(1, At(1), state);
            ((byte[])(await store.Load(SnapshotSelectionCriteria.Latest))!.Snapshot).SequenceEqual(state)
                .ShouldBeTrue();
        },
    };

    public static DateTime At(long minute) => new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).AddMinutes(minute);

    /// <summary>The snapshots of one new id.</summary>
    internal sealed class Store(IActorRef plugin)
    {
        public string Id { get; } = Entity.NewName();

        public static async Task<Store> With(IPlugins on, params long[] numbers)
        {
            var store = new Store(Akka.Persistence.Persistence.Instance.Apply(on.System).SnapshotStoreFor(""));
            foreach (var number in numbers) await store.Save(number, At(number), $"s{number}");
            return store;
        }

        public Task Save(long number, DateTime time, object state) =>
            Ask<SaveSnapshotSuccess>(new SaveSnapshot(new SnapshotMetadata(Id, number, time), state));

        public Task Delete(long number, DateTime time) =>
            Ask<DeleteSnapshotSuccess>(new DeleteSnapshot(new SnapshotMetadata(Id, number, time)));

        public Task Delete(SnapshotSelectionCriteria criteria) =>
            Ask<DeleteSnapshotsSuccess>(new DeleteSnapshots(Id, criteria));

        public async Task<SelectedSnapshot?> Load(SnapshotSelectionCriteria criteria, long to = long.MaxValue) =>
            (await Ask<LoadSnapshotResult>(new LoadSnapshot(Id, criteria, to))).Snapshot;

        public async Task<List<long>> Numbers()
        {
            List<long> numbers = [];
            while (await Load(SnapshotSelectionCriteria.Latest, numbers is [.., var last] ? last - 1 : long.MaxValue)
                is { } one)
                numbers.Add(one.Metadata.SequenceNr);
            return numbers;
        }

        async Task<T> Ask<T>(object request) =>
            (await plugin.Ask<object>(request, Entity.Patience)).ShouldBeOfType<T>();
    }
}
