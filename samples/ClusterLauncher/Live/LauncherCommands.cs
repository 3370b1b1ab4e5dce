using System.Globalization;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using AkkaRaft.Samples.ClusterLauncher.Traffic;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.ClusterLauncher.Live;

internal sealed class LauncherCommands(HashmapCluster cluster, ClusterClient client, LoadGenerator load,
    Action<string> say)
{
    public const string Help =
        "put K JSON | get K | cas K EXPECTED NEW | kill N | stop N | start N | pause N | resume N | "
        + $"{MemberCommands.Help} | load RATE | explain | help | quit";

    readonly MemberCommands _members = new(cluster, client, say);

    /// <summary>Returns the message for the user, also after a failure.</summary>
    public async Task<string> Run(string line)
    {
        ArgumentNullException.ThrowIfNull(line);
        var words = TypedLine.Words(line);
        try
        {
            return await Run(line, words) ?? Help;
        }
        catch (Exception failed) when (failed is RaftException or InvalidOperationException or KeyNotFoundException
            or FormatException
            or TimeoutException or PlatformNotSupportedException or ArgumentException or IOException)
        {
            return failed.Message.Split(" (Parameter", 2)[0];
        }
    }

    // Null: no such command.
    async Task<string?> Run(string line, string[] words)
    {
        switch (words)
        {
            case ["put", var key, _, ..]:
                await client.Put(key, TypedLine.After(line, words: 2));
                return "done";
            case ["get", var key]:
                return await client.Get(key) is { } value ? PrintedJson.Of(value) : $"there is no key {key}";
            case ["cas", var key, _, _, ..]
                when TypedLine.TwoValues(TypedLine.After(line, words: 2)) is var (expected, replacement):
                return await client.Cas(key, expected, replacement) ? "done" : "not changed: the value is another";
            case ["kill", var node]:
                await cluster[node].Kill();
                return $"node {node} is killed";
            case ["stop", var node]:
                return $"node {node} has stopped with exit code {await cluster[node].Stop()}";
            case ["start", var node]:
                cluster[node].Start();
                return $"node {node} starts";
            case ["pause", var node]:
                cluster[node].Pause();
                return $"node {node} is paused";
            case ["resume", var node]:
                cluster[node].Resume();
                return $"node {node} is resumed";
            case ["load", var rate] when int.TryParse(rate, NumberStyles.None, CultureInfo.InvariantCulture,
                out var perSecond):
                load.Rate = perSecond;
                return perSecond == 0 ? "the load ends" : $"{perSecond} writes per second";
            case ["explain"]:
                return StatusText.Diagnosis(await client.Diagnose(StatusCommands.DefaultTimeout));
            default:
                return await _members.Run(words);
        }
    }
}
