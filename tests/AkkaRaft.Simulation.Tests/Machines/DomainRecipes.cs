using System.Runtime.Serialization;
using Vogen;
using Instant = NodaTime.Instant;

namespace AkkaRaft.Simulation.Tests.Machines.Recipes;

public sealed class UlidConverter : IPayloadConverter<Ulid, string>
{
    public string ToStored(Ulid value) => value.ToString();   // this text sorts by time, as a Ulid does

    public Ulid FromStored(string stored) => Ulid.Parse(stored, CultureInfo.InvariantCulture);
}

[ValueObject<int>]
public readonly partial struct CustomerId;

public sealed class CustomerIdConverter : IPayloadConverter<CustomerId, int>
{
    public int ToStored(CustomerId value) => value.Value;

    public CustomerId FromStored(int stored) => CustomerId.From(stored);
}

// A DateTime would lose the nanoseconds, so two instants could become one key.
public sealed class InstantConverter : IPayloadConverter<Instant, (long Seconds, int Nanoseconds)>
{
    public (long Seconds, int Nanoseconds) ToStored(Instant value) => value.ToUnixTimeSecondsAndNanoseconds();

    public Instant FromStored((long Seconds, int Nanoseconds) stored) =>
        Instant.FromUnixTimeSeconds(stored.Seconds).PlusNanoseconds(stored.Nanoseconds);
}

public sealed class Invoice
{
    public List<InvoiceLine> Lines { get; } = [];

    // An initializer does not run when a row is read, so the list is created on demand.
    [field: NonSerialized]
    public List<object> DomainEvents => field ??= [];

    [OnDeserialized]
    void LinkLines(StreamingContext context) => Lines.ForEach(line => line.Invoice = this);
}

public sealed class InvoiceLine
{
    [field: NonSerialized]
    public Invoice? Invoice { get; set; }
}
