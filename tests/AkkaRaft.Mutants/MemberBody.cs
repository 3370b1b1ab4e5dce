using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace AkkaRaft.Mutants;

/// <summary>The code of a method, constructor, operator, accessor or property.</summary>
/// <param name="Span">Its place in the file, including the arrow and the semicolon of an expression body.</param>
/// <param name="Block">The same code as statements in braces.</param>
/// <param name="NeedsGetter">Whether the block must be put into a <c>get</c> accessor.</param>
internal sealed record MemberBody(TextSpan Span, string Block, bool NeedsGetter = false)
{
    /// <summary>In the order of the file. Lambdas and local functions are a part of their member's body.</summary>
    public static IReadOnlyList<MemberBody> AllIn(string source) =>
    [
        .. CSharpSyntaxTree.ParseText(source, new CSharpParseOptions(LanguageVersion.Preview)).GetRoot()
            .DescendantNodes(node => Of(node) is null).Select(Of).OfType<MemberBody>(),
    ];

    static MemberBody? Of(SyntaxNode node) => node switch
    {
        BlockSyntax { Parent: BaseMethodDeclarationSyntax or AccessorDeclarationSyntax } =>
            new MemberBody(node.Span, node.ToString()),
        ArrowExpressionClauseSyntax { Parent: { } member and not LocalFunctionStatementSyntax, Expression: var code } =>
            new MemberBody(TextSpan.FromBounds(node.SpanStart, member.Span.End),
                ReturnsValue(member) && code is not ThrowExpressionSyntax ? $"{{ return {code}; }}" : $"{{ {code}; }}",
                NeedsGetter: member is BasePropertyDeclarationSyntax),
        _ => null,
    };

    static bool ReturnsValue(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method when method.Modifiers.Any(SyntaxKind.AsyncKeyword) =>
            method.ReturnType.ToString().EndsWith('>'),
        MethodDeclarationSyntax method => method.ReturnType.ToString() != "void",
        AccessorDeclarationSyntax accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration),
        _ => member is not (ConstructorDeclarationSyntax or DestructorDeclarationSyntax),
    };
}
