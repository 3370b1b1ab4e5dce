using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>Serves a group's list of tables, and a page of one table's rows. Keys and values are texts.</summary>
internal sealed partial class RowAnswers(GroupClients groups, Access access, IServiceProvider services)
{
    const int PageRows = 50;
    const int MaxValueLength = 4000;
    const int MaxLogged = 200;

    readonly ILogger _log =
        services.GetService<ILoggerFactory>()?.CreateLogger("AkkaRaft.Dashboard") ?? NullLogger.Instance;

    public async Task Get(HttpContext context)
    {
        if (await access.WhyNotBrowse(context).NoContext() is { } why)
        {
            await Answers.Refuse(context, StatusCodes.Status403Forbidden, why).NoContext();
            return;
        }

        try
        {
            await Answers.Json(context, await Read(context).NoContext()).NoContext();
        }
        catch (Exception failed) when (failed is ArgumentException or IRaftFailure)
        {
            await Answers.Refuse(context, failed is ArgumentException
                ? StatusCodes.Status400BadRequest
                : StatusCodes.Status503ServiceUnavailable, failed.Message).NoContext();
        }
    }

    async Task<object> Read(HttpContext context)
    {
        var group = Given("group") ?? "";
        var inspector = groups.Find(group)?.Inspector ?? throw new ArgumentException("There is no such group.");
        // Also with each page, so that the tables' sizes are as recent as the rows beside them.
        var tables = await inspector.ListTables(null, context.RequestAborted).NoContext();
        if (Given("table") is not { } table) return new { tables };

        var (user, shown) = (Printable(ActTokens.UserOf(context.User)), Printable(table));
        var address = context.Connection.RemoteIpAddress?.ToString();
        Reads(_log, user, address, shown, group);
        var filter = new RaftRowFilter
        {
            Key = Given("key"), Prefix = Given("prefix"), From = Given("from"), To = Given("to"),
            After = Given("after"),
        };
        var rows = await inspector.Rows(table, filter, cancellationToken: context.RequestAborted).Take(PageRows + 1)
            .Select(row => new { row.Key, row.Type, Value = Truncated(row.Value), row.Value.Length })
            .ToListAsync(context.RequestAborted).NoContext();
        return new { tables, rows = rows.Take(PageRows), hasMore = rows.Count > PageRows };

        string? Given(string name) => context.Request.Query[name] is [{ Length: > 0 } text] ? text : null;
    }

    static string Printable(string? text) => UnreadableFormat.Printable(text, MaxLogged);

    static string Truncated(string value) => value.Length <= MaxValueLength ? value
        : value[..(char.IsHighSurrogate(value[MaxValueLength - 1]) ? MaxValueLength - 1 : MaxValueLength)];

    [LoggerMessage(LogLevel.Information, "{User} at {Address} reads the table {Table} of {Group}")]
    static partial void Reads(ILogger log, string user, string? address, string table, string group);
}
