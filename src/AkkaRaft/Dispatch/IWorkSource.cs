namespace AkkaRaft.Dispatch;

/// <summary>Where work comes from outside, such as sockets. One of the few threads waits there instead of sleeping, and
/// does itself what it brings.</summary>
internal interface IWorkSource
{
    /// <summary>Hands on what has come, and never waits for anything else. One thread at a time calls it.</summary>
    /// <param name="waits">Whether to wait until something comes or <see cref="Wake"/> is called.</param>
    void Bring(bool waits);

    /// <summary>Ends the wait; if nobody waits, the next one.</summary>
    void Wake();

    /// <summary>
    /// The deputy, a second thread, sleeps here until it has the source and something comes, or until
    /// <see cref="WakeDeputy"/>. It takes nothing.
    /// </summary>
    void Deputize();

    /// <summary>Gives the source to the deputy, or takes it back, without waking it.</summary>
    void GiveToDeputy(bool has);

    /// <summary>Ends the deputy's sleep; if it does not sleep, the next one.</summary>
    void WakeDeputy();
}
