using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace AkkaRaft.Build;

/// <summary>Counts the outcomes of a test run, and prints its summary.</summary>
/// <param name="verb">The verb that runs these tests.</param>
internal sealed partial class TestResults(string verb = "test")
{
    const int LongestMessage = 2000, SlowestShown = 10;

    static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    readonly List<(string Test, string Reason)> _skipped = [];
    readonly List<string> _failures = [];
    readonly List<(string Test, TimeSpan Took)> _durations = [];
    readonly List<(string Test, string Cause)> _retries = [];
    int _passed;

    public static bool IsCi { get; } =
        "true".Equals(Environment.GetEnvironmentVariable("CI"), StringComparison.OrdinalIgnoreCase);

    /// <summary>In CI this includes the skipped tests.</summary>
    public int Failed => _failures.Count + (IsCi ? _skipped.Count : 0);

    public bool IsEmpty => _passed + _failures.Count + _skipped.Count == 0;

    public void Pass() => _passed++;

    public void Fail(string what)
    {
        Log.Note($"{what}: counted as a failure");
        _failures.Add(what);
    }

    public void Skip(string test, string reason) => _skipped.Add((test, reason));

    /// <summary>A project that crashed is a failure. So is one that ran nothing, unless it may be empty.</summary>
    public void Add(string report, int exitCode, bool mayBeEmpty = false)
    {
        var results = Read(report);
        var failedBefore = _failures.Count;
        foreach (var result in results)
        {
            var test = (string)result.Attribute("testName")!;
            var message = result.Descendants(Trx + "Message").FirstOrDefault()?.Value ?? "no reason was given";
            switch ((string?)result.Attribute("outcome"))
            {
                case "Passed":
                    _passed++;
                    break;
                case "NotExecuted":
                    Skip(test, message);
                    break;
                default:
                    _failures.Add($"{test}\n{message[..Math.Min(message.Length, LongestMessage)]}\n"
                        + $"run it again: ./{Log.Script} {RepeatArguments(test)}");
                    break;
            }

            if (TimeSpan.TryParse((string?)result.Attribute("duration"), CultureInfo.InvariantCulture, out var took))
                _durations.Add((test, took));
            var output = result.Descendants(Trx + "StdOut").FirstOrDefault()?.Value ?? "";
            _retries.AddRange(Retry().Matches(output).Select(retry => (test, retry.Groups["cause"].Value)));

            if (Hunt().Match(output) is { Success: true } hunt)
                Console.WriteLine($"the simulation's seeds, with the faults that it injected: {hunt.Value}");
        }

        if ((results.Count == 0 && !mayBeEmpty) || (exitCode != 0 && _failures.Count == failedBefore))
            Fail($"{Path.GetFileNameWithoutExtension(report)} exited with {exitCode} after {results.Count} tests");
    }

    /// <summary>Ends the build with exit code 1 if a test has failed.</summary>
    public void Print()
    {
        PrintRetries();
        // Last, because a CI service may show only the end of the output.
        foreach (var failure in _failures) Console.WriteLine($"failed: {failure.ReplaceLineEndings("\n  ")}");
        PrintSkipped();
        Console.WriteLine($"{_passed} passed, {Failed} failed");
        if (Failed > 0) throw new BuildException(1);
    }

    public void PrintSlowest()
    {
        if (_durations.Count > 0) Console.WriteLine("the slowest tests:");
        foreach (var (test, took) in _durations.OrderByDescending(one => one.Took).Take(SlowestShown))
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{took.TotalSeconds,7:0.0} s  {test}"));
    }

    /// <summary>A retry is no failure, but it may hide an error that the product should not have returned.</summary>
    public void PrintRetries()
    {
        if (_retries.Count > 0)
            Console.WriteLine("retried requests, whose errors are in the .trx files under artifacts/test:");
        foreach (var ((test, cause), count) in _retries.Order().CountBy(retry => retry))
            Console.WriteLine($"{count,9}  {cause} in {test}");
    }

    public void PrintSkipped()
    {
        foreach (var tests in _skipped.Order().GroupBy(skip => skip.Reason).OrderBy(tests => tests.Key))
        {
            Console.WriteLine($"skipped, {tests.Key}:");
            foreach (var (test, _) in tests) Console.WriteLine($"  {test}");
        }

        if (_skipped.Count > 0)
            Console.WriteLine($"{_skipped.Count} skipped{(IsCi ? ", and counted as failed because CI=true" : "")}");
    }

    /// <summary>A theory's name ends with its arguments, which a filter cannot select.</summary>
    string RepeatArguments(string test) => verb == "test" ? $"test {test.Split('(')[0]}" : verb;

    static List<XElement> Read(string report)
    {
        try
        {
            return [.. XDocument.Load(report).Descendants(Trx + "UnitTestResult")];
        }
        catch (Exception failure) when (failure is IOException or System.Xml.XmlException)
        {
            return [];
        }
    }

    // Written by Patiently, in the process tests.
    [GeneratedRegex(@"^retry after (?<cause>\w+)", RegexOptions.Multiline)]
    private static partial Regex Retry();

    [GeneratedRegex(@"(?<=hunt: together: )[^\r\n]*")]
    private static partial Regex Hunt();
}
