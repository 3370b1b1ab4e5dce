using System.Xml;
using Amazon.Runtime;
using Amazon.S3;

namespace AkkaRaft.S3;

/// <summary>Limits a call's silence, and turns its failures into those of an <see cref="IBackupStore"/>.</summary>
internal static class S3Call
{
    /// <exception cref="FileNotFoundException">There is no such object.</exception>
    /// <exception cref="IOException">Any other failure.</exception>
    public static async Task<T> Run<T>(Func<S3Silence, Task<T>> call, TimeProvider time, CancellationToken cancellation)
    {
        using var silence = new S3Silence(time, cancellation);
        try
        {
            // A client of the application has no S3HttpClients, and may ignore the token while it reads an answer.
            return await call(silence).WaitAsync(silence.Token).NoContext();
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            if (!silence.Token.IsCancellationRequested) throw Translate(failure);
            throw new IOException("S3 cannot be reached: it has neither sent nor accepted any data for "
                + $"{S3Silence.Limit.TotalSeconds:0} s. Check the server and the network.", failure);
        }
    }

    /// <summary>The error for a response that came from something else, such as a proxy's login page.</summary>
    public static IOException NotS3(string what, Exception? cause = null) => new(
        $"The endpoint does not answer like S3: {what}. Check that it is the address of the S3 API and not of a web "
        + "console, and that no proxy answers in its place.", cause);

    static IOException Translate(Exception failure) => failure switch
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
