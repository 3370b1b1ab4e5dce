namespace AkkaRaft.Storage;

/// <summary>
/// The part of <see cref="WalStorage"/> that the tool of release 0.4 calls by this name. The samples of that release
/// compile the tool's source, so a program that was copied from them needs it to build against newer packages.
/// </summary>
internal static class LogStorage
{
    public static string FolderIn(string dataDir) => WalStorage.FolderIn(dataDir);
}
