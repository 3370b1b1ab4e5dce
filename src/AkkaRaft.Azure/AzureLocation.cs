using System.Text.RegularExpressions;
using System.Web;
using AkkaRaft.Backups;

namespace AkkaRaft.Azure;

/// <summary>A location, <c>azure://container/prefix</c>, with <c>?account=NAME</c> or <c>?endpoint=URL</c>.</summary>
/// <param name="Container">The container's name.</param>
/// <param name="Prefix">Empty, or a path that ends with a slash.</param>
/// <param name="Service">The account's address. Null if a connection string has it.</param>
internal sealed partial record AzureLocation(string Container, string Prefix, Uri? Service)
{
    /// <exception cref="FormatException">It is invalid. The message omits it: it may have a secret.</exception>
    public static AzureLocation Parse(string location)
    {
        if (!Uri.TryCreate(location, UriKind.Absolute, out var uri) || uri.Scheme != "azure" || !uri.IsDefaultPort
            || uri.Fragment.Length > 0 || !ContainerName().IsMatch(uri.Host))
            throw new FormatException("An Azure location is azure://CONTAINER/PREFIX, for a managed identity with "
                + "?account=NAME. A container's name has 3 to 63 lowercase letters, digits and hyphens.");
        var query = HttpUtility.ParseQueryString(uri.Query);
        if (uri.UserInfo.Length > 0 || query.AllKeys is not ([] or ["account"] or ["endpoint"]))
            throw new FormatException("An Azure location has at most one parameter, account or endpoint. Give a key "
                + $"or a shared access signature in the environment variable {AzureAccess.Variable}.");
        var service = query["account"] is { } account ? AddressOf(account)
            : query["endpoint"] is { } endpoint ? ParseEndpoint(endpoint)
            : null;
        return new AzureLocation(uri.Host, StorePrefix.Of(Uri.UnescapeDataString(uri.AbsolutePath), "Azure"), service);
    }

    static Uri AddressOf(string account) => AccountName().IsMatch(account)
        ? new Uri($"https://{account}.blob.core.windows.net")
        : throw new FormatException("The name of an Azure storage account has 3 to 24 lowercase letters and digits. "
            + "To give the account's address, write ?endpoint=https://HOST.");

    // Without TLS, anybody on the way could use the identity's token.
    static Uri ParseEndpoint(string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var uri) && uri is { Scheme: "https", UserInfo: "", Query: "" }
            ? uri
            : throw new FormatException("The Azure endpoint must begin with https://, and have no parameters. For an "
                + $"emulator or a shared access signature, leave it out and set {AzureAccess.Variable}.");

    [GeneratedRegex(@"^[a-z0-9][a-z0-9-]{1,61}[a-z0-9]\z")]
    private static partial Regex ContainerName();

    [GeneratedRegex(@"^[a-z0-9]{3,24}\z")]
    private static partial Regex AccountName();
}
