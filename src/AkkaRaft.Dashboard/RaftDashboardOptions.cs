namespace AkkaRaft.Dashboard;

/// <summary>Who may see the dashboard and act on it, and what it shows.</summary>
public sealed class RaftDashboardOptions
{
    /// <summary>The authorization policy that viewers must meet. Null: nobody sees the page, except browsers on
    /// this machine in the Development environment.</summary>
    public string? ReadPolicy { get; set; }

    /// <summary>The authorization policy that viewers must meet to transfer leadership and to run
    /// <see cref="Commands"/>. Null: nobody may.</summary>
    public string? ActPolicy { get; set; }

    /// <summary>The authorization policy that viewers must meet to read the rows of any table. Null: nobody
    /// may, unless <see cref="LocalBrowsersMayReadRows"/> is set.</summary>
    public string? DataPolicy { get; set; }

    /// <summary>Whether browsers on this machine may act where there is no <see cref="ActPolicy"/>.</summary>
    /// <remarks>For a program that one user runs locally. In a service, every account on the machine could act, and so
    /// could anyone whose requests arrive through a proxy that does not identify itself. They must also be
    /// allowed to see the page: see <see cref="ReadPolicy"/>.</remarks>
    public bool LocalBrowsersMayAct { get; set; }

    /// <summary>Whether browsers on this machine may read the rows of any table where there is no
    /// <see cref="DataPolicy"/>. Default: false.</summary>
    /// <remarks>It has an effect only in the Development environment, because a proxy in front of a deployed service
    /// can look like a local browser.</remarks>
    public bool LocalBrowsersMayReadRows { get; set; }

    /// <summary>Whether the nodes are polled every ten seconds while there is no viewer, so that the charts have the
    /// last five minutes when the page opens. Default: true.</summary>
    /// <remarks>It takes two small requests to each node of each group.</remarks>
    public bool KeepsHistory { get; set; } = true;

    /// <summary>The groups to show. Empty for all groups of which this process has a node or a client.</summary>
    public IList<RaftClient> Clients { get; } = [];

    /// <summary>Additional buttons of the page.</summary>
    public IList<RaftDashboardCommand> Commands { get; } = [];

    /// <summary>What the page shows of the groups' state, such as who holds which lock.</summary>
    public IList<RaftDashboardTable> Tables { get; } = [];
}
