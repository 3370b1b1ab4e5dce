using System.Globalization;
using System.Text;
using System.Text.Json;
using AkkaRaft.Benchmarks.Comparing;

namespace AkkaRaft.Benchmarks.Bars;

internal sealed record BarReport(string Command, DateTimeOffset Begun, IReadOnlyList<BarResult> Results,
    IReadOnlyList<string> Notes)
{
    static readonly JsonSerializerOptions s_json = new() { WriteIndented = true };

    public string ToMarkdown()
    {
        var text = new StringBuilder();
        text.AppendLine("| work | goal | seen | |");
        text.AppendLine("|---|---|---|---|");
        foreach (var result in Results) text.AppendLine(CultureInfo.InvariantCulture, $"| {result.Work} | {result.Bar} | {result.Seen} | {(result.Met switch { true => "met", false => "**missed**", null => "" })} |");
        return text.ToString();
    }

    public string ToJson() =>
        JsonSerializer.Serialize(new { Command, Begun, Machine = ComparisonResult.Machine(), Results, Notes }, s_json);
}
