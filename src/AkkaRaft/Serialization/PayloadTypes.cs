using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft;

/// <summary>The types that may be commands, queries, results and snapshots in an actor system.</summary>
/// <remarks>
/// <para>Bytes from the network or a journal never create an object of another type.</para>
/// <para>Register the same types on every node and client, before the node starts: with <see cref="Register{T}"/>, or
/// in <c>akka.raft.payload-types = ["Shop.PlaceOrder, Shop", ...]</c>. This includes the declared types of their
/// fields, elements and generic arguments. From format 5 on it includes the types that derive from an abstract class or
/// interface in its assembly, the cases of F# unions, and the types that <c>[JsonDerivedType]</c> names.</para>
/// <para>A later registration does not change which commands a running node accepts, or what it stores.</para>
/// <para>Always admitted are the primitives, string, decimal, Guid, dates and times, Half, Int128, UInt128, BigInteger,
/// Version; and arrays, nullables, tuples, key-value pairs and the usual generic and immutable collections of admitted
/// types. docs/serializers.md lists them all. For any other type register an
/// <see cref="IPayloadConverter{T, TStored}"/>.</para>
/// <para>A serializer of the application writes the types that <c>akka.actor.serialization-bindings</c> binds to it.
/// All others are written as JSON, or by Hyperion in groups whose format is below 3, at most 100 objects deep. Members
/// are read by name, so types may change: docs/changing-types.md.</para>
/// <para>"Format" is the version of what a group stores and sends (docs/internals/formats.md). Thread-safe.</para>
/// </remarks>
public sealed class PayloadTypes : IExtension, IAdmittedTypes
{
    internal const string ConfigKey = "akka.raft.payload-types";

    [ThreadStatic]
    static PayloadTypes? s_standIn;

    readonly Lock _registering = new();
    readonly Lazy<PayloadCodec> _codec;
    readonly Lazy<PayloadBindings> _bindings;
    readonly ExtendedActorSystem _system;
    volatile RegisteredTypes _registered = RegisteredTypes.None;
    ImmutableHashSet<Type> _explicit = [];

    internal PayloadTypes(ExtendedActorSystem system)
    {
        _system = system;
        _bindings = new Lazy<PayloadBindings>(() => new PayloadBindings(system));
        _codec = new Lazy<PayloadCodec>(() => new PayloadCodec(system, this, _bindings.Value));
        var config = system.Settings.Config;
        if (!config.HasPath(ConfigKey)) return;
        try
        {
            Register([.. config.GetStringList(ConfigKey).Select(TypeNamed)]);
        }
        catch (ArgumentException e)
        {
            throw new ConfigurationException($"{ConfigKey}: {e.Message}", e);
        }
    }

    PayloadTypes(PayloadTypes original, RegisteredTypes registered)
    {
        (_system, _bindings, _registered) = (original._system, original._bindings, registered);
        _codec = new Lazy<PayloadCodec>(() => new PayloadCodec(_system, this, _bindings.Value));
    }

    /// <summary>The registry of the actor system.</summary>
    /// <exception cref="ConfigurationException"><c>akka.raft.payload-types</c> names a type that does not exist or is
    /// not plain data.</exception>
    public static PayloadTypes Get(ActorSystem system) => s_standIn is { } own && own._system == system
        ? own
        : system.WithExtension<PayloadTypes, PayloadTypesProvider>();

    /// <summary>Runs a machine's constructor with this registry, in tests that share one system.</summary>
    internal T AsRegistryOfSystem<T>(Func<T> construct)
    {
        s_standIn = this;
        try
        {
            return construct();
        }
        finally
        {
            s_standIn = null;
        }
    }

    internal PayloadCodec Codec => _codec.Value;

    /// <inheritdoc cref="RegisteredTypes.All"/>
    internal PayloadTypeSet All => _registered.All;

    /// <inheritdoc cref="RegisteredTypes.Data"/>
    internal PayloadTypeSet Data => _registered.Data;

    /// <inheritdoc cref="RegisteredTypes.Bound"/>
    internal ImmutableList<Type> Bound => _registered.Bound;

    /// <inheritdoc cref="RegisteredTypes.Compatible"/>
    internal PayloadTypeSet Compatible => _registered.Compatible;

    /// <summary>The members of the registered types, now and in older versions.</summary>
    internal TypeContracts Contracts => _registered.Contracts;

    /// <inheritdoc cref="SharedValues" />
    internal SharedValues Shared => _registered.Shared;

    /// <inheritdoc cref="RepeatedObjects" path="/summary" />
    internal RepeatedObjects Repeats => _registered.Repeats;

    /// <inheritdoc cref="RegisteredTypes.Roots"/>
    internal IEnumerable<Type> Roots => _registered.Roots;

    PayloadTypeSet IAdmittedTypes.Compatible => Compatible;

    /// <summary>Registers a type and the declared types of its fields. Registering it again changes nothing.</summary>
    /// <exception cref="ArgumentException">See <see cref="Register(Type[])"/>.</exception>
    public PayloadTypes Register<T>() => Register(typeof(T));

    /// <summary>Registers types and the declared types of their fields. Repeating it changes nothing.</summary>
    /// <remarks>A class that implements <see cref="IPayloadConverter{T, TStored}"/> is registered as a converter; it
    /// must come before the types that need it, or in the same call.</remarks>
    /// <returns>This registry.</returns>
    /// <exception cref="ArgumentException">A type, or the declared type of a field inside it, is not plain data:
    /// object, a delegate, an exception, an actor reference ... The message names the field. Nothing was
    /// registered.</exception>
    public PayloadTypes Register(params Type[] types)
    {
        ArgumentNullException.ThrowIfNull(types);
        if (types.Contains(null)) throw new ArgumentException("One of the types is null.", nameof(types));
        lock (_registering)
        {
            Admit(types);
            _explicit = _explicit.Union(types);
        }

        return this;
    }

    /// <summary>Registers types because a client or a state machine uses them.</summary>
    internal void Admit(IEnumerable<Type> types)
    {
        lock (_registering) _registered = _registered.With(types, IsBoundByUser);
    }

    /// <summary>An independent registry of the types that the application has registered explicitly.</summary>
    internal PayloadTypes ExplicitOnly()
    {
        lock (_registering) return new PayloadTypes(this, _registered.Only(_explicit));
    }

    /// <inheritdoc cref="RegisteredTypes.Exactly"/>
    internal PayloadTypes Exactly(HashSet<Type> data, ImmutableList<Type> bound) =>
        data.SetEquals(Data.Types) && bound.SequenceEqual(Bound)
            ? this : new PayloadTypes(this, _registered.Exactly(data, bound));

    /// <summary>Adds attributes about stored data to a type whose source cannot be changed.</summary>
    /// <remarks>Call it before the node starts, the same on every node and client.</remarks>
    /// <param name="type">The present type; of a generic type any closed one, or its definition.</param>
    /// <param name="member">The present name of the member; null for the type itself.</param>
    /// <param name="changes"><see cref="FormerlyAttribute"/>, <see cref="RemovedAttribute"/> or
    /// <see cref="StoredAttribute"/>.</param>
    /// <returns>This registry.</returns>
    /// <exception cref="ArgumentException">The type has no such member, or the changes contradict each other. Nothing
    /// was registered.</exception>
    public PayloadTypes Changed(Type type, string? member, params Attribute[] changes)
    {
        ArgumentNullException.ThrowIfNull(type);
        ArgumentNullException.ThrowIfNull(changes);
        lock (_registering) _registered = _registered.With(Contracts.With(type, member, changes));
        return this;
    }

    /// <summary>Whether objects of exactly this type may be payloads.</summary>
    public bool Admits(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return All.Admits(type);
    }

    /// <inheritdoc cref="RegisteredTypes.AlwaysReadsBack"/>
    internal bool AlwaysReadsBack(Type type) => _registered.AlwaysReadsBack(type);

    /// <summary>Whether registering the type would change nothing.</summary>
    internal bool IsRegistered(Type type) => _registered.Has(type);

    internal static SerializationException NotRegistered(string typeName) =>
        new($"the type \"{typeName}\" is not registered. {HowToRegister("it")}. A command or query is registered by "
            + "its handler in the state machine's constructor");

    /// <summary>The error for writing a type that is not in <see cref="Compatible"/>.</summary>
    internal SerializationException Refusal(Type type)
    {
        if (Data.Admits(type)) return TooEarly(type);
        return All.Admits(type)
            ? new SerializationException(
                $"the type \"{TypeNames.Of(type)}\" is, or holds, one that is bound to a serializer of its own, so "
                + "it cannot be inside another object. Register an IPayloadConverter for it")
            : new UnregisteredTypeException(type);
    }

    SerializationException IAdmittedTypes.Refusal(Type type) =>
        StandIn.ExistsFor(type, this) ? TooEarly(type) : Refusal(type);

    /// <summary>
    /// The error for a type that needs <see cref="ExtendedJson"/>. For a subtype of a registered type, it advises
    /// registering the subtype, which works in any format.
    /// </summary>
    internal SerializationException TooEarly(Type type) =>
        Data.Types.Contains(type) && Contracts.Converters.Find(type) is null
            ? new($"{NotRegistered(TypeNames.Of(type)).Message}; from format {PayloadFormat.FirstExtended.Number} on "
                + "its base type is enough")
            : ExtendedJson.TooEarly(type);

    internal static string HowToRegister(string type) =>
        $"Register {type} with PayloadTypes.Get(system).Register(...) or in {ConfigKey}, the same on every node and "
        + "client";

    bool IsBoundByUser(Type type) => CanBeBound(type)
        && _bindings.Value.BoundTo(type) is not (null or HyperionPayloadSerializer or JsonPayloadSerializer);

    // Akka has serializers for primitives and byte arrays too, and binds everything to System.Object.
    static bool CanBeBound(Type type) =>
        !type.ContainsGenericParameters && !PlainTypes.Values.Contains(type) && !type.IsArray && type != typeof(object);

    internal static Type TypeNamed(string name) =>
        Type.GetType(name, throwOnError: false) ?? throw new ConfigurationException(
        $"{ConfigKey} names \"{name}\", and there is no such type. Write \"Namespace.Type, Assembly\", and put the "
        + "assembly beside the application.");
}

/// <summary>Creates the <see cref="PayloadTypes"/> of each actor system.</summary>
public sealed class PayloadTypesProvider : ExtensionIdProvider<PayloadTypes>
{
    /// <inheritdoc />
    public override PayloadTypes CreateExtension(ExtendedActorSystem system) => new(system);
}
