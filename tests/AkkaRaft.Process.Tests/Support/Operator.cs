using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>Runs the hashmap's membership commands, and retries them as an operator would.</summary>
internal sealed class Operator(HashmapCluster cluster, Action<string> say)
{
    const int MaxRetries = 20;

    // Short, because a command that times out is retried.
    static readonly string[] s_patience = ["--timeout", "10s"];
    static readonly string[] s_waits = ["add", "replace"];

    /// <summary>For a command and its retries.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public Task<string> Do(params string[] change) => Repeat(change, Begin(change));

    /// <summary>
    /// Runs <paramref name="harm"/> when stderr has <paramref name="when"/>, then retries the command.
    /// </summary>
    public async Task<string> DoDespite(string when, Func<ChildProcess, Task> harm, params string[] change)
    {
        for (var repeated = 0; ; repeated++)
        {
            var process = Begin(change);
            try
            {
                await process.Errors.WaitFor($"members {string.Join(' ', change)} to say \"{when}\"",
                    line => line.Contains(when, StringComparison.Ordinal), Patience);
            }
            catch (TimeoutException) when (repeated < MaxRetries)
            {
                // On a busy machine it can time out before it gets that far.
                if ((await End(change, process)).ExitCode == 0) throw;
                continue;
            }

            await harm(process);
            return await Repeat(change, process);
        }
    }

    public ChildProcess Begin(params string[] change)
    {
        var waits = s_waits.Contains(change[0]) ? ["--wait", "10s"] : Array.Empty<string>();
        var start = HashmapProgram.WithArguments(
            ["members", .. change, .. waits, .. s_patience, "--json", "--peers", cluster.Peers]);
        start.Environment["AKKARAFT_SECRET"] = cluster.Secret;
        return ChildProcess.Start(start);
    }

    /// <summary><c>1 2 3</c> for voters, <c>1 2 3+4</c> with a learner, ordered by id.</summary>
    public static string MembersOf(string json)
    {
        var members = JsonNode.Parse(json)!["members"]!.AsArray();
        var learners = Ids("learner");
        return Ids("voter") + (learners.Length > 0 ? $"+{learners}" : "");

        string Ids(string role) =>
            string.Join(' ', members.Where(member => (string?)member!["role"] == role)
            .Select(member => (string)member!["id"]!));
    }

    async Task<string> Repeat(string[] change, ChildProcess first)
    {
        var run = await End(change, first);
        for (var repeated = 0; run.ExitCode != 0; repeated++)
        {
            if (repeated == MaxRetries)
                throw new TimeoutException(
                    $"members {string.Join(' ', change)} failed after {repeated} retries. The last one: {run}");
            run = await End(change, Begin(change));
        }

        return run.Output;
    }

    async Task<HashmapRun> End(string[] change, ChildProcess process)
    {
        await using (process)
        {
            var exitCode = await process.Exited.WaitAsync(Patience);
            var run = new HashmapRun(exitCode, string.Join('\n', process.Output.Lines), process.Errors.Lines);
            say($"members {string.Join(' ', change)}: {run}");
            // Exit codes 3 and 4 are safe to retry; 137 means that it was killed.
            return exitCode is 0 or 3 or 4 or 137 ? run
                : throw new InvalidOperationException($"members {string.Join(' ', change)}: {run}");
        }
    }
}
