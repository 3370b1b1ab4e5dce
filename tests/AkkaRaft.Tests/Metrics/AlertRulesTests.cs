using System.Diagnostics;
using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Metrics;

/// <summary>samples/deploy/alerts.yml, as Prometheus evaluates it. The build installs promtool.</summary>
public sealed class AlertRulesTests
{
    static readonly string Folder = RepositoryRoot.PathOf("samples", "deploy");

    [TheoryWith(Needs.Promtool), Slow]
    [InlineData("check rules --lint-fatal alerts.yml"), InlineData("test rules alerts.test.yml")]
    public async Task Promtool_accepts(string arguments)
    {
        using var promtool = Process.Start(new ProcessStartInfo("promtool", arguments)
            { WorkingDirectory = Folder, RedirectStandardOutput = true, RedirectStandardError = true })!;

        var output = await Task.WhenAll(promtool.StandardOutput.ReadToEndAsync(),
            promtool.StandardError.ReadToEndAsync());
        await promtool.WaitForExitAsync();

        promtool.ExitCode.ShouldBe(0, string.Concat(output));
    }

    [Theory]
    [InlineData("samples/deploy/alerts.test.yml"), InlineData("docs/monitoring.md")]
    public void Each_alert_is_tested_and_explained(string file)
    {
        var alerts = Regex.Matches(RepositoryRoot.Read("samples", "deploy", "alerts.yml"), @"- alert: (\w+)");

        alerts.ShouldNotBeEmpty();
        foreach (Match alert in alerts) RepositoryRoot.Read(file).ShouldContain(alert.Groups[1].Value);
    }
}
