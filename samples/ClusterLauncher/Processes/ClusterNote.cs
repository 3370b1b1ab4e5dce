using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

/// <summary><c>cluster.txt</c> in a data folder: the initial members, and the current nodes.</summary>
internal static class ClusterNote
{
    /// <summary>Restores the nodes of the folder's last run.</summary>
    /// <exception cref="InvalidOperationException">The folder belongs to a cluster with other initial members.</exception>
    public static async Task Claim(HashmapCluster cluster)
    {
        Directory.CreateDirectory(cluster.DataFolder);
        var lines = Lines(cluster.DataFolder);
        if (lines.Length > 0 && lines[0] != cluster.InitialMembers)
        {
            throw new InvalidOperationException(
                $"The data in {cluster.DataFolder} is of the cluster {lines[0]}, not of {cluster.InitialMembers}. Use the "
                + "same --nodes and --base-port, or another --data.");
        }

        if (lines.Length > 1) await Follow(cluster, Members(cluster.DataFolder, lines[1]));
        Write(cluster);
    }

    public static void Write(HashmapCluster cluster)
    {
        // Replace the file atomically, because other processes read it.
        var next = FileIn(cluster.DataFolder) + ".next";
        File.WriteAllLines(next, [cluster.InitialMembers, cluster.Peers]);
        File.Move(next, FileIn(cluster.DataFolder), overwrite: true);
    }

    /// <summary>Null without a note.</summary>
    /// <exception cref="InvalidOperationException">The note is unreadable.</exception>
    public static IReadOnlyList<RaftMember>? PeersIn(string dataFolder) =>
        Lines(dataFolder).LastOrDefault() is { } noted ? Members(dataFolder, noted) : null;

    // Users may edit the file.
    static IReadOnlyList<RaftMember> Members(string dataFolder, string noted)
    {
        try
        {
            return PeerList.Parse([noted], HashmapApp.BasePort);
        }
        catch (FormatException problem)
        {
            throw new InvalidOperationException(
                $"{FileIn(dataFolder)} does not say which nodes there are: {problem.Message} Its first line must list "
                + "the initial members and its second the current members, as 1=host:port,2=host:port.",
                problem);
        }
    }

    static async Task Follow(HashmapCluster cluster, IReadOnlyList<RaftMember> noted)
    {
        var now = noted.ToDictionary(node => node.Id.Value, node => node.Address);
        foreach (var gone in cluster.Nodes.Where(node => !now.ContainsKey(node.Id)).ToList())
            await cluster.Remove(gone);
        foreach (var (id, address) in now)
        {
            if (cluster.Find(id) is { } node) node.Address = address;
            else cluster.Add(id, address);
        }
    }

    static string[] Lines(string dataFolder) =>
        File.Exists(FileIn(dataFolder))
        ? [.. File.ReadAllLines(FileIn(dataFolder)).Select(line => line.Trim()).Where(line => line.Length > 0)]
        : [];

    static string FileIn(string dataFolder) => Path.Combine(dataFolder, "cluster.txt");
}
