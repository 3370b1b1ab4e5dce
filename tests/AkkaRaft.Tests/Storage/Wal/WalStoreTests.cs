using System.Collections.Concurrent;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Wal;

/// <summary>Who may use the log's folder, and until when.</summary>
public sealed class WalStoreTests : IDisposable
{
    readonly TempFolder _folder = new();
    readonly WalStore _store;

    public WalStoreTests() => _store = new WalStore(new DiskFolder(_folder.Path), DrivenLog.Sizes, () => 1);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Groups_that_leave_while_the_disk_hangs_release_the_folder_when_it_answers()
    {
        var groups = new[] { new WalGroup("c/one/1", 1), new WalGroup("c/two/1", 2) };
        foreach (var group in groups) _store.Join(group, () => FolderLock.Take(_folder.Path));

        _store.Gate.Enter();   // as the plug-in does while it syncs
        try
        {
            var leaving = groups.Select(group => new Thread(() => _store.Leave(group))).ToList();
            leaving.ForEach(thread => thread.Start());
            leaving.ForEach(thread => thread.Join());
            IsLocked().ShouldBeTrue();
            _store.RemoveLeavers();
        }
        finally
        {
            _store.Gate.Exit();
        }

        IsLocked().ShouldBeFalse();
    }

    /// <summary>The rest of the opening writes and deletes files.</summary>
    [Fact]
    public void A_log_that_is_being_opened_keeps_the_folder_locked()
    {
        var group = new WalGroup("c/one/1", 1);
        var rest = new BlockingCollection<Action>();
        Exception? refused = null;
        _store.Join(group, () => FolderLock.Take(_folder.Path));
        lock (_store.Gate) _store.Open(rest.Add, failure => refused = failure);

        _store.Leave(group);

        IsLocked().ShouldBeTrue();
        while (refused is null)
        {
            var next = rest.Take();
            lock (_store.Gate) next();
        }

        IsLocked().ShouldBeFalse();
        _store.Log.ShouldBeNull();
    }

    /// <summary>A request may wait in the mailbox while the next process takes the folder.</summary>
    [Fact]
    public void A_log_that_all_have_left_is_not_opened_again()
    {
        Exception? refused = null;

        lock (_store.Gate) _store.Open(_ => { }, failure => refused = failure);

        Directory.EnumerateFiles(_folder.Path).ShouldBeEmpty();
        refused.ShouldBeOfType<ObjectDisposedException>();
    }

    bool IsLocked()
    {
        try
        {
            FolderLock.Take(_folder.Path).Dispose();
            return false;
        }
        catch (RaftStorageException)
        {
            return true;
        }
    }
}
