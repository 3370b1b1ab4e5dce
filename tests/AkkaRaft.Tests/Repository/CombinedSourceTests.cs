using System.Reflection;
using AkkaRaft.Mutants;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AkkaRaft.Tests.Repository;

public sealed class CombinedSourceTests
{
    /// <summary>Each kind of member adds one letter to the result of <c>Run</c>.</summary>
    const string Source = """
        using System.Collections.Generic;
        using System.Threading.Tasks;

        public sealed class Letters
        {
            const string End = ".";
            string _text;

            Letters() => _text = "a";

            string Property => "b";

            string Accessors { get => "c"; set => _text += value + "d"; }

            public static string Run()
            {
                var letters = new Letters();
                letters.Accessors = letters.Property + letters.Accessors;
                letters.Add();
                letters.AddLater().Wait();
                return letters._text + Later().Result + string.Concat(Iterator()) + Local() + End;

                static string Local() => "i";
            }

            void Add() => _text += "e";

            async Task AddLater() => _text += await Task.FromResult("f");

            static async Task<string> Later() => await Task.FromResult("g");

            static IEnumerable<string> Iterator() { yield return "h"; }

            static string Never() => throw new System.Exception("j");
        }
        """;

    static readonly (string Name, string Source)[] Mutants =
    [
        .. "abcdefghij".Select(letter => ($"{letter}", Source.Replace($"\"{letter}\"", "\"_\""))),
        ("a-and-h", Source.Replace("\"a\"", "\"A\"").Replace("\"h\"", "\"H\"")),
    ];

    [Theory, Slow]
    [InlineData("", "abcdefghi."), InlineData("a", "_bcdefghi."), InlineData("b", "a_cdefghi.")]
    [InlineData("c", "ab_defghi."), InlineData("d", "abc_efghi."), InlineData("e", "abcd_fghi.")]
    [InlineData("f", "abcde_ghi."), InlineData("g", "abcdef_hi."), InlineData("h", "abcdefg_i.")]
    [InlineData("i", "abcdefgh_."), InlineData("a-and-h", "AbcdefgHi.")]
    public void Only_the_selected_mutant_runs(string selected, string result)
    {
        var combined = new CombinedSource(Source);
        Mutants.ShouldAllBe(mutant => combined.CanHold(mutant.Source));
        using var library = new MemoryStream();

        var built = Compile(combined.With(Mutants), selected).Emit(library);

        built.Success.ShouldBeTrue(string.Join('\n', built.Diagnostics));
        Assembly.Load(library.ToArray()).GetType("Letters")!.GetMethod("Run")!.Invoke(null, null).ShouldBe(result);
    }

    [Theory, InlineData("\".\"", "\"!\""), InlineData("void Add()", "void Add(int times = 1)")]
    [InlineData("string _text;", "string _text; void More() { }")]
    public void A_change_outside_the_bodies_needs_a_build_of_its_own(string old, string changed) =>
        new CombinedSource(Source).CanHold(Source.Replace(old, changed)).ShouldBeFalse();

    [Fact]
    public void A_compiler_error_names_its_mutant()
    {
        var source = new CombinedSource(Source).With([.. Mutants, ("N1-broken", Source.Replace("\"b\"", "missing"))]);

        Compile(source, "").GetDiagnostics().Where(problem => problem.Severity == DiagnosticSeverity.Error)
            .ShouldHaveSingleItem().ToString().ShouldStartWith("N1-broken(");
    }

    /// <summary>The compiled code gets an environment of its own, because other tests share this process.</summary>
    static CSharpCompilation Compile(string source, string selected) => CSharpCompilation.Create("letters",
        [
            CSharpSyntaxTree.ParseText(source, path: "Letters.cs"),
            CSharpSyntaxTree.ParseText($$"""
                namespace System;

                static class Environment
                {
                    public static string GetEnvironmentVariable(string name) =>
                        name == "{{CombinedSource.Variable}}" ? "{{selected}}" : null;
                }
                """),
        ],
        [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)],
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
}
