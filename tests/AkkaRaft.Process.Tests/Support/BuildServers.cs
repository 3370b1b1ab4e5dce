using System.Runtime.CompilerServices;

namespace AkkaRaft.Process.Tests.Support;

internal static class BuildServers
{
    /// <summary>A node of MSBuild that waits to be reused would keep its build's pipes open for 15 minutes.</summary>
    [ModuleInitializer]
    internal static void Disable() => Environment.SetEnvironmentVariable("MSBUILDDISABLENODEREUSE", "1");
}
