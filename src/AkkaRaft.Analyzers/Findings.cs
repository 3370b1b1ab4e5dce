using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers;

/// <summary>Collects diagnostics, each once.</summary>
internal sealed class Findings
{
    const int MaxQuoteLength = 60;

    // Keyed by start position, so that a chain such as Task.Run(..).Wait() is one finding, as is code that several
    // handlers call.
    readonly Dictionary<(string Rule, SyntaxTree Tree, int Start), Diagnostic> _found = [];

    public IEnumerable<Diagnostic> All => _found.Values;

    /// <summary>Reports an operation that a handler depends on. An uncertain finding is at most a warning.</summary>
    public void Add(DiagnosticDescriptor rule, Site site, string? subject = null, Fix? fix = null,
        bool certain = true) =>
        Add(rule, site.Handler, site.Operation.Syntax, subject, fix, certain && site.Reach == Reach.Direct);

    public void Add(DiagnosticDescriptor rule, Handler handler, SyntaxNode at, string? subject = null, Fix? fix = null,
        bool certain = true)
    {
        var severity = certain ? rule.DefaultSeverity : DiagnosticSeverity.Warning;
        Add(Diagnostic.Create(rule, at.GetLocation(), severity, null, fix?.Properties,
            Quote(subject ?? at.ToString()), handler.Name, handler.Advice));
    }

    public void Add(Diagnostic diagnostic)
    {
        var key = (diagnostic.Id, diagnostic.Location.SourceTree!, diagnostic.Location.SourceSpan.Start);
        if (!_found.TryGetValue(key, out var known) || Rank(diagnostic).CompareTo(Rank(known)) > 0)
            _found[key] = diagnostic;
    }

    static (DiagnosticSeverity, bool, int) Rank(Diagnostic diagnostic) =>
        (diagnostic.Severity, Fix.Of(diagnostic) is not null, -diagnostic.Location.SourceSpan.Length);

    static string Quote(string code)
    {
        var line = string.Join(" ", code.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return line.Length <= MaxQuoteLength ? line : line.Substring(0, MaxQuoteLength) + "...";
    }
}
