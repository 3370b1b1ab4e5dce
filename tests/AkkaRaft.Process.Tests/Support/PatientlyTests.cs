namespace AkkaRaft.Process.Tests.Support;

/// <summary>With an output of its own, so that the staged retries are not in the summary of the run.</summary>
public sealed class PatientlyTests() : ClusterTest(new Recorder())
{
    [Fact]
    public async Task Each_retry_is_reported_with_its_error()
    {
        var failures = new Queue<string>(["first", "second"]);

        var result = await Patiently.Do("a write",
            () => failures.TryDequeue(out var failure) ? throw new StagedException(failure) : Task.FromResult(7));

        result.ShouldBe(7);
        ((Recorder)Report).Lines.ShouldBe(
            ["retry after StagedException of a write: first", "retry after StagedException of a write: second"]);
    }

    sealed class StagedException(string message) : RaftException(default, message);

    sealed class Recorder : ITestOutputHelper
    {
        public List<string> Lines { get; } = [];

        public void WriteLine(string message) => Lines.Add(message);

        public void WriteLine(string format, params object[] args) =>
            WriteLine(string.Format(CultureInfo.InvariantCulture, format, args));
    }
}
