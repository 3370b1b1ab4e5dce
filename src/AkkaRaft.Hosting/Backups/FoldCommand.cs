using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Akka.Actor;
using AkkaRaft.Hosting.Commands;

namespace AkkaRaft.Hosting.Backups;

/// <summary>What a fold needs of the program that runs it.</summary>
internal sealed record FoldSubject(RaftArchive Archive, ActorSystem System, Props? Machine, RaftSettings Settings);

/// <summary>The command <c>fold</c>, of a service and of the tool.</summary>
internal sealed partial class FoldCommand
{
    readonly Argument<string> _file = new("file")
        { Description = "The backup file to write. It appears only when it is complete." };

    readonly Option<long?> _before = new("--before")
        { Description = "Restore the state just before this entry, such as a bad command.", HelpName = "INDEX" };

    readonly Option<long?> _to = new("--to")
        { Description = "Restore the state after this entry.", HelpName = "INDEX" };

    readonly Option<DateTimeOffset?> _at =
        TimeOption("--at", "Restore the state after all entries up to and including this time.");

    readonly Option<bool> _latest = new("--latest") { Description = "Restore all that the archive has." };
    readonly Option<bool> _force = new("--force") { Description = "Replace an existing file." };

    readonly Option<bool> _accept = new("--accept-changed-replay")
        { Description = "Continue although this build may compute another state than the group had." };

    public Option<string?> Archive { get; } = new("--archive")
    {
        Description = "The folder, s3:// or azure:// location of the backups and the log archive.",
        HelpName = "LOCATION",
    };

    public Option<string?> Cluster { get; } = new("--cluster")
        { Description = "The cluster that wrote the archive.", HelpName = "NAME" };

    public Option<string?> Group { get; } = new("--group")
        { Description = "The group, if there are several.", HelpName = "NAME" };

    public Option<string?> Chain { get; } = new("--chain")
        { Description = "The chain, if several have the point. The command archive lists them.", HelpName = "ID" };

    /// <summary>An option for a time, which must name its zone: a wrong guess would restore the wrong state.</summary>
    public static Option<DateTimeOffset?> TimeOption(string name, string description) => new(name)
    {
        Description = $"{description} Such as 2030-01-31T14:05:00Z or 2030-01-31T15:05+01:00.",
        HelpName = "TIME", CustomParser = ParseTime,
    };

    /// <param name="open">Opens the archive. It throws <see cref="FormatException"/> for a wrong option.</param>
    /// <param name="cancellation">Ends the command.</param>
    public Command Create(Func<ParseResult, Task<FoldSubject>> open, CancellationToken cancellation)
    {
        var command = new Command("fold", "Writes a backup file with the state at one point of the log archive, for "
            + "restore. Needs no running node. Exit code 1 if the file already exists, 3 if none was written.")
        {
            _file, _before, _to, _at, _latest, Archive, Cluster, Group, Chain, _force, _accept,
        };
        command.Validators.Add(result =>
        {
            if (new Option[] { _before, _to, _at, _latest }.Count(
                option => result.GetResult(option) is { Implicit: false }) != 1)
                result.AddError("Name one point: --before INDEX, --to INDEX, --at TIME or --latest.");
        });
        command.SetAction((result, _) => Run(result, open, cancellation));
        return command;
    }

    static DateTimeOffset? ParseTime(ArgumentResult argument)
    {
        var text = argument.Tokens[0].Value;
        string[] formats = [.. from time in (string[])["HH:mm", "HH:mm:ss.FFFFFFF"]
            from zone in (string[])["'Z'", "'UTC'", "zzz", "zz"] select $"yyyy-MM-dd'T'{time}{zone}"];
        var plain = Surplus().Replace(text.ToUpperInvariant(), "").Replace(' ', 'T').Replace(',', '.');
        if (DateTimeOffset.TryParseExact(plain, formats, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out var parsed)) return parsed;
        argument.AddError($"\"{text}\" is not a time with a date and a zone, such as 2030-01-31T14:05:00Z.");
        return null;
    }

    // Decimals beyond the seven that .NET reads, and a space before the zone.
    [GeneratedRegex("(?<=[.,][0-9]{7})[0-9]+| (?=[-+ZU])")]
    private static partial Regex Surplus();

    async Task<int> Run(ParseResult result, Func<ParseResult, Task<FoldSubject>> open, CancellationToken cancellation)
    {
        var point = (result.GetValue(_before) - 1 ?? result.GetValue(_to)) is { } index
            ? RaftRestorePoint.At(new LogIndex(index))
            : result.GetValue(_at) is { } time ? RaftRestorePoint.At(time) : RaftRestorePoint.Latest;
        var (file, bar) = (result.GetRequiredValue(_file), new ProgressBar(Console.Error, !Console.IsErrorRedirected));
        try
        {
            var (archive, system, machine, settings) = await open(result).NoContext();
            var options = new RaftFoldOptions
            {
                Settings = settings, Overwrite = result.GetValue(_force), Progress = bar,
                AcceptChangedReplay = result.GetValue(_accept),
            };
            var folded = await archive.Fold(system, machine,
                point with { Chain = result.GetValue(Chain) }, file, options, cancellation).NoContext();
            foreach (var warning in folded.Warnings) bar.Say($"Warning: {warning}");
            Console.WriteLine($"{file}: {folded}");
            bar.Say($"To check it before a restore: akkaraft state {file} --table NAME");
            return ServiceExit.Done;
        }
        catch (Exception failed) when (failed is RaftException or FormatException or ArgumentException
            or InvalidOperationException or OperationCanceledException)
        {
            bar.Say(failed is OperationCanceledException ? "Interrupted. Nothing was written." : failed.Message);
            return (failed as RaftBackupException)?.Failure == RaftBackupFailure.FileExists
                ? ServiceExit.DataSaysNo
                : ServiceExit.Failed;
        }
    }
}
