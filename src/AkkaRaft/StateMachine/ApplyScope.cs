namespace AkkaRaft.StateMachine;

/// <summary>The context of the handler that is running. One instance serves all calls of a machine.</summary>
internal sealed class ApplyScope
{
    /// <summary>Null outside of command handlers and upgrade steps.</summary>
    public EntryContext? Entry { get; private set; }

    public void Begin(EntryContext entry) => Entry = entry;

    public void End() => Entry = null;
}
