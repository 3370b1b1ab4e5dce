namespace AkkaRaft.Node;

/// <summary>The named timers of the node's FSM. The message of a canceled timer is never delivered.</summary>
internal interface INodeTimers
{
    void SetTimer(string name, object msg, TimeSpan timeout, bool repeat = false);

    void CancelTimer(string name);
}
