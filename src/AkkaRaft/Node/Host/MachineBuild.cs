using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Reflection;

namespace AkkaRaft.Node;

/// <summary>Identifies the application's code.</summary>
internal static class MachineBuild
{
    static readonly ConcurrentDictionary<(Type Machine, bool IsForPeers), ulong> Known = [];

    /// <summary>
    /// A value that changes with the machine, its host and their libraries: a handler may call any of them. The
    /// compiler derives a module's version id from its contents.
    /// </summary>
    public static ulong Identify(Type machine) => Known.GetOrAdd((machine, false), HashOfModules);

    /// <summary>
    /// The same without the host, since different programs may run one machine. It also leaves out what AkkaRaft and
    /// Akka.NET depend on, which would have to be loaded at each start.
    /// </summary>
    public static ulong IdentifyForPeers(Type machine) => Known.GetOrAdd((machine, true), HashOfModules);

    static ulong HashOfModules((Type, bool) key)
    {
        var (machine, isForPeers) = key;
        SortedDictionary<string, Guid> modules = new(StringComparer.Ordinal);
        Add(machine.Assembly);
        Add(typeof(MachineBuild).Assembly);
        if (!isForPeers && Assembly.GetEntryAssembly() is { } host) Add(host);
        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{machine} {string.Join(' ', modules.Values)}"));

        void Add(Assembly assembly)
        {
            if (!modules.TryAdd(assembly.GetName().Name ?? "", assembly.ManifestModule.ModuleVersionId)) return;
            if (isForPeers && assembly != machine.Assembly
                && assembly.GetName().Name?.Split('.')[0] is "Akka" or "AkkaRaft") return;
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
