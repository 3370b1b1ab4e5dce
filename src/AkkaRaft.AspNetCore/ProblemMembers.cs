using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AkkaRaft.AspNetCore;

/// <summary>The extension members of problem details: the outcome, and the detail of a refusal.</summary>
internal static class ProblemMembers
{
    [SuppressMessage("Design", "CA1031", Justification = "The caller still gets the status and the message.")]
    public static Dictionary<string, object?> Of(FailureAnswer answer, HttpContext context, ILogger log)
    {
        Dictionary<string, object?> members = new() { ["outcome"] = NameOf(answer.Outcome) };
        if (answer.Data is not { } detail) return members;
        // Messages by field get the name that they have in ASP.NET Core's own validation problems.
        var name = detail is IEnumerable<KeyValuePair<string, string[]>> ? "errors" : "data";
        var options = context.RequestServices.GetService<IOptions<JsonOptions>>()?.Value.SerializerOptions;
        try
        {
            // It is serialized here, because an error after the response has begun would abort the connection.
            members[name] = JsonSerializer.SerializeToElement(detail, options ?? JsonSerializerOptions.Web);
        }
        catch (Exception cause)
        {
            log.LogError(cause, "The response omits the detail of a refusal, because System.Text.Json cannot write "
                + "{Type}. Change that type, or add a converter with ConfigureHttpJsonOptions.", detail.GetType());
        }

        return members;
    }

    static string NameOf(RaftOutcome outcome) => outcome switch
    {
        RaftOutcome.NotApplied => "not_applied",
        RaftOutcome.Applied => "applied",
        _ => "unknown",
    };
}
