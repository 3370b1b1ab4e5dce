using System.Runtime.InteropServices;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>An event whose bytes follow from these values and its length, so that any reader can check them.</summary>
/// <param name="Writer">Its persistence id.</param>
/// <param name="Number">Its sequence number.</param>
/// <param name="Serial">Rises with each event that the writer sends, so a retry differs from a duplicate.</param>
internal readonly record struct TestEvent(int Writer, int Number, int Serial)
{
    public const int UsualBytes = 100;

    public static readonly string[] Tags = ["red", "green", "blue"];

    public string Tag => Tags[Serial % Tags.Length];

    /// <exception cref="InvalidDataException">Nobody has written these bytes with this id and number.</exception>
    public static TestEvent Read(string id, long number, byte[] bytes)
    {
        var read = new TestEvent(int.Parse(id, CultureInfo.InvariantCulture), (int)number, BitConverter.ToInt32(bytes));
        return bytes.AsSpan().SequenceEqual(read.ToBytes(bytes.Length))
            ? read
            : throw new InvalidDataException($"{read} has the wrong bytes: {Convert.ToHexString(bytes)}");
    }

    /// <summary>The digest of a history that ends with this event.</summary>
    public int After(int digest) => HashCode.Combine(digest, this);

    public byte[] ToBytes(int length)
    {
        var bytes = new byte[length];
        var words = MemoryMarshal.Cast<byte, int>(bytes.AsSpan());
        words[0] = Serial;
        for (var i = 1; i < words.Length; i++) words[i] = HashCode.Combine(this, length, i);
        return bytes;
    }
}
