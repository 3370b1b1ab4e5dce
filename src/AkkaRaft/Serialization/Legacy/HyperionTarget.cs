namespace AkkaRaft.Serialization;

/// <summary>Reads one type in the data of Hyperion, the old serializer, as the type that is expected now.</summary>
internal abstract class HyperionTarget
{
    public abstract object Read(ref HyperionReader reader, HyperionManifest manifest);
}
