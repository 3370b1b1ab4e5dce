using System.Runtime.Serialization;
using Akka.Actor.Setup;

namespace AkkaRaft.Serialization;

internal interface IAdmittedTypes
{
    PayloadTypeSet Compatible { get; }

    SerializationException Refusal(Type type);
}

/// <summary>One Hyperion for all systems of a simulation: it compiles code per type and serializer.</summary>
/// <remarks>Its gate admits what any system admits; each system checks the outermost type itself.</remarks>
internal sealed class SharedHyperion : Setup, IAdmittedTypes
{
    readonly Lock _gate = new();
    PayloadTypeSet _data = new([]);

    public SharedHyperion() => Hyperion = PayloadGate.NewHyperion(this);

    public Hyperion.Serializer Hyperion { get; }

    public PayloadTypeSet Compatible => _data;

    public SerializationException Refusal(Type type) => PayloadTypes.NotRegistered(TypeNames.Of(type));

    public void Include(PayloadTypeSet data)
    {
        if (data.Types.IsSubsetOf(_data.Types)) return;
        lock (_gate) _data = new PayloadTypeSet([.. _data.Types.Union(data.Types)]);
    }
}
