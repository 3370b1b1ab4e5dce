using Akka.Actor;

namespace AkkaRaft.Tool;

/// <summary>A tool command's connection to a group. Most operations return an <see cref="Outcome{T}"/>.</summary>
/// <remarks>An outcome replaces an exception. Disposing the session ends the client and its system.</remarks>
public sealed class ClientSession(ActorSystem system, RaftClient client) : IAsyncDisposable
{
    // Extra time for the client to report its own timeout.
    static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    static readonly TimeSpan LongestRequest = TimeSpan.FromSeconds(10);

    // Most commands have ended by then.
    static readonly TimeSpan BeforeNameCheck = TimeSpan.FromMilliseconds(300);

    readonly CancellationTokenSource _closed = new();
    Task _nameCheck = Task.CompletedTask;

    /// <summary>Creates a client. Dispose it: a node logs an error for a client that just vanishes.</summary>
    /// <exception cref="RaftSettingsException">The settings are invalid.</exception>
    /// <exception cref="FormatException">The configuration file is unusable.</exception>
    public static ClientSession Open(OperatorProgram app, ClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(options);
        return Open(app, options, checksNames: app.ServesAnyGroup);
    }

    /// <param name="app">The program.</param>
    /// <param name="options">The group.</param>
    /// <param name="checksNames">Whether it says on stderr if the nodes have another group, cluster or system.</param>
    internal static ClientSession Open(OperatorProgram app, ClientOptions options, bool checksNames)
    {
        var ours = ProgramHocon.Client(options.Log);
        var config = app.ServesAnyGroup
            ? ApplicationFile.ForClient(ours, options.ConfigFile)
            : ConfigFile.Over(ours, options.ConfigFile);
        var system = ActorSystem.Create($"{app.Name}-client", ApplicationFile.SetupOf(config, options.ConfigFile));
        var group = options.Group ?? RaftClientSettings.Default.GroupId;
        var settings = RaftClientSettings.Default
            .WithClusterId(options.Cluster)
            .WithGroupId(group)
            .WithSystemName(options.SystemName ?? app.Name)
            .WithContactPoints(options.Peers);
        var session = new ClientSession(system, RaftClient.Create(system, settings with
        {
            Nodes = RaftSettings.Create(system, group.Value),
            MaxPayloadSize = options.MaxPayloadSize,
            RequestTimeout = options.Timeout,
        }));
        if (checksNames && app.ServesAnyGroup) session._nameCheck = session.CheckNames();
        return session;
    }

    /// <summary>Opens a client with a capped request timeout, so that it leaves unreachable nodes early.</summary>
    internal static ClientSession OpenForLongOperation(OperatorProgram app, ClientOptions options) =>
        Open(app, ForLongOperation(options));

    /// <summary>Caps the request timeout.</summary>
    internal static ClientOptions ForLongOperation(ClientOptions options) =>
        options.Timeout < LongestRequest ? options : options with { Timeout = LongestRequest };

    internal GroupSearch NewSearch() => new(system, client);

    /// <summary>A session on the same system. Dispose only its client, and before this session.</summary>
    internal ClientSession OfOtherGroup(GroupId group, IEnumerable<RaftMember> peers) => new(system,
        RaftClient.Create(system, client.Settings.WithGroupId(group).WithContactPoints(peers)
            with { Nodes = RaftSettings.Create(system, group.Value) }));

    /// <summary>
    /// Closes the client's session, which would otherwise count toward the group's limit until it expires.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (!_closed.IsCancellationRequested) await _closed.CancelAsync();
        await _nameCheck.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closed.Dispose();
        await client.DisposeAsync();
        await Task.WhenAny(system.Terminate(), Task.Delay(Grace));
    }

    /// <summary>The underlying client, for long-running operations.</summary>
    public RaftClient Client => client;

    internal GroupId Group => client.Settings.GroupId;

    /// <summary>Proposes a command.</summary>
    public Task<Outcome<T>> Propose<T>(object command, TimeSpan timeout)
        where T : class => Run(client.ProposeDetailed<T>(command, timeout), timeout, isQuery: false);

    /// <summary>Runs a query.</summary>
    /// <param name="query">The query.</param>
    /// <param name="timeout">The time limit.</param>
    /// <param name="read">Consistency and node; null for a linearizable read at the leader.</param>
    public Task<Outcome<T>> Query<T>(object query, TimeSpan timeout, ReadOptions? read = null)
        where T : class =>
            Run(client.QueryDetailed<T>(query, read ?? ReadOptions.Default, timeout), timeout, isQuery: true);

    /// <summary>Asks all nodes why there is no leader or no commit. Unreachable nodes are not an error.</summary>
    /// <param name="timeout">The time limit for each node.</param>
    public Task<RaftDiagnosis> Diagnose(TimeSpan timeout) => client.Diagnose(timeout);

    /// <summary>Transfers leadership; null for the most up-to-date voter.</summary>
    public Task<Outcome<LeaderInfo>> TransferLeadership(NodeId? to, TimeSpan timeout) =>
        Run(NewLeader(to, timeout), timeout, isQuery: false);

    /// <summary>Reads or changes the configuration; the calls have their own time limits.</summary>
    /// <exception cref="ArgumentException">The change is impossible. Nothing was changed.</exception>
    public async Task<Outcome<RaftConfiguration>> Members(Func<RaftClient, Task<RaftConfiguration>> calls)
    {
        ArgumentNullException.ThrowIfNull(calls);
        return await Run(Result(), RaftClient.MaxTimeout, isQuery: false);

        async Task<RaftResult<RaftConfiguration>> Result()
        {
            var configuration = await calls(client);
            return new RaftResult<RaftConfiguration>(configuration, configuration.Index, default);
        }
    }

    /// <summary>Makes a backup; the call has its own time limit.</summary>
    public Task<RaftBackup> Backup(Func<RaftClient, Task<RaftBackup>> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return call(client);
    }

    // Nodes ignore a request with a wrong name, so without this they would only look dead.
    async Task CheckNames()
    {
        await Task.Delay(BeforeNameCheck, _closed.Token);
        var search = NewSearch();
        if (search.WhyWrong(await search.Run(LongestRequest, _closed.Token)) is { } wrong) StderrLogger.Say(wrong);
    }

    async Task<RaftResult<LeaderInfo>> NewLeader(NodeId? to, TimeSpan timeout)
    {
        var leader = await client.TransferLeadership(to, timeout);
        return new RaftResult<LeaderInfo>(leader, default, leader.Node);
    }

    static async Task<Outcome<T>> Run<T>(Task<RaftResult<T>> operation, TimeSpan timeout, bool isQuery)
        where T : class
    {
        try
        {
            return Outcome<T>.Ok(await operation.WaitAsync(timeout + Grace));
        }
        catch (RaftException problem)
        {
            return problem.Outcome switch
            {
                RaftOutcome.NotApplied => Outcome<T>.Failed(problem.Message),
                // The query ran, but there is no answer to return.
                RaftOutcome.Applied when isQuery => Outcome<T>.Failed(problem.Message),
                _ => Outcome<T>.Unknown(problem.Message),
            };
        }
        catch (TimeoutException)
        {
            return Outcome<T>.Unknown("The client did not end the operation within its time of "
                + $"{timeout.TotalMilliseconds:0} ms. It may have been applied.");
        }
    }
}
