namespace AkkaRaft.Tests.Serialization.Changes;

[Formerly("Shop.Order, Shop")]                  // the type was called Order
[Removed("Fee")]                                // Fee is gone; Note is something new
public sealed record PlaceOrder(
    string Article,
    [Formerly("Amount")] int Pieces,            // was called Amount
    string? Note,                               // old orders have none
    int Priority = 3);                          // old orders have 3

/// <summary>What docs/changing-types.md shows. ChangedTypesTests reads an old order in both ways.</summary>
internal static class ChangedTypeExamples
{
    public static void Declare(ActorSystem system)
    {
        PayloadTypes.Get(system)
            .Changed(typeof(Shop.Order), "Pieces", new FormerlyAttribute("Amount"))
            .Changed(typeof(Shop.Order), null, new RemovedAttribute("Fee"));
    }
}
