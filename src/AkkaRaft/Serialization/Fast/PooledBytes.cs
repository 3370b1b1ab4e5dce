using System.Buffers;

namespace AkkaRaft.Serialization;

/// <summary>A message at the end of a pooled array. Call either Dispose or <see cref="Take"/>, exactly once.</summary>
internal readonly struct PooledBytes(byte[] rented, int start) : IDisposable
{
    public ReadOnlyMemory<byte> Bytes => rented.AsMemory(start);

    /// <summary>Copies the bytes to a new array, and gives the rented one back to the pool.</summary>
    public byte[] Take()
    {
        var copy = GC.AllocateUninitializedArray<byte>(Bytes.Length);
        Bytes.CopyTo(copy);
        Dispose();
        return copy;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(rented);
}
