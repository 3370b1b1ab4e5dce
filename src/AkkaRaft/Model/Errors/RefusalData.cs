namespace AkkaRaft.Model;

/// <summary>What a refusal has besides its message, in the form that is stored and sent.</summary>
/// <param name="Status">An HTTP status code.</param>
/// <param name="Detail">The application's object; null if there is none.</param>
internal sealed record RefusalData(int Status, Payload? Detail)
{
    public const int DefaultStatus = 422;

    /// <summary>An upper bound of its bytes on the wire.</summary>
    public int Size => 16 + (Detail?.Size ?? 0);

    public static bool IsValid(int status) => status is >= 400 and <= 599;

    /// <summary>Returns null for a plain refusal, which then has the same bytes as in format 6.</summary>
    public static RefusalData? Of(int status, Payload? detail) =>
        status == DefaultStatus && detail is null ? null : new(status, detail);

    /// <summary>For a failure that is no refusal: its detail is the table's name, so no type must be agreed.</summary>
    public static RefusalData OfDuplicateRow(string table) => new(409, new(0, "", Encoding.UTF8.GetBytes(table)));
}

/// <summary>An exception that gives its <see cref="CommandFailure"/> more than a message.</summary>
internal interface IHasRefusalData
{
    RefusalData? Encoded { get; }
}

/// <summary>Decodes a refusal's detail, after registering the expected type. Returns null if it cannot.</summary>
internal delegate object? DetailReader(Payload detail, Type? expected);
