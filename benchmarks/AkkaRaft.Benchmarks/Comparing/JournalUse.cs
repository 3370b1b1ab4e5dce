using AkkaRaft.Storage;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// A running node's WAL use. <c>Events</c> includes deleted ones, and <c>FileBytes</c> preallocated space.
/// </summary>
internal sealed record JournalUse(long Events, long FileBytes)
{
    public static JournalUse Of(string dataFolder)
    {
        var found = Read(dataFolder);
        return new JournalUse(LogOf(found).Highest, found.Segments.Sum(segment => (long)segment.Bytes));
    }

    /// <summary>Of the events written since then and still there.</summary>
    public static double BytesPerEvent(string dataFolder, JournalUse before) =>
        LogOf(Read(dataFolder)).Events.ToArray().Where(place => place.Sequence > before.Events)
            .Select(place => (double)place.Length).DefaultIfEmpty(double.NaN).Average();

    static EventStream LogOf(WalScan found) => found.Contents.Streams.Single(stream => stream.Name == "log");

    // A segment may be deleted while it is read.
    static WalScan Read(string dataFolder)
    {
        for (var left = 20; ; left--)
        {
            try
            {
                var found = WalScan.Read(new DiskFolder(WalStorage.FolderIn(dataFolder)));
                found.Close();
                return found;
            }
            catch (FileNotFoundException) when (left > 0)
            {
            }
        }
    }
}
