using AkkaRaft.Benchmarks.Contenders.Template;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Compares the service of <c>dotnet new akkaraft</c>, published without tuning, with a tuned one.</summary>
internal static class TemplateBar
{
    const double Goal = 0.8;

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, string? workshop = null)
    {
        workshop ??= Path.Combine(run.Folder, "workshop");
        await using var both = new SideBySide(run,
            new TemplateContender(isTuned: false, workshop), new TemplateContender(isTuned: true, workshop));
        const string Service = "`dotnet new akkaraft` as published";
        return await both.Compare(
            new($"{Service}: HTTP writes/s, 1000 in flight", LoadKind.Write, 1000, Goal),
            new($"{Service}: HTTP writes/s, 100 in flight", LoadKind.Write, 100, Goal),
            new($"{Service}: HTTP reads/s, 100 in flight", LoadKind.Read, 100, Goal));
    }
}
