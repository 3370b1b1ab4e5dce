namespace AkkaRaft.Simulation.Tests.Reads;

public sealed class SharedBytesTests
{
    [Fact]
    public void Two_reads_of_read_only_bytes_are_equal_in_a_full_leaf_and_after_a_restore()
    {
        using var tester = new MachineTester<Blobs>(() => new Blobs());
        for (var row = 0; row < 100; row++) tester.Apply(new Pin("text"));

        tester.Query(new Look()).ShouldBe(true);
        tester.Restore(tester.Snapshot());
        tester.Query(new Look()).ShouldBe(true);
    }

    sealed class Blobs : TransactionalStateMachine
    {
        public Blobs()
        {
            var blobs = Table<int, ReadOnlyMemory<byte>>("blobs");
            Command((Pin pin) => blobs.Add(blobs.Count, new byte[pin.Text.Length]));
            Query((Look _) => blobs.Values.Contains(blobs[1]));
        }
    }
}
