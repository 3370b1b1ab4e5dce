using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Reflection;

namespace AkkaRaft.Node;

/// <summary>
/// Identifies the application's code. Hashing a large state takes longer than recovering it, so a replay verifies one
/// only if the code has changed.
/// </summary>
internal sealed class MachineBuild(Type machine, MachineTypes types)
{
    /// <summary>A state of up to this many rows is hashed in about a tenth of a second.</summary>
    public const int SmallState = 10_000;

    static readonly ConcurrentDictionary<Type, ulong> Known = [];

    ulong Id => Identify(machine);

    public StateDigest DigestOf(DigestReply all) =>
        new(ContractsOf(all.Contracts), all.Rows, all.Hashes[0], all.Rows > SmallState ? Id : 0);

    /// <summary>
    /// The contracts of a stored digest. The application's own checksum has no types that would show that it covers a
    /// new field, so any change of the machine's version, commands or types makes it incomparable.
    /// </summary>
    public ulong ContractsOf(ulong ofState) => !types.Machine.HasChecksum ? ofState
        : XxHash3.HashToUInt64(Google.Protobuf.MessageExtensions.ToByteArray(
            Serialization.EntryFormat.Write(types.Capabilities)), (long)ofState);

    /// <summary>Whether it is the digest of a large state that this very build has computed.</summary>
    public bool IsExempt(StateDigest digest) => digest.Build != 0 && digest.Build == Id;

    /// <summary>
    /// A value that changes with the machine, its host and their libraries: a handler may call any of them. The
    /// compiler derives a module's version id from its contents.
    /// </summary>
    public static ulong Identify(Type machine) => Known.GetOrAdd(machine, HashOfModules);

    static ulong HashOfModules(Type machine)
    {
        SortedDictionary<string, Guid> modules = new(StringComparer.Ordinal);
        Add(machine.Assembly);
        if (Assembly.GetEntryAssembly() is { } host) Add(host);
        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{machine} {string.Join(' ', modules.Values)}"));

        void Add(Assembly assembly)
        {
            if (!modules.TryAdd(assembly.GetName().Name ?? "", assembly.ManifestModule.ModuleVersionId)) return;
            foreach (var name in assembly.GetReferencedAssemblies())
            {
                if (name.Name?.Split('.')[0] is not ("System" or "Microsoft" or "netstandard" or "mscorlib")
                    && TryLoad(name) is { } referenced) Add(referenced);
            }
        }
    }

    // An optional dependency need not be deployed.
    static Assembly? TryLoad(AssemblyName name)
    {
        try
        {
            return Assembly.Load(name);
        }
        catch (Exception cause) when (cause is IOException or BadImageFormatException)
        {
            return null;
        }
    }
}
