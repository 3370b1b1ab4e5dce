using Akka.Actor;
using Akka.Hosting;
using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaRaft.Samples.Ledger.Web;

/// <summary>The bank's page, and the requests behind it. Every process answers all of them.</summary>
internal static class BankEndpoints
{
    const int LongestName = 40;
    const long LargestAmount = 1_000_000;

    static readonly TimeSpan EntityTimeout = TimeSpan.FromSeconds(10);

    public static void MapBank(this IEndpointRouteBuilder app)
    {
        app.MapGet("/", () =>
            Results.Stream(typeof(BankEndpoints).Assembly.GetManifestResourceStream("index.html")!, "text/html"));

        app.MapGet("/books", (IRaft<BackOffice> office) => office.Query(new ReadBooks()));
        app.MapGet("/books/live", (IRaft<BackOffice> office, CancellationToken stop) =>
            TypedResults.ServerSentEvents(office.Watch(new ReadBooks(), stop)));

        // The caller chooses the id, so a retry requests no second loan. The page lists the highest ids.
        app.MapPut("/loans/{id}", async (string id, string borrower, long amount, IRaft<BackOffice> office) =>
            Invalid(amount, id, borrower) ?? Results.Ok(await office.Propose(new RequestLoan(id, borrower, amount))));
        app.MapGet("/loans/{id}", async (string id, IRaft<BackOffice> office) =>
            await office.Query(new FindLoan(id)) is { } loan ? Results.Ok(loan) : Results.NotFound());

        app.MapPost("/deposits", async (string account, long amount, IRequiredActor<Account> accounts) =>
            Invalid(amount, account) ?? await Ask(accounts, new Deposit(account, amount)));
        app.MapGet("/debt", async (string borrower, IRequiredActor<Borrower> borrowers) =>
            Invalid(borrower) ?? await Ask(borrowers, new GetDebt(borrower)));
    }

    static async Task<IResult> Ask<TEntity>(IRequiredActor<TEntity> region, object message)
    {
        try
        {
            return Results.Ok(await (await region.GetAsync()).Ask(message, EntityTimeout));
        }
        catch (AskTimeoutException)
        {
            return Results.Problem("The entity has not answered, but may have handled the request.",
                statusCode: StatusCodes.Status504GatewayTimeout);
        }
    }

    static IResult? Invalid(long amount, params string[] names) => amount is < 1 or > LargestAmount
        ? BadRequest($"An amount must be between 1 and {LargestAmount}.")
        : Invalid(names);

    static IResult? Invalid(params string[] names) => names.Any(name => name.Length is 0 or > LongestName)
        ? BadRequest($"A name or id must have 1 to {LongestName} characters.")
        : null;

    static IResult BadRequest(string why) => Results.Problem(why, statusCode: StatusCodes.Status400BadRequest);
}
