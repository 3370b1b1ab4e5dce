namespace AkkaRaft.Tests.Storage.Files;

/// <summary>The Windows code path, with simulated results of MoveFileEx.</summary>
public sealed class DurableRenameTests
{
    readonly List<int> _flags = [];
    TimeSpan _paused;

    [Theory]
    [InlineData(true, 0x9), InlineData(false, 0x8)]
    public void A_rename_is_written_through_and_retried_while_the_file_is_open_elsewhere(bool overwrite, int flags)
    {
        Move(overwrite, 5, 32, 33, 0);

        _flags.ShouldBe([flags, flags, flags, flags]);
    }

    [Fact]
    public void A_file_that_stays_open_is_an_error_that_says_what_to_do()
    {
        var failed = Should.Throw<IOException>(() => Move(overwrite: true, 32));

        failed.Message.ShouldStartWith("The file vote.partial cannot be renamed to vote: ");
        failed.Message.ShouldContain("exclude the folder from virus scanners");
        _paused.ShouldBe(TimeSpan.FromMilliseconds(2046));
    }

    [Fact]
    public void A_name_that_is_taken_is_not_retried()
    {
        Should.Throw<IOException>(() => Move(overwrite: false, 183)).HResult.ShouldBe(unchecked((int)0x800700B7));

        _flags.Count.ShouldBe(1);
    }

    [Fact]
    public void The_library_renames_files_in_no_other_way() =>
        Directory.GetFiles(RepositoryRoot.PathOf("src", "AkkaRaft"), "*.cs", SearchOption.AllDirectories)
            .Where(file => File.ReadAllText(file).Contains(" File.Move(", StringComparison.Ordinal))
            .Select(Path.GetFileName).ShouldBe(["DurableRename.cs"]);

    // The last error repeats.
    void Move(bool overwrite, params int[] errors) =>
        DurableRename.MoveOnWindows("vote.partial", "vote", overwrite, flags =>
        {
            _flags.Add(flags);
            return errors[Math.Min(_flags.Count, errors.Length) - 1];
        }, pause => _paused += pause);
}
