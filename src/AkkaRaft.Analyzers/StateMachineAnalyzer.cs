using AkkaRaft.Analyzers.Checks;
using AkkaRaft.Analyzers.Flow;
using Microsoft.CodeAnalysis.Diagnostics;

namespace AkkaRaft.Analyzers;

/// <summary>Finds nondeterminism, lost writes and wrong result types in state machines (docs/analyzer.md).</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StateMachineAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc />
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => Rules.All;

    /// <inheritdoc />
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName(Library.Machine) is null) return;

            // Handlers call into other files, so all are analyzed at once. Each file then reports its share: an IDE
            // shows diagnostics of a whole compilation only after a build, and offers no fixes for them.
            var gate = new object();
            ILookup<SyntaxTree?, Diagnostic>? found = null;
            start.RegisterSemanticModelAction(file =>
            {
                lock (gate) found ??= Analyze(start.Compilation, file.CancellationToken);
                foreach (var diagnostic in found[file.SemanticModel.SyntaxTree]) file.ReportDiagnostic(diagnostic);
            });
            start.RegisterOperationAction(ResultChecks.CheckCaller, OperationKind.Invocation);
        });
    }

    static ILookup<SyntaxTree?, Diagnostic> Analyze(Compilation compilation, CancellationToken stop)
    {
        var code = new SourceCode(compilation, stop);
        var mutations = new Mutations(code);
        var logging = new Logging(code);
        var findings = new Findings();
        var results = new ResultChecks(code, findings);
        var apis = new ApiChecks(mutations, logging, findings);
        var culture = new CultureChecks(logging, findings);
        var order = new HashOrderChecks(code, logging, findings);
        var fields = new FieldChecks(code, logging, findings);
        var tables = new TableChecks(code, mutations, fields, findings);
        var times = new LocalTimeChecks(code, findings);
        var updates = new LostUpdateChecks(code, mutations, findings);
        var caches = new CacheChecks(code, mutations, logging, findings);
        // Code that several handlers share is checked once for each combination that affects the verdict.
        var seen = new HashSet<(IOperation, Reach, HandlerKind, bool, bool, bool, bool)>();
        var walks = new List<(Handler Handler, List<Site> Sites)>();

        foreach (var handler in Handler.AllIn(code))
        {
            results.Check(handler);
            tables.CheckMethodGroup(handler);
            var sites = new HandlerWalk(code, logging, handler).Sites().ToList();
            foreach (var site in sites)
            {
                stop.ThrowIfCancellationRequested();
                if (!seen.Add((site.Operation, site.Reach, handler.Kind, handler.HasTables, handler.IsTransactional,
                    handler.HasIdentityMap, handler.IsLongQuery))) continue;
                apis.Check(site);
                tables.Check(site);
                caches.Collect(site);
                if (handler.Kind == HandlerKind.Command) updates.Check(site);
                if (handler.IsTransactional) times.Check(site);
                if (!handler.IsDeterministic) continue;
                culture.Check(site);
                order.Check(site);
            }

            walks.Add((handler, sites));
        }

        foreach (var (handler, sites) in walks) caches.Check(handler, sites);
        fields.Report(walks.SelectMany(walk => walk.Sites));
        var deployments = new DeploymentChecks(code, logging, findings);
        foreach (var type in code.Types) deployments.Check(type);
        return findings.All.ToLookup(diagnostic => diagnostic.Location.SourceTree);
    }
}
