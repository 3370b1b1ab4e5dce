namespace AkkaRaft.Serialization.Legacy;

internal abstract class HyperionTarget
{
    public abstract object Read(ref HyperionReader reader, HyperionManifest manifest);
}
