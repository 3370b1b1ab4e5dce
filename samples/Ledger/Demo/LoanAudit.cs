using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Requests loans over HTTP, and checks that the back office and the borrowers agree on them.</summary>
internal sealed class LoanAudit : IDisposable
{
    /// <summary>A borrower can afford two such loans, and declines any further one.</summary>
    const long Amount = 400;

    const int Affordable = 2;

    static readonly string[] Borrowers = ["gus", "hana", "ivo"];
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    readonly HttpClient _http = new();
    readonly List<string> _ids = [];

    /// <summary>Requests a loan for each borrower, and does not wait for the decisions.</summary>
    /// <exception cref="InvalidOperationException">A request was refused, or it took too long.</exception>
    public async Task Request(Uri bank)
    {
        foreach (var borrower in Borrowers)
        {
            var id = $"{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}-{_ids.Count}";
            await Read<Loan>(HttpMethod.Put, new Uri(bank, $"loans/{id}?borrower={borrower}&amount={Amount}"));
            _ids.Add(id);
        }
    }

    /// <summary>Waits until all loans are decided, and checks the sums.</summary>
    /// <returns>How much the bank has lent.</returns>
    /// <exception cref="InvalidOperationException">A sum is wrong, or it took too long.</exception>
    public async Task<long> Check(Uri bank)
    {
        List<Loan> loans = [];
        foreach (var id in _ids)
        {
            loans.Add(await Read<Loan>(HttpMethod.Get, new Uri(bank, $"loans/{id}"),
                until: loan => loan.State != LoanState.Pending));
        }

        var debt = Amount * Math.Min(Affordable, _ids.Count / Borrowers.Length);
        foreach (var borrower in Borrowers)
        {
            Expect(debt, $"The sum of the loans granted to {borrower}", loans
                .Where(loan => loan.Borrower == borrower && loan.State == LoanState.Granted).Sum(loan => loan.Amount));
            Expect(debt, $"The debt that {borrower} has stored",
                await Read<long>(HttpMethod.Get, new Uri(bank, $"debt?borrower={borrower}")));
        }

        var books = await Read<Books>(HttpMethod.Get, new Uri(bank, "books"));
        Expect(debt * Borrowers.Length, "The total of all loans", books.Lent);

        using var tooMuch = await Send(HttpMethod.Put,
            new Uri(bank, $"loans/too-much?borrower=jo&amount={books.Fund - books.Lent + 1}"));
        Expect((int)HttpStatusCode.UnprocessableEntity, "The status of a loan beyond the fund",
            (int)tooMuch.StatusCode);
        return books.Lent;
    }

    public void Dispose() => _http.Dispose();

    static void Expect(long expected, string what, long found)
    {
        if (found != expected) throw new InvalidOperationException($"{what} is {found} instead of {expected}.");
    }

    async Task<T> Read<T>(HttpMethod method, Uri address, Func<T, bool>? until = null)
    {
        for (var clock = Stopwatch.StartNew();; await Task.Delay(100))
        {
            using var response = await Send(method, address);
            if (!response.IsSuccessStatusCode)
                throw new InvalidOperationException($"{method} {address} has the status {response.StatusCode}.");

            var answer = (await response.Content.ReadFromJsonAsync<T>())!;
            if (until is null || until(answer)) return answer;
            if (clock.Elapsed > Patience) throw new InvalidOperationException($"{address} still answers {answer}.");
        }
    }

    /// <summary>Repeats a request that has failed in a failover, which is safe for all that are sent here.</summary>
    async Task<HttpResponseMessage> Send(HttpMethod method, Uri address)
    {
        for (var clock = Stopwatch.StartNew();; await Task.Delay(100))
        {
            using var request = new HttpRequestMessage(method, address);
            var response = await _http.SendAsync(request);
            if (response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout)
                || clock.Elapsed > Patience) return response;
            response.Dispose();
        }
    }
}
