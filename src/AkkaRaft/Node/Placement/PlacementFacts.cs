namespace AkkaRaft.Node;

/// <summary>What a leader knows of itself when it asks the <see cref="PlacementPolicy"/> who should lead.</summary>
internal sealed record LeaderFacts
{
    /// <summary>Its state may lack acknowledged writes.</summary>
    public bool IsSuspect { get; init; }

    /// <summary>Its state machine has made no progress for longer than a leader tolerates.</summary>
    public bool IsStalled { get; init; }

    /// <summary>Its build runs no handler, and it cannot end that by a migration.</summary>
    public bool IsInStandby { get; init; }

    /// <summary>Another member in standby may be able to migrate, although this one is not.</summary>
    public bool OthersMayMigrate { get; init; }

    /// <summary>The member whose build may do work that this one has had to defer.</summary>
    public NodeId? NeedsBuildOf { get; init; }

    /// <summary>It is in the middle of a membership change or of a migration.</summary>
    public bool IsBusy { get; init; }

    public bool HasWrongClock { get; init; }

    /// <summary>It has handed over because of its clock before, and the leadership was handed back.</summary>
    public bool WasHandedBack { get; init; }

    /// <summary>Priority and load count: the setting is on, and the leadership was not just placed here.</summary>
    public bool MayRebalance { get; init; }

    public int Priority { get; init; }

    /// <summary>How many groups its process leads; null if no group may move for that reason now.</summary>
    public int? GroupsLed { get; init; }
}

/// <summary>What a leader knows of a voter that could lead: one that answers, and reports a healthy machine.</summary>
internal sealed record MemberFacts(NodeId Id)
{
    /// <summary>It has answered this leader. Before that, its health is only assumed.</summary>
    public bool HasAnswered { get; init; }

    /// <summary>What its last handshake said of its build; null without one.</summary>
    public BuildState? State { get; init; }

    /// <summary>It has no <see cref="Handicaps"/>, such as a backlog.</summary>
    public bool IsFit { get; init; }

    /// <summary>Its wall clock is known to agree with the majority's.</summary>
    public bool HasRightClock { get; init; }

    public bool RunsSameBuild { get; init; }

    /// <summary>It has been fit for so long that a transfer for priority or load is worth the pause.</summary>
    public bool IsSettled { get; init; }

    public int Priority { get; init; }

    /// <summary>How many groups its process leads; null if it should get no further one.</summary>
    public int? GroupsLed { get; init; }
}
