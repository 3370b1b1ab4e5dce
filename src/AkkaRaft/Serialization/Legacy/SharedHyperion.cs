using System.Runtime.Serialization;
using Akka.Actor.Setup;

namespace AkkaRaft.Serialization;

/// <summary>The types that Hyperion, the old serializer, may write, and the error for any other.</summary>
internal interface IAdmittedTypes
{
    PayloadTypeSet Compatible { get; }

    SerializationException Refusal(Type type);
}

/// <summary>
/// Shares one Hyperion instance among the systems of a simulation, because each instance compiles code for every type.
/// </summary>
/// <remarks>It allows every type that any system allows. Each system checks the outermost type itself.</remarks>
internal sealed class SharedHyperion : Setup, IAdmittedTypes
{
    readonly Lock _gate = new();
    PayloadTypeSet _data = new([]);

    public SharedHyperion() => Hyperion = HyperionGate.NewHyperion(this);

    public Hyperion.Serializer Hyperion { get; }

    public PayloadTypeSet Compatible => _data;

    public SerializationException Refusal(Type type) => PayloadTypes.NotRegistered(TypeNames.Of(type));

    public void Include(PayloadTypeSet data)
    {
        if (data.Types.IsSubsetOf(_data.Types)) return;
        lock (_gate) _data = new PayloadTypeSet([.. _data.Types.Union(data.Types)]);
    }
}
