using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.Transport;

/// <summary>Something about a system's TLS files that needs an operator.</summary>
/// <param name="Id">Stays the same while the problem does, although the text may count down.</param>
/// <param name="Text">What is wrong, and what to do.</param>
internal sealed record TlsFinding(string Id, string Text)
{
    /// <summary>Replaces a text that may quote an exception in a health check, which strangers may read.</summary>
    public string? Summary { get; init; }

    public static TlsFinding Of(string text) => new(text, text);
}

/// <summary>
/// Rereads a system's secrets or certificates every second, closes the connections that they no longer allow, and
/// reports what needs an operator. Handshakes alone would not do: the nodes of a stable cluster have none for months.
/// </summary>
internal sealed class CertificateWatch(ICredentials credentials, DenyListFile denied, AccessControl access,
    PlainConnections plain, ILoggingAdapter log, TimeProvider time) : IDisposable
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);
    static readonly ConditionalWeakTable<ActorSystem, CertificateWatch> BySystem = [];

    Dictionary<string, long> _warnedAt = [];
    Keyring _before = new([]);
    volatile TlsFinding? _failure;
    volatile ITimer? _timer;

    /// <summary>The seconds until each certificate in use in this process expires; negative afterwards.</summary>
    public static IEnumerable<Measurement<double>> TimeLeft =>
        from system in BySystem
        where system.Value._timer is not null
        from left in system.Value.SecondsLeft()
        group left.Seconds by (left.Kind, left.Holder) into same
        select new Measurement<double>(same.Min(),
            new("akkaraft.certificate", same.Key.Kind), new("akkaraft.subject", same.Key.Holder));

    /// <summary>What needs an operator; null if nothing does, or the system has no TLS. It reads no file.</summary>
    public static string? ProblemOf(ActorSystem system) =>
        BySystem.TryGetValue(system, out var watch) && watch.Findings() is [_, ..] all
            ? string.Join(' ', all.Select(finding =>
                finding.Summary is { } summary ? $"{summary} The log says why." : finding.Text))
            : null;

    public void Start(ActorSystem system)
    {
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        BySystem.AddOrUpdate(system, this);
        Check();
    }

    public void Dispose()
    {
        _timer?.Dispose();
        _timer = null;
    }

    void Check()
    {
        try
        {
            access.ApplyDenyList();
            // A file that is being rewritten lacks entries for a moment, so a removal counts at the second check.
            var keyring = credentials.Current;
            access.ApplyAuthorities(keyring.AuthorityKeys.Union(_before.AuthorityKeys));
            plain.Apply(keyring, _before);
            _before = keyring;
            _failure = null;
        }
        catch (Exception failed)
        {
            // An exception on a timer's thread would end the process.
            const string Unread = "The files of TLS could not be read again, so their previous contents stay in use.";
            _failure = new TlsFinding(failed.Message, $"{Unread} Check them. {failed.Message}") { Summary = Unread };
        }

        _warnedAt = Findings().ToDictionary(finding => finding.Id, WarnIfDue);
        // Set again after each check, so that reads of a stalled disk do not pile up.
        _timer?.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    // Returns when the finding was last logged.
    long WarnIfDue(TlsFinding finding)
    {
        if (_warnedAt.TryGetValue(finding.Id, out var last) && time.GetElapsedTime(last) < WarningInterval) return last;
        log.Warning("{0}", finding.Text);
        return time.GetTimestamp();
    }

    List<TlsFinding> Findings()
    {
        TlsFinding?[] all = [.. credentials.Findings(time.GetUtcNow()), denied.Finding(credentials.InUse), _failure];
        return [.. all.OfType<TlsFinding>().DistinctBy(finding => finding.Id)];
    }

    IEnumerable<(string Kind, string Holder, double Seconds)> SecondsLeft() => credentials.Expiries.Select(expiry => (
        expiry.IsAuthority ? "authority" : "own", credentials.InUse.Entries[0].Identity.Subject,
        (expiry.At - time.GetUtcNow()).TotalSeconds));
}
