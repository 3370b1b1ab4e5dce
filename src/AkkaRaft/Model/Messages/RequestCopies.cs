namespace AkkaRaft.Model;

/// <summary>A set of the transmissions of one request, with one bit for each retry count.</summary>
internal readonly record struct RequestCopies(uint Bits)
{
    public bool IsEmpty => Bits == 0;

    /// <summary>The set of one transmission. It is empty from the 32nd retry on, which has no bit.</summary>
    public static RequestCopies Of(int retry) => new(retry is >= 0 and < 32 ? 1u << retry : 0);

    public RequestCopies With(RequestCopies other) => new(Bits | other.Bits);

    public RequestCopies Without(RequestCopies other) => new(Bits & ~other.Bits);
}
