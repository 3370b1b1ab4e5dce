namespace AkkaRaft.TestKit.Storage;

/// <summary>The virtual clock of a simulated disk.</summary>
internal interface IDiskClock
{
    /// <summary>Virtual time; never falls.</summary>
    TimeSpan Now { get; }

    /// <summary>Runs an action later, on the simulation's thread; at equal times in the order of calls.</summary>
    void After(TimeSpan delay, Action what);
}
