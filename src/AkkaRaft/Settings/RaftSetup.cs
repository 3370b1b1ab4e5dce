using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Actor.Setup;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>The clock and the randomness of AkkaRaft, for simulations and tests.</summary>
/// <remarks><c>ActorSystem.Create("orders", BootstrapSetup.Create().And(RaftSetup.Create()...))</c></remarks>
public sealed class RaftSetup : Setup
{
    RaftSetup(TimeProvider timeProvider, Func<ulong> entropy)
    {
        TimeProvider = timeProvider;
        Entropy = entropy;
    }

    RaftSetup(RaftSetup other) : this(other.TimeProvider, other.Entropy) =>
        (Observer, OwnsJournals, HighestFormat, DataFolder) =
            (other.Observer, other.OwnsJournals, other.HighestFormat, other.DataFolder);

    /// <summary>The clock of the system's nodes and clients. Default the machine's.</summary>
    /// <remarks>Its timestamps measure waits; its UTC time stamps entries.</remarks>
    public TimeProvider TimeProvider { get; private init; }

    /// <summary>Gives 64 random bits per call, from several threads. Default the operating system's.</summary>
    public Func<ulong> Entropy { get; private init; }

    /// <summary>Observes the system's nodes; may be null.</summary>
    internal INodeObserver? Observer { get; private init; }

    /// <summary>Whether no other process can open the journals of the application's plug-in.</summary>
    internal bool OwnsJournals { get; private init; }

    /// <summary>The highest format that the nodes advertise; a lower one imitates an older release.</summary>
    internal int HighestFormat { get; private init; } = Formats.Newest;

    /// <summary>In place of <c>akka.raft.data-dir</c> and of the journal's plug-in; may be null.</summary>
    internal IDataFolder? DataFolder { get; private init; }

    /// <summary>The system's clock and the operating system's randomness.</summary>
    public static RaftSetup Create() => new(TimeProvider.System, FromOperatingSystem);

    /// <summary>A copy with another clock.</summary>
    public RaftSetup WithTimeProvider(TimeProvider value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return new RaftSetup(this) { TimeProvider = value };
    }

    /// <summary>A copy with another source of randomness.</summary>
    public RaftSetup WithEntropy(Func<ulong> value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return new RaftSetup(this) { Entropy = value };
    }

    internal RaftSetup WithObserver(INodeObserver value) => new(this) { Observer = value };

    internal RaftSetup WithOwnJournals(bool value) => new(this) { OwnsJournals = value };

    internal RaftSetup WithHighestFormat(int value) => new(this) { HighestFormat = value };

    internal RaftSetup WithDataFolder(IDataFolder? value) => new(this) { DataFolder = value };

    /// <summary>What the system was created with, or the defaults.</summary>
    internal static RaftSetup Of(ActorSystem system)
    {
        var given = system.Settings.Setup.Get<RaftSetup>();
        return given.HasValue ? given.Value : Create();
    }

    static ulong FromOperatingSystem()
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        RandomNumberGenerator.Fill(bytes);
        return BinaryPrimitives.ReadUInt64LittleEndian(bytes);
    }
}
