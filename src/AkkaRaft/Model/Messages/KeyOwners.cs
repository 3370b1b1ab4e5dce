namespace AkkaRaft.Model;

/// <summary>The numbers that tell the users of one idempotency key apart.</summary>
/// <remarks>
/// The owner is not part of the key's digest, because clients and leaders of release 0.6 know none. A retry must find
/// its first attempt, whichever release has sent or stored either.
/// </remarks>
internal static class KeyOwners
{
    /// <summary>Of release 0.6, or from before format 8. It matches any owner.</summary>
    public const ulong Unknown = 0;

    /// <summary>The key has no user.</summary>
    public const ulong Nobody = 1;

    /// <summary>The size of a user's number in a request, with its tag.</summary>
    public const int SizeAsField = 11;

    public static ulong OfUser(UInt128 hash) => (ulong)hash | 2;

    public static bool IsUser(ulong owner) => owner > Nobody;

    public static bool Match(ulong one, ulong other) => one == other || one == Unknown || other == Unknown;
}
