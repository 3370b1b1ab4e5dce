namespace AkkaRaft.Dispatch;

/// <summary>
/// An external source of work, such as sockets. An idle <see cref="WorkerPool"/> thread polls it instead of sleeping,
/// and runs the resulting work itself.
/// </summary>
internal interface IWorkSource
{
    /// <summary>Dispatches pending events, and blocks on nothing else. One thread at a time calls it.</summary>
    /// <param name="waits">Whether to block until an event arrives or <see cref="Wake"/> is called.</param>
    void Poll(bool waits);

    /// <summary>Interrupts the current blocking poll, or the next one if there is none.</summary>
    void Wake();

    /// <summary>
    /// Blocks a second thread, the standby, until an event arrives while it is active, or until <see
    /// cref="WakeStandby"/>. It consumes no event.
    /// </summary>
    void WaitAsStandby();

    /// <summary>Sets whether events wake the standby thread, without waking it now.</summary>
    void SetStandbyActive(bool isActive);

    /// <summary>Interrupts the standby thread's current wait, or its next one.</summary>
    void WakeStandby();
}
