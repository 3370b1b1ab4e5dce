namespace AkkaRaft.Serialization;

/// <summary>Reads a value that Hyperion stored under a manifest as the expected type.</summary>
internal abstract class HyperionTarget
{
    public abstract object Read(ref HyperionReader reader, HyperionManifest manifest);
}
