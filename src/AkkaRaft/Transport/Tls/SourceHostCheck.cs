using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace AkkaRaft.Transport;

/// <summary>Checks that the certificate of an inbound connection names the address that it comes from.</summary>
/// <param name="lookUp">Finds the addresses of a name. Null: as the operating system does.</param>
internal sealed class SourceHostCheck(Func<string, Task<IPAddress[]>>? lookUp)
{
    /// <summary>The most DNS lookups for one certificate.</summary>
    const int MaxLookups = 32;

    // A lookup cannot be canceled. Handshakes share it, so that a peer's retries do not pile up threads.
    readonly Dictionary<string, Task<IPAddress[]>> _running = [];

    /// <summary>Returns why the certificate, which the CA must have issued, is refused; null if it is not.</summary>
    public async Task<string?> Problem(X509Certificate? shown, string source, CancellationToken deadline)
    {
        if (shown is not X509Certificate2 certificate || CertificateProblem.AsAddress(source) is not { } address)
            return "its address cannot be determined.";
        if (CertificateProblem.Names(certificate, address.ToString())) return null;

        // All at once: nodes may share a certificate, and DNS may not answer for the name of a node that is down.
        var lookups = CertificateProblem.DnsNames(certificate)
            .Where(name => name.Length > 0 && !name.Contains('*', StringComparison.Ordinal))
            .Distinct().Take(MaxLookups).ToDictionary(name => name, name => Shared(name).WaitAsync(deadline));
        await foreach (var lookup in Task.WhenEach(lookups.Values.ToArray()).ConfigureAwait(false))
        {
            if (lookup.IsCompletedSuccessfully
                && (await lookup.ConfigureAwait(false)).Any(found => IsSameHost(found, address))) return null;
        }

        return $"{CertificateProblem.OfName(certificate, address.ToString())} That is where it connects from "
            + $"({TlsSettings.CheckClientHostKey})."
            + Listed("DNS did not answer in time", lookup => lookup.IsCanceled)
            + Listed("DNS gave no address", lookup => lookup is { IsCompletedSuccessfully: true, Result: [] });

        string Listed(string failure, Func<Task<IPAddress[]>, bool> hasFailed) =>
            lookups.Where(one => hasFailed(one.Value)).Select(one => one.Key).ToList() is [_, ..] names
                ? $" {failure} for {string.Join(", ", names)}: check name resolution on the refusing host."
                : "";
    }

    // Debian resolves a machine's own name to 127.0.1.1, but a connection to that address comes from 127.0.0.1.
    // Treating all loopback addresses as one host admits nobody new: only a local process can connect from one of
    // them, and such a process may choose any of them as its source.
    static bool IsSameHost(IPAddress found, IPAddress source) =>
        source.Equals(CertificateProblem.AsAddress(found.ToString()))
        || (found.AddressFamily == source.AddressFamily && IPAddress.IsLoopback(found) && IPAddress.IsLoopback(source));

    Task<IPAddress[]> Shared(string name)
    {
        lock (_running)
        {
            foreach (var done in _running.Where(one => one.Value.IsCompleted).ToList()) _running.Remove(done.Key);
            return _running.TryGetValue(name, out var running) ? running : _running[name] = AddressesOf(name);
        }
    }

    async Task<IPAddress[]> AddressesOf(string name)
    {
        try
        {
            // On Linux even the asynchronous lookup blocks a thread, which must not be one of the pool's few.
            return await (lookUp?.Invoke(name) ?? Task.Factory.StartNew(() => Dns.GetHostAddresses(name),
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)).ConfigureAwait(false);
        }
        catch (Exception unknown) when (unknown is SocketException or ArgumentException)
        {
            return [];
        }
    }
}
