using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

/// <summary>A test with an actor system of its own, and so with its own registry of types.</summary>
public abstract class CodecTest(string config = "") : IDisposable
{
    private protected ExtendedActorSystem ActorSystem { get; } = TestSystems.Start(config);

    private protected PayloadTypes Types => PayloadTypes.Get(ActorSystem);

    private protected IPayloadCodec Codec => PayloadCodec.Get(ActorSystem);

    public void Dispose()
    {
        TestSystems.Stop(ActorSystem);
        GC.SuppressFinalize(this);
    }

    private protected T RoundTrip<T>(T value, int format = Formats.Newest) where T : notnull
    {
        Codec.Admit([typeof(T)]);
        return (T)Codec.Decode(Codec.Encode(value, format));
    }

    private protected T Restored<T>(T state, int format = Formats.Newest) where T : notnull
    {
        Codec.Admit([typeof(T)]);
        return (T)Codec.DecodeState(Codec.EncodeState(state, format, null));
    }
}
