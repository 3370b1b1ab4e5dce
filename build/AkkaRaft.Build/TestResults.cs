using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace AkkaRaft.Build;

/// <summary>Counts the outcomes of a test run, and prints its summary.</summary>
/// <param name="verb">The verb that runs these tests.</param>
internal sealed partial class TestResults(string verb = "test")
{
    const int LongestMessage = 2000;

    static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    readonly List<(string Test, string Reason)> _skipped = [];
    readonly List<string> _failures = [];
    readonly bool _isCi = "true".Equals(Environment.GetEnvironmentVariable("CI"), StringComparison.OrdinalIgnoreCase);
    int _passed;

    /// <summary>In CI this includes the skipped tests.</summary>
    public int Failed => _failures.Count + (_isCi ? _skipped.Count : 0);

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

            // The seeds that the simulation used, and their statistics.
            foreach (Match hunt in Hunt().Matches(result.Value)) Console.WriteLine(hunt.Value);
        }

        if ((results.Count == 0 && !mayBeEmpty) || (exitCode != 0 && _failures.Count == failedBefore))
            Fail($"{Path.GetFileNameWithoutExtension(report)} exited with {exitCode} after {results.Count} tests");
    }

    /// <summary>Ends the build with exit code 1 if a test has failed.</summary>
    public void Print()
    {
        // Last, because a CI service may show only the end of the output.
        foreach (var failure in _failures) Console.WriteLine($"failed: {failure.ReplaceLineEndings("\n  ")}");
        PrintSkipped();
        Console.WriteLine($"{_passed} passed, {Failed} failed");
        if (Failed > 0) throw new BuildException(1);
    }

    public void PrintSkipped()
    {
        foreach (var tests in _skipped.Order().GroupBy(skip => skip.Reason).OrderBy(tests => tests.Key))
        {
            Console.WriteLine($"skipped, {tests.Key}:");
            foreach (var (test, _) in tests) Console.WriteLine($"  {test}");
        }

        if (_skipped.Count > 0)
            Console.WriteLine($"{_skipped.Count} skipped{(_isCi ? ", and counted as failed because CI=true" : "")}");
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

    [GeneratedRegex(@"hunt: [^\r\n]*")]
    private static partial Regex Hunt();
}
