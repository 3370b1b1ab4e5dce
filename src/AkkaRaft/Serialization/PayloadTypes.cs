using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Contracts;
using AkkaRaft.Serialization.Json;
using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft;

/// <summary>The types that may be commands, queries, results and snapshots in an actor system.</summary>
/// <remarks>
/// <para>Bytes from the network or a journal never create an object of another type.</para>
/// <para>Register the same types on every node and client, before the node starts: with <see cref="Register{T}"/>, or
/// in <c>akka.raft.payload-types = ["Shop.PlaceOrder, Shop", ...]</c>. This includes the declared types of their
/// fields, elements and generic arguments, but not types derived from these.</para>
/// <para>Always admitted are the primitives, string, decimal, Guid, dates and times, Half, Int128, UInt128, BigInteger,
/// Version; and arrays, nullables, tuples, key-value pairs and the usual generic and immutable collections of admitted
/// types.</para>
/// <para>A serializer of the application writes the types that <c>akka.actor.serialization-bindings</c> binds to it.
/// All others are written as JSON, or by Hyperion in groups whose format is below 3: as values, not graphs, at most 100
/// objects deep. Members are read by name, so types may change: docs/changing-types.md, also for the comparers of
/// dictionaries and sets. Hyperion restores only default comparers.</para>
/// <para>Thread-safe.</para>
/// </remarks>
public sealed class PayloadTypes : IExtension, IAdmittedTypes
{
    internal const string ConfigKey = "akka.raft.payload-types";

    readonly Lock _registering = new();
    readonly Lazy<PayloadCodec> _codec;
    readonly Lazy<PayloadBindings> _bindings;
    volatile PayloadTypeSet _all = new([]);
    volatile PayloadTypeSet _data = new([]);
    volatile TypeContracts _contracts = TypeContracts.Shared;

    internal PayloadTypes(ExtendedActorSystem system)
    {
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

    /// <summary>The registry of the actor system.</summary>
    /// <exception cref="ConfigurationException"><c>akka.raft.payload-types</c> names a type that does not exist or is
    /// not plain data.</exception>
    public static PayloadTypes Get(ActorSystem system) => system.WithExtension<PayloadTypes, PayloadTypesProvider>();

    internal PayloadCodec Codec => _codec.Value;

    internal PayloadTypeSet All => _all;

    /// <summary>The types that AkkaRaft's own serializers may write and read.</summary>
    internal PayloadTypeSet Data => _data;

    /// <summary>The members of the registered types, now and in older versions.</summary>
    internal TypeContracts Contracts => _contracts;

    PayloadTypeSet IAdmittedTypes.Data => _data;

    /// <summary>Registers a type and the declared types of its fields. Registering it again changes nothing.</summary>
    /// <exception cref="ArgumentException">See <see cref="Register(Type[])"/>.</exception>
    public PayloadTypes Register<T>() => Register(typeof(T));

    /// <summary>Registers types and the declared types of their fields. Repeating it changes nothing.</summary>
    /// <returns>This registry.</returns>
    /// <exception cref="ArgumentException">A type, or the declared type of a field inside it, is not plain data:
    /// object, a delegate, an exception, an actor reference ... The message names the field. Nothing was
    /// registered.</exception>
    public PayloadTypes Register(params Type[] types)
    {
        ArgumentNullException.ThrowIfNull(types);
        lock (_registering)
        {
            var closure = new PayloadTypeClosure(_data.Types);
            var bound = new List<Type>();
            foreach (var type in types)
            {
                if (type is null) throw new ArgumentException("One of the types is null.", nameof(types));

                // The application's serializer decides what it writes of such a type.
                if (IsBoundByUser(type)) bound.Add(type);
                else closure.Add(type);
            }

            Take(_contracts, [.. _data.Types, .. closure.Found], [.. _all.Types, .. closure.Found, .. bound]);
        }

        return this;
    }

    /// <summary>Adds attributes about older data to a type whose source cannot be changed.</summary>
    /// <remarks>Call it before the node starts, the same on every node and client.</remarks>
    /// <param name="type">The present type; of a generic type any closed one, or its definition.</param>
    /// <param name="member">The present name of the member; null for the type itself.</param>
    /// <param name="changes"><see cref="FormerlyAttribute"/> or <see cref="RemovedAttribute"/>.</param>
    /// <returns>This registry.</returns>
    /// <exception cref="ArgumentException">The type has no such member, or the changes contradict each other. Nothing
    /// was registered.</exception>
    public PayloadTypes Changed(Type type, string? member, params Attribute[] changes)
    {
        ArgumentNullException.ThrowIfNull(type);
        ArgumentNullException.ThrowIfNull(changes);
        lock (_registering) Take(_contracts.With(type, member, changes), _data.Types, _all.Types);
        return this;
    }

    void Take(TypeContracts contracts, IEnumerable<Type> data, IEnumerable<Type> all)
    {
        var newData = new PayloadTypeSet(data, contracts.Changes);
        var newAll = new PayloadTypeSet(all, contracts.Changes);
        if (newAll.Contradiction is { } reason) throw new ArgumentException($"{reason}. Nothing was registered.");

        // Wrong attributes must fail now, not when the first old data is read.
        foreach (var type in newData.Types)
        {
            if (type.IsEnum) JsonForms.Of(contracts).Exact(type);
            else contracts.Of(type);
        }

        _contracts = contracts;
        _data = newData;
        _all = newAll;
    }

    /// <summary>Whether objects of exactly this type may be payloads.</summary>
    public bool Admits(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return _all.Admits(type);
    }

    internal static SerializationException NotRegistered(string typeName) =>
        new($"the type \"{typeName}\" is not registered. {HowToRegister("it")}");

    /// <summary>Why AkkaRaft's own serializers do not write a type.</summary>
    internal SerializationException Refusal(Type type) => _all.Admits(type)
        ? new(
            $"the type \"{TypeNames.Of(type)}\" is, or holds, one that is bound to a serializer of its own, so it "
            + "cannot be inside an object that is written as JSON")
        : NotRegistered(TypeNames.Of(type));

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

/// <summary>Makes each actor system's <see cref="PayloadTypes"/>.</summary>
public sealed class PayloadTypesProvider : ExtensionIdProvider<PayloadTypes>
{
    /// <inheritdoc />
    public override PayloadTypes CreateExtension(ExtendedActorSystem system) => new(system);
}
