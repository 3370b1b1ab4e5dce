using System.Net.Http.Json;
using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting.Tests.Groups;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc;

namespace AkkaRaft.Hosting.Tests.Web;

/// <summary>Refusals and idempotency keys, as a caller sees them over HTTP.</summary>
public sealed class PaymentTests : HostedTest
{
    readonly HttpClient _http = new() { BaseAddress = new Uri($"http://127.0.0.1:{FreePort.Next()}") };

    // Holds up the handler while it is closed.
    readonly ManualResetEventSlim _gate = new(initialState: true);
    TimeSpan _timeout = HostedApp.Patience;

    public sealed record Pay(int Amount) : IRaftCommand<int>;

    public sealed record BalanceOf(string Account) : IRaftQuery<int>;

    public sealed class Wallet : TransactionalStateMachine
    {
        public Wallet(ManualResetEventSlim gate)
        {
            var balance = Cell("balance", 100);
            Command((Pay pay) =>
            {
                gate.Wait(HostedApp.Patience);
                balance.Value -= pay.Amount;
                if (pay.Amount == 13) throw new InvalidOperationException("a secret of the service");
                return balance.Value >= 0 ? balance.Value : throw new RequestRefusedException("Insufficient funds.");
            });
            Query((BalanceOf of) =>
                of.Account == "ann" ? balance.Value : throw new RequestRefusedException("No such account."));
        }
    }

    [Fact]
    public async Task A_refusal_is_422_with_its_message_and_a_bug_is_500_without()
    {
        await using var app = await Start();

        (await ProblemOf(Post("/pay/101"))).ShouldBe((422, "Insufficient funds."));
        (await ProblemOf(_http.GetAsync("/bob"))).ShouldBe((422, "No such account."));
        (await ProblemOf(Post("/pay/13"))).ShouldBe((500, "The service cannot do this. Nothing was changed."));
        (await _http.GetStringAsync("/ann")).ShouldBe("100");
    }

    [Fact]
    public async Task A_retry_after_504_with_the_same_key_pays_once()
    {
        await using var app = await Start();
        (await BodyOf(Post("/pay/1"))).ShouldBe("99");   // the client has its leader and its session
        _gate.Reset();
        _timeout = TimeSpan.FromSeconds(1);

        // A request that gets no turn in time is refused with 503, and has no effect.
        (await Eventually.Holds("a payment that has begun", () => ProblemOf(Post("/pay/10", "a")),
                problem => problem.Status != 503))
            .ShouldBe((504, "The outcome of the request is unknown. Retry it with the same idempotency key."));
        _gate.Set();
        _timeout = HostedApp.Patience;

        (await BodyOf(Post("/pay/10", "a"))).ShouldBe("89");
        (await BodyOf(Post("/pay/10", "\"a\""))).ShouldBe("89");
        (await BodyOf(Post("/pay/1"))).ShouldBe("88");
    }

    [Fact]
    public async Task A_reused_key_is_422_and_an_invalid_one_400()
    {
        await using var app = await Start();
        (await BodyOf(Post("/pay/10", "a"))).ShouldBe("90");

        (await ProblemOf(Post("/pay/11", "a"))).Status.ShouldBe(422);
        foreach (var key in new[] { "", "\"\"", new string('k', 256) })
            (await ProblemOf(Post("/pay/10", key))).Status.ShouldBe(400, key);

        (await _http.GetStringAsync("/ann")).ShouldBe("90");
    }

    [Fact]
    public void Two_headers_are_an_invalid_key()
    {
        var request = new DefaultHttpContext().Request;
        request.Headers["Idempotency-Key"] = new(["a", "b"]);

        Should.Throw<CommandRejectedException>(() => request.IdempotencyKey())
            .KeyError.ShouldBe(IdempotencyKeyError.Invalid);
    }

    public override Task DisposeAsync()
    {
        _http.Dispose();
        _gate.Dispose();
        return base.DisposeAsync();
    }

    async Task<HttpResponseMessage> Post(string path, string? key = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        if (key is not null) request.Headers.TryAddWithoutValidation("Idempotency-Key", key);
        return await _http.SendAsync(request);
    }

    static async Task<string> BodyOf(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    static async Task<(int Status, string Detail)> ProblemOf(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        return ((int)answer.StatusCode, (await answer.Content.ReadFromJsonAsync<ProblemDetails>())!.Detail!);
    }

    async Task<WebApplication> Start()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls($"{_http.BaseAddress}");
        builder.Services.AddRoutingCore().AddSingleton(_gate).AddRaft();
        builder.Services.AddAkka("story", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append)
            .WithRaft<Wallet>(App.Alone()));

        var app = builder.Build();
        app.UseRaft();
        app.UseRouting();
        app.MapPost("/pay/{amount}", (int amount, HttpRequest request, IRaft<Wallet> wallet) =>
            wallet.Propose(new Pay(amount).WithIdempotencyKey(request.IdempotencyKey()), _timeout));
        app.MapGet("/{account}", (string account, IRaft<Wallet> wallet) =>
            wallet.Query(new BalanceOf(account), timeout: HostedApp.Patience));
        await app.StartAsync();
        return app;
    }
}
