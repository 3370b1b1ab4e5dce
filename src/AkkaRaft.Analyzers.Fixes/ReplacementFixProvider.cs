using System.Composition;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Simplification;

namespace AkkaRaft.Analyzers.Fixes;

/// <summary>Replaces the expression at a diagnostic by the equivalent that the analyzer has attached to it.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp), Shared]
public sealed class ReplacementFixProvider : CodeFixProvider
{
    /// <inheritdoc />
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = [.. Rules.All.Select(rule => rule.Id)];

    /// <inheritdoc />
    public override FixAllProvider GetFixAllProvider() => WellKnownFixAllProviders.BatchFixer;

    /// <inheritdoc />
    public override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        var root = await context.Document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false);
        if (root?.FindNode(context.Span, getInnermostNodeForTie: true) is not ExpressionSyntax old) return;
        foreach (var diagnostic in context.Diagnostics)
        {
            if (Fix.Of(diagnostic) is not { } fix) continue;
            var action = CodeAction.Create(fix.Title,
                _ => Task.FromResult(context.Document.WithSyntaxRoot(root.ReplaceNode(old, Parse(fix, old)))),
                equivalenceKey: diagnostic.Id);
            context.RegisterCodeFix(action, diagnostic);
        }
    }

    static ExpressionSyntax Parse(Fix fix, ExpressionSyntax old)
    {
        var parsed = old.Parent is TypeArgumentListSyntax
            ? SyntaxFactory.ParseTypeName(fix.Replacement)
            : SyntaxFactory.ParseExpression(fix.Replacement);

        // Only the names that the analyzer has qualified are shortened; the user's own code stays as it is.
        var qualified = parsed.DescendantNodes().OfType<MemberAccessExpressionSyntax>()
            .Where(name => name.GetFirstToken().IsKind(SyntaxKind.GlobalKeyword));
        return parsed.ReplaceNodes(qualified, (_, name) => name.WithAdditionalAnnotations(Simplifier.Annotation))
            .WithTriviaFrom(old);
    }
}
