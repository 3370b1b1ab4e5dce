namespace AkkaRaft.TestKit.Storage;

/// <summary>The virtual clock of a simulated disk.</summary>
internal interface IDiskClock
{
    /// <summary>Virtual time; never falls.</summary>
    TimeSpan Now { get; }

    /// <summary>Once, on the driver's thread; at equal times in the order of the calls.</summary>
    void After(TimeSpan delay, Action what);
}
