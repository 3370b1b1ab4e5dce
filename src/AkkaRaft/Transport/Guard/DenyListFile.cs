using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>Rereads the deny list. An empty path means that there is none.</summary>
internal sealed class DenyListFile(string path, ILoggingAdapter log)
{
    const string OfAuthority = "It has the certificate of a CA. That does not deny the certificates which the CA has "
        + "issued: list each of them, or rotate the CA (docs/security.md).";

    readonly Lock _reading = new();
    ImmutableHashSet<string>? _lastPeriodic;
    DenyList? _lastRead;
    volatile DenyList _current = DenyList.Empty;

    public DenyList Current => _current;

    /// <exception cref="RaftSettingsException">The file is unusable, or denies this system's own key.</exception>
    public static DenyListFile Open(string path, Keyring own, ILoggingAdapter log)
    {
        var list = path.Length == 0 ? DenyList.Empty : DenyList.Read(path);
        var file = new DenyListFile(path, log) { _current = list, _lastRead = list };
        if (file.WhyNoStart(own) is { } problem) throw new RaftSettingsException(TlsSettings.Refusal, [problem]);
        if (list.HasAuthority) file.Warn(OfAuthority);
        file.WarnOfIgnored(list);
        return file;
    }

    /// <summary>
    /// Adds the file's keys at once. A key is removed only if two periodic reads in a row lack it and find no mistake:
    /// a file is empty for a moment while it is rewritten.
    /// </summary>
    public DenyList Reload(bool mayRemove)
    {
        if (path.Length == 0) return _current;
        lock (_reading)
        {
            var read = _lastRead = DenyList.Read(path, _lastRead);
            var isStable = mayRemove && read.Problem is null && _lastPeriodic?.SetEquals(read.Keys) == true;
            if (mayRemove) _lastPeriodic = read.Problem is null ? read.Keys : null;
            if (!isStable) read = read with { Keys = read.Keys.Union(_current.Keys) };
            if (read.HasAuthority && !_current.HasAuthority) Warn(OfAuthority);
            if (read.IgnoredLine != _current.IgnoredLine) WarnOfIgnored(read);
            if (!read.Keys.SetEquals(_current.Keys))
                log.Info("The deny list was read again: it has {0} keys.", read.Keys.Count);
            return _current = read;
        }
    }

    /// <summary>What is wrong with the list for the holder of <paramref name="own"/>; null if nothing is.</summary>
    public TlsFinding? Finding(Keyring own)
    {
        if (WhyNoStart(own) is not { } problem) return null;
        var text = $"{problem} Until that is corrected, this system cannot restart"
            + (_current.Problem is null ? "." : ", and no key is removed from the list.");
        return TlsFinding.Of(text) with { Summary = "The deny list would keep this system from restarting." };
    }

    string? WhyNoStart(Keyring own)
    {
        var denied = own.Entries.FirstOrDefault(entry => _current.Keys.Contains(entry.Identity.Key))?.Identity;
        var problem = _current.Problem
            ?? (denied is null ? null : $"It denies this system's own certificate {denied}. Issue a new one.");
        return problem is null ? null : $"{TlsSettings.DenyListKey} = {SettingText.Of(path)}: {problem}";
    }

    void WarnOfIgnored(DenyList list)
    {
        if (list.IgnoredLine is { } line)
            Warn($"The text between its certificates, as in line {line}, is ignored. That is harmless if it describes "
                + "them. But only a PEM certificate or key-sha256:HEX denies anything.");
    }

    void Warn(string what) => log.Warning("{0} = {1}: {2}", TlsSettings.DenyListKey, SettingText.Of(path), what);
}
