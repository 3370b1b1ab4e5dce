namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>A customer by id, or else by last name.</summary>
internal sealed record Who(int W, int D, int? Id, string? Last);

internal sealed record Wanted(int ItemId, int SupplyW, int Quantity);

internal sealed record NewOrder(int W, int D, int C, Wanted[] Lines) : IRaftCommand<Confirmation>;

internal sealed record ConfirmedLine(string ItemName, int InStock, bool IsBrand, decimal Price, decimal Amount);

internal sealed record Confirmation(int OrderId, DateTimeOffset Date, string Last, string Credit, decimal Discount,
    decimal WarehouseTax, decimal DistrictTax, decimal Total, ConfirmedLine[] Lines);

internal sealed record Payment(int W, int D, Who Payer, decimal Amount) : IRaftCommand<Receipt>;

internal sealed record Receipt(Address Warehouse, Address District, int CustomerId, Customer Customer,
    DateTimeOffset Date);

internal sealed record Delivery(int W, int CarrierId) : IRaftCommand<int?[]>;

internal sealed record OrderStatus(Who Buyer) : IRaftQuery<LastOrder>;

internal sealed record LineStatus(int ItemId, int SupplyW, int Quantity, decimal Amount, DateTimeOffset? DeliveryDate);

internal sealed record LastOrder(int CustomerId, string First, string Middle, string Last, decimal Balance, int OrderId,
    DateTimeOffset EntryDate, int? CarrierId, LineStatus[] Lines);

internal sealed record StockLevel(int W, int D, int Threshold) : IRaftQuery<int>;

internal sealed record Import<TKey, TValue>((TKey Key, TValue Value)[] Rows);

internal sealed record Audit(int W, int D) : IRaftQuery<DistrictAudit>;

/// <summary><c>PaidAt</c> has the payments of this district's customers, by the district that received them.</summary>
internal sealed record DistrictAudit(string[] Faults, decimal WarehouseYtd, decimal DistrictYtd, int Orders,
    int Payments, (int W, int D, decimal Amount)[] PaidAt);
