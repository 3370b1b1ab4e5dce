using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>A started group; <paramref name="Node"/> is null if it runs in other processes only.</summary>
internal sealed record HostedGroup(GroupId Id, RaftClient Client, RaftGroup? Node)
{
    /// <summary>Sends local reads to this process's node, if it has one.</summary>
    public IRaftClient Reader { get; } = (IRaftClient?)Node ?? Client;
}

/// <summary>A group that <c>WithRaft</c> or <c>WithRaftClient</c> declared, and that starts later.</summary>
internal sealed class DeclaredGroup(Type type, Action<Config, Func<Type, object?>> validate)
{
    readonly TaskCompletionSource<HostedGroup> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Type Type => type;

    /// <summary>Null for a client.</summary>
    public NodeDeclaration? Declaration { get; init; }

    /// <summary>The options with which the application has declared the group.</summary>
    public Reading.OptionSource? Options { get; init; }

    /// <summary>Starts the node or client. Null until the group has been added to a host.</summary>
    public Func<ActorSystem, IDependencyResolver, HostedGroup>? Start { get; set; }

    public Task<HostedGroup> WhenStarted => _started.Task;

    /// <summary>This process's node. Null for a client, and until the node has started.</summary>
    public RaftGroup? Node => WhenStarted.IsCompletedSuccessfully ? WhenStarted.Result.Node : null;

    /// <exception cref="RaftSettingsException">The group cannot start with this configuration.</exception>
    public void Validate(Config system, Func<Type, object?> services) => validate(system, services);

    public void Started(HostedGroup group) => _started.SetResult(group);
}

/// <summary>The groups of this process, by the types that identify them. Thread-safe.</summary>
internal sealed class HostedGroups(TimeProvider time)
{
    readonly TaskCompletionSource<IReadOnlyList<DeclaredGroup>> _declared =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TimeProvider Time => time;

    /// <summary>
    /// Registers all groups at once, so that a type with several never resolves to the first one started.
    /// </summary>
    public void Declare(IReadOnlyList<DeclaredGroup> all) => _declared.TrySetResult(all);

    /// <summary>Waits for the start of a group.</summary>
    /// <param name="type">The T of <c>IRaft&lt;T&gt;</c>.</param>
    /// <param name="name">The group's name; null if the type has one group.</param>
    /// <param name="limit">How long to wait.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="GroupNotRunningException">It did not start in time, or never will.</exception>
    public async Task<HostedGroup> Find(Type type, string? name, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            return await Find(type, name).WaitAsync(limit, time, cancellationToken).NoContext();
        }
        catch (TimeoutException)
        {
            throw Missing(type, name, [], $"has not started within {limit.TotalSeconds:0.###} s. The host starts it "
                + "with the ActorSystem of AddAkka; a service that is started before must not wait for it.");
        }
    }

    async Task<HostedGroup> Find(Type type, string? name)
    {
        var candidates = (await _declared.Task.NoContext()).Where(group => group.Type == type).ToList();
        if (candidates.Count == 0)
            throw Missing(type, name, [], $"has no group: call WithRaft<{type.Name}> or WithRaftClient<{type.Name}> in "
                + "AddAkka.");
        if (name is null && candidates.Count == 1) return await candidates[0].WhenStarted.NoContext();

        var others = new List<GroupId>();
        foreach (var candidate in candidates)
        {
            var group = await candidate.WhenStarted.NoContext();
            if (group.Id.Value == name) return group;
            others.Add(group.Id);
        }

        var names = string.Join(", ", others.Select(id => $"\"{id}\""));
        throw Missing(type, name, others, name is null
            ? $"identifies several groups: {names}. Name one: [FromKeyedServices(\"{others[0]}\")]."
            : $"has no such group. There are: {names}.");
    }

    static GroupNotRunningException Missing(Type type, string? name, IReadOnlyList<GroupId> others, string why) =>
        new($"IRaft<{type.Name}>{(name is null ? "" : $" with the key \"{name}\"")} {why} Nothing was sent.",
            new GroupId(name ?? type.Name), others);
}
