using System.Text.RegularExpressions;
using AkkaRaft.Analyzers.Fixes;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>Compiles source text against the running framework and the real library, and analyzes it.</summary>
internal static class Snippet
{
    const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.Collections.Immutable;
        global using System.Diagnostics;
        global using System.Globalization;
        global using System.IO;
        global using System.Linq;
        global using System.Text;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Akka.Actor;
        global using Akka.Event;
        global using AkkaRaft;
        global using Microsoft.Extensions.Caching.Memory;
        global using Microsoft.Extensions.Options;
        """;

    static readonly Regex Marks = new(@"\[\|(.*?)\|\]", RegexOptions.Singleline);

    static readonly Project Empty = new AdhocWorkspace().AddProject("Snippet", LanguageNames.CSharp)
        .WithParseOptions(new CSharpParseOptions(LanguageVersion.Preview))
        .WithCompilationOptions(new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary,
            nullableContextOptions: NullableContextOptions.Enable))
        .WithMetadataReferences(((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Regex.IsMatch(Path.GetFileName(path), @"^(System|netstandard|Akka|Microsoft\.Extensions)")
                && !Regex.IsMatch(Path.GetFileName(path), @"Test|Analyzers|Linq\.Async\.|Interactive"))
            .Select(path => MetadataReference.CreateFromFile(path)))
        .AddDocument("Usings.cs", Usings).Project;

    /// <summary>The analyzer's diagnostics for source files that compile, in the order of the text.</summary>
    public static Task<IReadOnlyList<Diagnostic>> Analyze(params string[] files) => Analyze(ProjectOf(files));

    /// <summary>Asserts that the rule reports exactly the spans between [| and |], and no other rule reports.</summary>
    public static async Task ShouldReport(string rule, string marked)
    {
        var found = await Analyze(Unmarked(marked));
        found.Select(diagnostic => $"{diagnostic.Id} {TextOf(diagnostic)}")
            .ShouldBe(Marks.Matches(marked).Select(mark => $"{rule} {mark.Groups[1].Value}"));
    }

    public static string Unmarked(string marked) => Marks.Replace(marked, "$1");

    /// <summary>The source after the fix of its only diagnostic, which must leave none; null without a fix.</summary>
    public static async Task<string?> Fixed(string source)
    {
        var project = ProjectOf(source);
        var diagnostic = (await Analyze(project)).ShouldHaveSingleItem();
        var document = project.GetDocument(diagnostic.Location.SourceTree)!;
        List<CodeAction> actions = [];
        await new ReplacementFixProvider().RegisterCodeFixesAsync(
            new CodeFixContext(document, diagnostic, (action, _) => actions.Add(action), default));
        if (actions.Count == 0) return null;

        var change = (await actions.Single().GetOperationsAsync(default)).OfType<ApplyChangesOperation>().Single();
        var text = (await change.ChangedSolution.GetDocument(document.Id)!.GetTextAsync()).ToString();
        (await Analyze(text)).ShouldBeEmpty();
        return text;
    }

    /// <summary>The diagnostics for text that may not compile, as while it is typed.</summary>
    public static Task<IReadOnlyList<Diagnostic>> AnalyzeBroken(string source) =>
        Analyze(ProjectOf(source), mustCompile: false);

    static Project ProjectOf(params string[] files) =>
        files.Index().Aggregate(Empty, (project, file) => project.AddDocument($"{file.Index}.cs", file.Item).Project);

    static async Task<IReadOnlyList<Diagnostic>> Analyze(Project project, bool mustCompile = true)
    {
        var compilation = (await project.GetCompilationAsync())!;
        var all = await compilation.WithAnalyzers([new StateMachineAnalyzer()]).GetAllDiagnosticsAsync();
        var compiler = all.ToLookup(diagnostic => diagnostic.Id.StartsWith("CS", StringComparison.Ordinal));
        if (mustCompile) compiler[true].Where(found => found.Severity == DiagnosticSeverity.Error).ShouldBeEmpty();
        compiler[false].Where(found => found.Id == "AD0001").Select(crash => crash.ToString()).ShouldBeEmpty();
        return [.. compiler[false].OrderBy(found => (found.Location.SourceSpan.Start, found.Id))];
    }

    static string TextOf(Diagnostic diagnostic) =>
        diagnostic.Location.SourceTree!.GetText().ToString(diagnostic.Location.SourceSpan);
}
