namespace AkkaRaft.Build;

/// <summary>The last published release, whose programs keep working and upgrade in place (tests/released).</summary>
public static class LastRelease
{
    /// <summary>Its major and minor version.</summary>
    public const string Number = "0.6";

    /// <summary>The commit that it was built from.</summary>
    public const string Commit = "2be19108fedae391871c7210ea79c691009d66c9";

    /// <summary>The newest format that it reads.</summary>
    public const int Format = 7;

    /// <summary>Provides its programs before the tests start, so no compiler runs beside them.</summary>
    internal static async Task<bool> Build(Shell shell) =>
        await shell.Run("bash", ["tests/released/build-programs.sh", Commit], Console.Error) == 0;
}
