namespace AkkaRaft.Analyzers.Checks;

/// <summary>Why a command handler must not use an API.</summary>
/// <param name="Equivalent">The deterministic expression that replaces it, if there is one.</param>
/// <param name="Certain">False if correct handlers can use it, too.</param>
internal sealed record ForbiddenApi(DiagnosticDescriptor Rule, string? Equivalent = null, bool Certain = true);

/// <summary>
/// The APIs that are not deterministic. A name is a namespace, a type (with its subtypes), a member, or an overload by
/// the name of its first parameter. The most specific name counts.
/// </summary>
internal static class ForbiddenApis
{
    /// <summary>It returns when its work is done, and pure work gives the same result in any order.</summary>
    public static readonly ForbiddenApi ParallelLoop = new(Rules.Concurrency, Certain: false);

    static readonly Dictionary<string, ForbiddenApi?> Table = new (ForbiddenApi? Api, string[] Names)[]
    {
        (new(Rules.Clock, "Entry.Time.UtcDateTime"), ["System.DateTime.Now", "System.DateTime.UtcNow"]),
        (new(Rules.Clock, "Entry.Time.UtcDateTime.Date"), ["System.DateTime.Today"]),
        (new(Rules.Clock, "Entry.Time"),
        [
            "System.DateTimeOffset.Now", "System.DateTimeOffset.UtcNow", "System.TimeProvider.GetUtcNow",
            "System.TimeProvider.GetLocalNow", "Akka.Actor.ITimeProvider.Now",
        ]),
        (new(Rules.Clock),
        [
            "System.TimeProvider", "System.Diagnostics.Stopwatch", "System.Environment.TickCount",
            "System.Environment.TickCount64", "System.TimeZoneInfo.Local", "System.DateTime.ToLocalTime",
            "System.DateTimeOffset.ToLocalTime", "System.DateTimeOffset.LocalDateTime", "Akka.Actor.ITimeProvider",
            "Akka.Util.MonotonicClock", "NodaTime.IClock",
        ]),
        (new(Rules.Randomness, "Entry.NewGuid()"), ["System.Guid.NewGuid", "System.Guid.CreateVersion7"]),
        (new(Rules.Randomness, "Entry.Random"),
            ["System.Random.Shared", "System.Random..ctor()", "Akka.Util.ThreadLocalRandom.Current"]),
        (new(Rules.Randomness),
        [
            "System.Security.Cryptography.RandomNumberGenerator", "System.IO.Path.GetRandomFileName",
            "System.Linq.Enumerable.Shuffle", "System.Ulid.NewUlid",
        ]),
        (new(Rules.InputOutput),
        [
            "System.IO.File", "System.IO.Directory", "System.IO.FileSystemInfo", "System.IO.FileStream",
            "System.IO.DriveInfo", "System.IO.RandomAccess", "System.IO.StreamReader..ctor(path)",
            "System.IO.StreamWriter..ctor(path)", "System.IO.Path.GetTempPath", "System.IO.Path.GetTempFileName",
            "System.IO.Path.Exists", "System.IO.Pipes", "System.IO.MemoryMappedFiles", "System.Console.Read",
            "System.Console.ReadLine", "System.Console.ReadKey", "System.Console.In",
            "System.Environment", "System.AppContext", "System.AppDomain", "System.OperatingSystem",
            "System.Runtime.InteropServices.RuntimeInformation", "System.Diagnostics.Process",
            "System.GC.GetTotalMemory", "System.Net.Dns", "System.Net.NetworkInformation.NetworkInterface",
        ]),
        (new(Rules.RemoteCall),
        [
            "System.Net.Http.HttpMessageInvoker", "System.Net.Http.Json.HttpClientJsonExtensions",
            "System.Net.WebClient", "System.Net.WebRequest", "System.Net.Sockets", "System.Net.WebSockets",
            "System.Net.Mail.SmtpClient", "System.Net.NetworkInformation.Ping", "Grpc.Core.ClientBase",
            "System.Data.IDbConnection", "System.Data.IDbCommand", "System.Data.Common.DbDataSource", "Dapper",
            "Microsoft.EntityFrameworkCore", "StackExchange.Redis.IRedisAsync", "MongoDB.Driver.IMongoCollection",
            "Akka.Actor.Futures", "AkkaRaft.IRaftClient", Library.ClientExtensions,
        ]),
        // A message to a local subscriber changes no state.
        (new(Rules.RemoteCall, Certain: false),
        [
            "Akka.Actor.ICanTell.Tell", "Akka.Actor.ActorRefImplicitSenderExtensions", "Akka.Event.EventBus.Publish",
            "Akka.Actor.ITellScheduler", "Akka.Actor.IActionScheduler", "Akka.Actor.SchedulerExtensions",
            "Akka.Actor.ITimerScheduler",
        ]),
        // Settings are often equal on all nodes.
        (new(Rules.Setting, Certain: false),
        [
            "Microsoft.Extensions.Configuration", "Microsoft.Extensions.Options.IOptions",
            "Microsoft.Extensions.Options.IOptionsMonitor", "System.Environment.NewLine",
        ]),
        (new(Rules.Concurrency),
        [
            "System.Threading.Tasks.Task", "System.Threading.Tasks.ValueTask", "System.Threading.Tasks.TaskFactory",
            "System.Threading.Thread", "System.Threading.ThreadPool", "System.Threading.Timer",
            "System.Threading.PeriodicTimer", "System.Timers.Timer", "Akka.Actor.UntypedActor.RunTask",
            "Akka.Dispatch.ActorTaskScheduler",
        ]),
        (ParallelLoop, ["System.Threading.Tasks.Parallel", "System.Linq.ParallelEnumerable.AsParallel"]),
        (new(Rules.HashCode),
        [
            "System.HashCode.Combine", "System.HashCode.ToHashCode", "System.String.GetHashCode",
            "System.StringComparer.GetHashCode", "System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode",
        ]),
        (new(Rules.Culture),
        [
            "System.Globalization.CultureInfo.CurrentCulture", "System.Globalization.CultureInfo.CurrentUICulture",
            "System.Globalization.RegionInfo.CurrentRegion", "System.StringComparer.CurrentCulture",
            "System.StringComparer.CurrentCultureIgnoreCase", "System.StringComparison.CurrentCulture",
            "System.StringComparison.CurrentCultureIgnoreCase", "System.DateTime.ToShortDateString",
            "System.DateTime.ToLongDateString", "System.DateTime.ToShortTimeString", "System.DateTime.ToLongTimeString",
        ]),
        // Harmless until the time is read, which is often for a metric only.
        (null,
        [
            "System.Diagnostics.Stopwatch..ctor", "System.Diagnostics.Stopwatch.StartNew",
            "System.Diagnostics.Stopwatch.Start", "System.Diagnostics.Stopwatch.Stop",
            "System.Diagnostics.Stopwatch.Restart", "System.Diagnostics.Stopwatch.Reset", "System.TimeProvider.System",
        ]),
    }.SelectMany(row => row.Names, (row, name) => (name, row.Api)).ToDictionary(row => row.name, row => row.Api);

    public static ForbiddenApi? Find(ISymbol member)
    {
        var type = member.ContainingType;
        if (type is null || type.Inherits("System.Exception")) return null;
        var overload = $"({(member as IMethodSymbol)?.Parameters.FirstOrDefault()?.Name})";
        var types = type.Supertypes().Select(supertype => supertype.FullName()).ToList();
        var members = types.SelectMany(name => new[] { $"{name}.{member.Name}{overload}", $"{name}.{member.Name}" });

        // A constant, such as a member of an enum, is forbidden only by its own name.
        return Find(member is IFieldSymbol { IsConst: true } ? members : members.Concat(NamesOf(type)));
    }

    /// <summary>Whether uses of the type's instances are reported.</summary>
    public static bool Covers(ITypeSymbol? type) =>
        type is not null && (type.Inherits("System.Random") || Find(NamesOf(type)) is not null);

    static ForbiddenApi? Find(IEnumerable<string> names) =>
        names.FirstOrDefault(Table.ContainsKey) is { } name ? Table[name] : null;

    static IEnumerable<string> NamesOf(ITypeSymbol type)
    {
        foreach (var supertype in type.Supertypes()) yield return supertype.FullName();
        for (var space = type.ContainingNamespace; space is not null; space = space.ContainingNamespace)
            yield return space.FullName();
    }
}
