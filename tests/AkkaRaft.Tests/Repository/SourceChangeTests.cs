using AkkaRaft.Mutants;

namespace AkkaRaft.Tests.Repository;

public sealed class SourceChangeTests
{
    const string Source = """
        void Step()
        {
            // Ask first.
            if (isOpen) Close("http://here");   // and go
            Leave();
        }
        """;

    [Fact]
    public void Comments_indentation_and_line_breaks_do_not_count()
    {
        const string Other = """
            /* The same. */ void Step() {
              if (isOpen)
                // Other words.
                Close("http://here"); Leave();
            }
            """;
        var change = Change(" {", "-    if (isOpen) Close(\"http://here\");   // once", "+    Close(\"\");");

        BareCode.Of(change.ApplyTo(Source)).ShouldBe("voidStep(){Close(\"\");Leave();}");
        BareCode.Of(change.ApplyTo(Other)).ShouldBe("voidStep(){Close(\"\");Leave();}");
    }

    [Fact]
    public void What_does_not_change_stays_as_it_is()
    {
        var change = Change(" {", "+    Look();", "     if (isOpen) Close(\"http://here\");", "-    Leave();");

        var changed = change.ApplyTo(Source);

        changed.ShouldStartWith("void Step()\n{\n    Look();\n");
        changed.ShouldContain("\n    // Ask first.\n    if (isOpen) Close(\"http://here\");   // and go\n");
        BareCode.Of(changed).ShouldBe("voidStep(){Look();if(isOpen)Close(\"http://here\");}");
    }

    [Fact]
    public void Code_that_is_not_there_is_an_error() =>
        Should.Throw<DoesNotApplyException>(() => Change("-    Stay();").ApplyTo(Source))
            .Message.ShouldContain("does not have these lines");

    [Fact]
    public void Code_that_occurs_twice_is_an_error() =>
        Should.Throw<DoesNotApplyException>(() => Change("-    Leave();").ApplyTo(Source + Source))
            .Message.ShouldContain("in several places");

    [Fact]
    public void What_git_writes_is_read_without_folders_and_numbers()
    {
        string[] diff =
        [
            "# B01: what.", "# Rule: which.", "diff --git a/src/AkkaRaft/Node/A.cs b/src/AkkaRaft/Node/A.cs",
            "index 1..2 100644", "--- a/src/AkkaRaft/Node/A.cs", "+++ b/src/AkkaRaft/Node/A.cs",
            "@@ -1,2 +1,2 @@ class A", " one", "-two", "@@ -9 +9 @@", "+ten",
            "diff --git a/src/AkkaRaft/B.cs b/src/AkkaRaft/B.cs",
            "--- a/src/AkkaRaft/B.cs", "+++ b/src/AkkaRaft/B.cs", "@@ -1 +1 @@", "-three", "",
        ];

        var changes = SourceChange.ReadAll(diff);

        changes.Select(change => change.File).ShouldBe(["A.cs", "B.cs"]);
        changes[0].Hunks.ShouldBe([[" one", "-two"], ["+ten"]]);
        changes[1].Hunks.ShouldBe([["-three"]]);
    }

    [Theory]
    [InlineData("A.cs", "AkkaRaft"), InlineData("b/src/AkkaRaft/Node/A.cs", "AkkaRaft")]
    [InlineData("b/src/AkkaRaft.Persistence/Machine/A.cs", "AkkaRaft.Persistence")]
    public void The_path_names_the_library(string path, string library) =>
        SourceChange.ReadAll([$"+++ {path}", "@@", "-one"]).ShouldHaveSingleItem().Library.ShouldBe(library);

    static SourceChange Change(params string[] hunk) => new("AkkaRaft", "A.cs", [hunk]);
}
