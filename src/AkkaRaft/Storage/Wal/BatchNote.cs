using System.Buffers.Binary;
using System.Numerics;

namespace AkkaRaft.Storage;

/// <summary>
/// Metadata of a batch (one synced write) of the write-ahead log that distinguishes a torn write from corruption
/// (<see cref="WalTail" />). It is stored as a stream record of the unused group 0 with trailing bytes.
/// </summary>
/// <param name="IsClosing">The batch has no event and no deletion: nothing is lost with it.</param>
/// <param name="Blankness">A score of its all-zero sectors as written (<see cref="BlanknessOf" />).</param>
/// <param name="EndsBatch">
/// A copy of the note ends the batch, so the batch's last byte is 0xFF. Release 0.6 neither writes nor reads this flag.
/// </param>
internal readonly record struct BatchNote(bool IsClosing, int Blankness, bool EndsBatch)
{
    public const int SectorBytes = 512;

    /// <summary>The blankness of a sector of zeros.</summary>
    public const int Blank = 2;

    public const int RestBytes = At + 1 + sizeof(int);

    const int At = 2 * sizeof(long);

    public static byte[] Key { get; } = EventStream.KeyOf(0, "");

    /// <summary>Parses a record as a note; null if it is not one.</summary>
    public static BatchNote? Of(WalRecord record) => record is { Group: 0, Rest: { Length: RestBytes } rest }
        ? new BatchNote(rest[At] != 0, ~BinaryPrimitives.ReadInt32LittleEndian(rest[(At + 1)..]), rest[0] != 0)
        : null;

    /// <summary>
    /// Each sector counts 2 if it is all zeros, and 1 if a single bit is set. So a flipped bit changes the sum by at
    /// most 1, and a sector that never reached the disk adds 2, unless a flipped bit would have had the same result.
    /// </summary>
    public static int BlanknessOf(ReadOnlySpan<byte> sectors)
    {
        var sum = 0;
        for (var at = 0; at < sectors.Length; at += SectorBytes)
        {
            var sector = sectors[at..Math.Min(sectors.Length, at + SectorBytes)];
            var first = sector.IndexOfAnyExcept((byte)0);
            if (first < 0) sum += Blank;
            else if (BitOperations.IsPow2((uint)sector[first]) && !sector[(first + 1)..].ContainsAnyExcept((byte)0))
                sum++;
        }

        return sum;
    }

    /// <summary>Writes the note. The score is inverted, so that no sector with a part of it is all zeros.</summary>
    public void WriteTo(Span<byte> rest)
    {
        rest[..At].Clear();
        rest[0] = EndsBatch ? (byte)1 : (byte)0;
        rest[At] = IsClosing ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt32LittleEndian(rest[(At + 1)..], ~Blankness);
    }
}
