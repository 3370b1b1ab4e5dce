using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace AkkaRaft.Build;

/// <summary>
/// <c>./build.sh test</c> compiles the assemblies beside the process tests ahead of time. A program that was built
/// elsewhere from the same assemblies reuses them, which halves the startup work of each of its processes.
/// </summary>
public static class CompiledAhead
{
    /// <summary>Replaces the assemblies in a program's folder that come from the same compilation.</summary>
    /// <param name="folder">No process may be running from it.</param>
    /// <param name="source">The folder of the process tests; by default, that of this process.</param>
    public static void Into(string folder, string? source = null)
    {
        foreach (var file in Directory.GetFiles(folder, "*.dll"))
        {
            var ours = Path.Combine(source ?? AppContext.BaseDirectory, Path.GetFileName(file));
            // The sizes are equal if it is replaced already, or was not compiled ahead.
            if (!File.Exists(ours) || new FileInfo(ours).Length == new FileInfo(file).Length) continue;
            if (IdOf(ours) is { } id && id == IdOf(file)) File.Copy(ours, file, overwrite: true);
        }
    }

    /// <summary>Differs between compilations, and survives compiling ahead; null for a native library.</summary>
    static Guid? IdOf(string file)
    {
        using var assembly = new PEReader(File.OpenRead(file));
        if (!assembly.HasMetadata) return null;
        var metadata = assembly.GetMetadataReader();
        return metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
    }
}
