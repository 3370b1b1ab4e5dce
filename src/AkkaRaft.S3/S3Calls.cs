using System.Xml;
using AkkaRaft.Backups;
using Amazon.Runtime;
using Amazon.S3;

namespace AkkaRaft.S3;

/// <summary>Runs the calls to S3, and explains their failures.</summary>
internal sealed class S3Calls(TimeProvider time) : StoreCalls("S3", time)
{
    /// <summary>The error for a response that came from something else, such as a proxy's login page.</summary>
    public static IOException NotS3(string what, Exception? cause = null) => new(
        $"The endpoint does not answer like S3: {what}. Check that it is the address of the S3 API and not of a web "
        + "console, and that no proxy answers in its place.", cause);

    protected override IOException Translate(Exception failure) => failure switch
    {
        AmazonS3Exception { ErrorCode: "NoSuchKey" } => new FileNotFoundException(failure.Message, failure),
        XmlException or AmazonUnmarshallingException { InnerException: XmlException } =>
            NotS3("its response is not valid XML", failure),
        // If a response has no error code, the SDK uses the name of its HTTP status. Some real codes have such names.
        AmazonS3Exception { ErrorCode: var code, StatusCode: var status } when code == $"{status}"
            && code is not ("ServiceUnavailable" or "NotImplemented" or "PreconditionFailed" or "Unauthorized"
                or "TooManyRequests") =>
            NotS3($"its response has the HTTP status {(int)status} ({status})", failure),
        AmazonS3Exception { ErrorCode: { Length: > 0 } code } => new($"S3 answers {code}: {failure.Message}",
            IsRefusal(code) ? new UnauthorizedAccessException(failure.Message, failure) : failure),
        // This includes the search for credentials. A missing token file must not look like a missing object.
        _ => new($"S3 cannot be reached: {failure.Message}", failure),
    };

    // These depend on the object: on its storage class, on its owner or a policy, and on its encryption key.
    static bool IsRefusal(string code) => code is "InvalidObjectState" or "AccessDenied" or "KMS.DisabledException"
        or "KMS.KMSInvalidStateException" or "KMS.NotFoundException";
}
