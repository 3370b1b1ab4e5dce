namespace AkkaRaft.Benchmarks.Workloads;

// The rows of TPC-C. Only those with an index repeat their key, because a selector sees only the row.
internal sealed record Address(string Street1, string Street2, string City, string State, string Zip);

internal sealed record Warehouse(string Name, Address Address, decimal Tax, decimal Ytd);

internal sealed record District(string Name, Address Address, decimal Tax, decimal Ytd, int NextOrderId);

internal sealed record Customer(int W, int D, int Id, string First, string Middle, string Last, Address Address,
    string Phone, DateTimeOffset Since, string Credit, decimal CreditLimit, decimal Discount, decimal Balance,
    decimal YtdPayment, int PaymentCount, int DeliveryCount, string Data);

internal sealed record History(int CustomerId, int WarehouseId, int DistrictId, DateTimeOffset Date, decimal Amount,
    string Data);

internal sealed record Order(int W, int D, int Id, int CustomerId, DateTimeOffset EntryDate, int? CarrierId,
    int LineCount, bool AllLocal);

internal sealed record OrderLine(int ItemId, int SupplyWarehouseId, DateTimeOffset? DeliveryDate, int Quantity,
    decimal Amount, string DistrictInfo);

internal sealed record Item(int ImageId, string Name, decimal Price, string Data);

internal sealed record Stock(int Quantity, string[] DistrictInfo, int Ytd, int OrderCount, int RemoteCount,
    string Data);
