namespace AkkaRaft.Dashboard.Watching;

/// <summary>
/// The dashboard's own client of each group that it shows, which still works when the application's client is at its
/// limits. Thread-safe.
/// </summary>
internal sealed class GroupClients(Func<IEnumerable<RaftClient>> groups)
{
    readonly Lock _changing = new();
    readonly Dictionary<string, (RaftClient Given, RaftClient Own)> _all = [];

    /// <summary>The current clients, by the groups' names on the page.</summary>
    public IReadOnlyDictionary<string, RaftClient> Now()
    {
        lock (_changing)
        {
            var given = groups().DistinctBy(NameOf).ToDictionary(NameOf);
            foreach (var (name, (before, own)) in _all.ToList())
            {
                if (given.GetValueOrDefault(name) == before) continue;
                _all.Remove(name);
                _ = own.DisposeAsync().AsTask();
            }

            foreach (var (name, client) in given.Where(group => !_all.ContainsKey(group.Key)))
            {
                try
                {
                    _all.Add(name, (client, client.Another()));
                }
                catch (ClientClosedException)
                {
                    // Its ActorSystem is terminating. The other groups are still shown.
                }
            }

            return _all.ToDictionary(group => group.Key, group => group.Value.Own);
        }
    }

    public RaftClient? Find(string name) => Now().GetValueOrDefault(name);

    static string NameOf(RaftClient client) => NameOf(client.Settings.ClusterId, client.Settings.GroupId);

    public static string NameOf(ClusterId cluster, GroupId group) => $"{cluster}/{group}";
}
