namespace AkkaRaft.Serialization;

/// <summary>What most requests and replies consist of. A packed batch has a record of fixed layout for each.</summary>
/// <param name="RequestId">The id of the request.</param>
/// <param name="Number">A command's sequence number, or a reply's index.</param>
/// <param name="Milliseconds">The time within which a request must be answered.</param>
/// <param name="Value">The command, the query or the result, if any.</param>
internal readonly record struct CallRecord(long RequestId, long Number, uint Milliseconds, Payload? Value)
{
    /// <summary>A larger payload gains nothing from a record, and keeps a checksum of its own.</summary>
    public const int MaxValueBytes = 1024;

    /// <summary>The kind of a record without a value.</summary>
    public const byte NoValue = 254;

    /// <summary>The kind of a record that holds the Protobuf message of a call with further fields.</summary>
    public const byte Message = 255;

    /// <summary>The kind, and the length of what follows. Each record begins with these.</summary>
    public const int FrameBytes = 1 + sizeof(int);

    /// <summary>The bytes of the numbers, which precede the value.</summary>
    public const int NumberBytes = sizeof(long) + sizeof(long) + sizeof(uint);

    public static bool Suits(Payload? value) => value is null || value.Bytes.Length <= MaxValueBytes;
}

/// <summary>How a request or a reply becomes a record, and what it is otherwise.</summary>
internal interface ICallForm<TCall>
{
    /// <returns>False if the call has more than a record can hold.</returns>
    bool TryPack(TCall call, out CallRecord record);

    TCall Unpack(in CallRecord record);

    /// <summary>An upper bound of the bytes of the call's Protobuf message.</summary>
    int MaxSizeOf(TCall call);

    void WriteMessage(ref BackwardWriter writer, TCall call);

    TCall ReadMessage(ReadOnlyMemory<byte> message);
}
