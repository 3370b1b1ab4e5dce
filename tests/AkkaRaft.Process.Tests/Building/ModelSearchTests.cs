namespace AkkaRaft.Process.Tests.Building;

/// <summary>Spin's searches of tests/models. <c>./build.sh models</c> also checks their larger bounds.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class ModelSearchTests
{
    const string Smallest = "tests/models/bootstrap.pml";
    const string CommonFiles = "tests/models/rules.h build/AkkaRaft.Build/Models.cs build/AkkaRaft.Build/ModelCase.cs";

    /// <summary>
    /// A search depends on no code of the product, so its verdict stands until its model changes. The smallest model is
    /// always searched, which tests the verb itself.
    /// </summary>
    [FactWith(Needs.Spin | Needs.Shell)]
    public async Task Each_model_that_changed_since_the_last_release_holds_with_its_rules_and_fails_without_each()
    {
        foreach (var model in RepositoryRoot.Files("tests/models", "*.pml"))
        {
            // Without history git fails too, and the model counts as changed.
            var comparison = await Bash.Run(RepositoryRoot.Folder, $"git cat-file -e {LastRelease.Commit}:{model}; "
                + $"git diff --quiet {LastRelease.Commit} -- {model} {CommonFiles}");
            if (comparison.ExitCode != 0 || model == Smallest || Soak.IsRunning) await Search(model);
        }
    }

    static async Task Search(string model)
    {
        var said = await Bash.Succeeds(RepositoryRoot.Folder,
            $"./build.sh models --quick {Path.GetFileNameWithoutExtension(model)}", Compiling.MostMinutes);

        said.ShouldEndWith($"{ModelTests.Rule().Count(RepositoryRoot.Read(model)) + 2} passed, 0 failed\n");
    }
}
