namespace AkkaRaft.StateMachine;

/// <summary>How a build relates to the group's state. From <see cref="Untried"/> on, its node is in standby.</summary>
internal enum FitnessKind
{
    Serves,

    /// <summary>It fits, and answers queries. As a leader, its first batch records its schema.</summary>
    Unrecorded,

    /// <summary>It has suspect tables, or a pending <c>Migration</c>.</summary>
    Untried,

    /// <summary>Its pending <c>Migration</c> has passed a trial, and must now be run by a leader.</summary>
    Rehearsed,

    /// <summary>Its trial has a finding.</summary>
    Unfit,

    /// <summary>The group has migrated to a version that it lacks.</summary>
    Outdated,
}

/// <summary>Whether a build may run handlers on the state that its machine has applied.</summary>
/// <param name="Kind">The verdict.</param>
/// <param name="Why">In standby, a clause that says why. A finding ends with its remedy.</param>
internal sealed record Fitness(FitnessKind Kind, string? Why = null)
{
    public static readonly Fitness Serving = new(FitnessKind.Serves);

    /// <summary>Whether a <c>Migration</c> of this build has yet to run.</summary>
    public bool NeedsMigration { get; init; }

    /// <summary>What a step has thrown. The next trial may pass, for example if a service was down.</summary>
    public Exception? Cause { get; init; }

    /// <summary>A finding that <c>accept-schema</c> or the Development environment has overridden.</summary>
    public string? Accepted { get; init; }

    public bool IsStandby => Kind >= FitnessKind.Untried;
}

/// <summary>Node to machine: run the trial, and keep no change. Answered by <see cref="TrialEnded"/>.</summary>
/// <param name="Build">What the agreement of a migration would contain.</param>
internal sealed record RunTrial(Capabilities Build) : Akka.Actor.INoSerializationVerificationNeeded;

/// <summary>Node to machine: forget the last trial. Answered by <see cref="TrialEnded"/>.</summary>
internal sealed record ForgetTrial : Akka.Actor.INoSerializationVerificationNeeded;

/// <summary>Machine to node: <see cref="MachineActivity.Fitness"/> has the outcome.</summary>
internal sealed record TrialEnded : Akka.Actor.INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;
