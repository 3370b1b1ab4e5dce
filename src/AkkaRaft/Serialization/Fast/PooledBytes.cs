using System.Buffers;

namespace AkkaRaft.Serialization;

/// <summary>A message at the end of an array of the shared pool. It is disposed of once, or taken once.</summary>
internal readonly struct PooledBytes(byte[] rented, int start) : IDisposable
{
    public ReadOnlyMemory<byte> Bytes => rented.AsMemory(start);

    /// <summary>Returns a copy, and gives the array back.</summary>
    public byte[] Take()
    {
        var copy = GC.AllocateUninitializedArray<byte>(Bytes.Length);
        Bytes.CopyTo(copy);
        Dispose();
        return copy;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(rented);
}
