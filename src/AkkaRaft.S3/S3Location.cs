using System.Web;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;

namespace AkkaRaft.S3;

/// <summary>A location, <c>s3://bucket/prefix?endpoint=URL&amp;region=NAME</c>.</summary>
internal sealed record S3Location(string Bucket, string Prefix, Uri? Endpoint, string? Region)
{
    const string KeyVariable = "AWS_ACCESS_KEY_ID", SecretVariable = "AWS_SECRET_ACCESS_KEY";

    /// <exception cref="FormatException">It is invalid. The message omits it: it may have a secret.</exception>
    public static S3Location Parse(string location, Func<string, string?> variable)
    {
        if (!Uri.TryCreate(location, UriKind.Absolute, out var uri) || uri.Scheme != "s3" || uri.Host.Length == 0
            || !uri.IsDefaultPort || uri.Fragment.Length > 0)
            throw new FormatException("An S3 location is s3://BUCKET/PREFIX, for another provider than AWS with "
                + "?endpoint=https://HOST:PORT.");
        var query = HttpUtility.ParseQueryString(uri.Query);
        if (uri.UserInfo.Length > 0 || query.AllKeys.Except(["endpoint", "region"]).Any())
            throw new FormatException("An S3 location has only the parameters endpoint and region. Give credentials in "
                + $"the environment variables {KeyVariable} and {SecretVariable}.");
        var endpoint = query["endpoint"] ?? Set("AWS_ENDPOINT_URL_S3") ?? Set("AWS_ENDPOINT_URL");
        Uri? server = null;
        if (endpoint is not null
            && !(Uri.TryCreate(endpoint, UriKind.Absolute, out server) && server.Scheme is "http" or "https"))
            throw new FormatException("The S3 endpoint must begin with https:// or http://.");
        return new S3Location(uri.Host, Uri.UnescapeDataString(uri.AbsolutePath), server,
            query["region"] ?? Set("AWS_REGION") ?? Set("AWS_DEFAULT_REGION"));

        string? Set(string name) => variable(name) is { Length: > 0 } value ? value : null;
    }

    /// <exception cref="FormatException">Credentials or the region are missing.</exception>
    public AmazonS3Client CreateClient(Func<string, string?> variable)
    {
        var config = new AmazonS3Config
        {
            // This would limit a whole upload, however steadily it goes. StoreSilence ends the calls that hang.
            Timeout = ClientConfig.MaxTimeout,
            HttpClientFactory = new S3HttpClients(),
            // The callers retry too, and report a failure meanwhile.
            MaxErrorRetry = 2,
            // Many compatible servers reject the SDK's newer checksums. Each upload has a Content-MD5 instead.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (Endpoint is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(Region ?? throw new FormatException(
                "The S3 location needs ?region=NAME for AWS, or ?endpoint=https://HOST:PORT for another provider."));
        }
        else
        {
            (config.ServiceURL, config.ForcePathStyle) = (Endpoint.AbsoluteUri, true);
            config.AuthenticationRegion = Region ?? "us-east-1";
        }

        if (variable(KeyVariable) is { Length: > 0 } key && variable(SecretVariable) is { Length: > 0 } secret)
            return new AmazonS3Client(variable("AWS_SESSION_TOKEN") is { Length: > 0 } token
                ? new SessionAWSCredentials(key, secret, token)
                : new BasicAWSCredentials(key, secret), config);
        // The SDK would look for the machine's role, which another provider does not know. A service account's token
        // is an explicit choice, and AWS has endpoints of its own too, such as those in a VPC.
        return Endpoint is null || variable("AWS_WEB_IDENTITY_TOKEN_FILE") is { Length: > 0 }
            ? new AmazonS3Client(config)
            : throw new FormatException(
                $"S3 storage with an endpoint needs the environment variables {KeyVariable} and {SecretVariable}.");
    }
}
