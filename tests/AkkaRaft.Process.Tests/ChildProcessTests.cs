namespace AkkaRaft.Process.Tests;

public sealed class ChildProcessTests
{
    [Fact]
    public async Task A_process_has_stopped_when_its_pause_returns()
    {
        // A batch process preempts no other when it wakes, so it handles the signal late.
        await using var child = ChildProcess.Start(new ProcessStartInfo("chrt", "--batch 0 cat"), input: true);
        await child.Input.WriteLineAsync("started");
        await child.Output.WaitFor("the echo", line => line == "started", TimeSpan.FromMinutes(1));

        for (var round = 0; round < 50; round++)
        {
            child.Pause();
            File.ReadAllText($"/proc/{child.Id}/stat").ShouldContain(") T ", Case.Sensitive);
            child.Resume();
        }
    }
}
