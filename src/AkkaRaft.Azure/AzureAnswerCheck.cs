using Azure.Core;
using Azure.Core.Pipeline;

namespace AkkaRaft.Azure;

/// <summary>
/// Refuses an answer that came from something else, such as a proxy's login page. The SDK would return that page as a
/// blob's content, or take it for the receipt of an upload.
/// </summary>
internal sealed class AzureAnswerCheck : HttpPipelineSynchronousPolicy
{
    /// <exception cref="InvalidDataException">The answer lacks the header that all of Azure's have.</exception>
    public override void OnReceivedResponse(HttpMessage message)
    {
        if (!message.Response.Headers.Contains("x-ms-request-id"))
            throw new InvalidDataException($"its response, with the HTTP status {message.Response.Status}, has no "
                + "request id");
    }
}
