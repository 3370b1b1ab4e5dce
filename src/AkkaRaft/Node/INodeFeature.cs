using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// A part of a running node. It implements the hooks that it needs, takes its dependencies in its constructor, and is
/// registered in <see cref="NodeFeatures"/>. Hooks run on the node actor's thread, in registration order, which must
/// satisfy <see cref="FeatureOrder"/>.
/// </summary>
/// <remarks>
/// <see cref="BeforeEffects"/>, <see cref="OnEffect"/>, <see cref="OnLeadershipLost"/> and <see cref="AfterEffects"/>
/// run inside a step of the core, so an input that they pass to <see cref="ActiveNode.Step"/> is queued.
/// </remarks>
internal interface INodeFeature
{
    /// <summary>The node has recovered, and begins to take part in its group.</summary>
    void Start() { }

    /// <summary>Handles a message. Only one feature may; the others return false, without side effects.</summary>
    bool OnMessage(object message, IActorRef sender) => false;

    /// <summary>The core has handled an input, and its effects are about to be executed.</summary>
    void BeforeEffects(Input input, IReadOnlyList<Effect> effects) { }

    /// <summary>Executes an effect. Only one feature may; the others return false, without side effects.</summary>
    bool OnEffect(Effect effect) => false;

    /// <summary>All effects of a step have been executed.</summary>
    void AfterEffects() { }

    /// <summary>The core has handled a tick. A quiescent node gets about one per second.</summary>
    void OnTick() { }

    /// <summary>The state machine has applied a batch, and <see cref="MachineOutput"/> has released it.</summary>
    void OnApplied(EntriesApplied applied) { }

    /// <summary>The state machine has replaced its state by a leader's snapshot.</summary>
    void OnRestored(SnapshotRestored restored) { }

    /// <summary>Runs after every tick and every handled message, so it must be cheap when there is no work.</summary>
    void AfterMessage() { }

    /// <summary>The node has stepped down. Also called before <see cref="Close"/>, in any role.</summary>
    void OnLeadershipLost(string why) { }

    /// <summary>Lets the feature finish work before a clean stop. It is asked again when any delay has ended.</summary>
    /// <param name="resume">Ends the delay early.</param>
    /// <returns>The longest delay; null if the node may stop now.</returns>
    TimeSpan? DelayStop(Action resume) => null;

    /// <summary>The node stops or restarts: end all pending requests, without stepping the core.</summary>
    void Close(string why) { }

    /// <summary>Adds the feature's part to the node's status.</summary>
    RaftStatus AddTo(RaftStatus status) => status;
}
