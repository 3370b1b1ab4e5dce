using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>Rereads the deny list. An empty path means that there is none.</summary>
internal sealed class DenyListFile(string path, ILoggingAdapter log)
{
    readonly Lock _reading = new();
    volatile DenyList _current = DenyList.Empty;

    public DenyList Current => _current;

    /// <exception cref="RaftSettingsException">The file is unusable, or denies this system's own key.</exception>
    public static DenyListFile Open(string path, PeerIdentity own, ILoggingAdapter log)
    {
        var list = path.Length == 0 ? DenyList.Empty : DenyList.Read(path);
        var problem = list.Problem ?? (list.Keys.Contains(own.Key)
            ? $"It denies this system's own certificate {own}. Issue a new one."
            : null);
        return problem is null ? new DenyListFile(path, log) { _current = list } : throw new RaftSettingsException(
            TlsSettings.Refusal, [$"{TlsSettings.DenyListKey} = {SettingText.Of(path)}: {problem}"]);
    }

    /// <summary>While the file has a mistake, its readable entries are added and none is removed.</summary>
    public DenyList Reload()
    {
        if (path.Length == 0) return _current;
        lock (_reading)
        {
            var read = DenyList.Read(path);
            if (read.Problem is not null) read = read with { Keys = read.Keys.Union(_current.Keys) };
            if (read.Problem is not null && read.Problem != _current.Problem)
                log.Warning("{0} = {1}: {2} Until that is corrected, no key is removed from the list.",
                    TlsSettings.DenyListKey, SettingText.Of(path), read.Problem);
            if (!read.Keys.SetEquals(_current.Keys))
                log.Info("The deny list was read again: it has {0} keys.", read.Keys.Count);
            return _current = read;
        }
    }
}
