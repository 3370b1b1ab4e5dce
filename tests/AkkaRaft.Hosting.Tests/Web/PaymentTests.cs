using System.Net.Http.Json;
using System.Security.Claims;
using Akka.Hosting;
using Akka.Streams.Dsl;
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
    int _outages;

    public sealed class IdempotencyKeyHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request,
            CancellationToken cancellationToken)
        {
            if (!request.Headers.Contains("Idempotency-Key"))
                request.Headers.Add("Idempotency-Key", Guid.NewGuid().ToString());
            return base.SendAsync(request, cancellationToken);
        }
    }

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

    [Theory, Slow]
    [InlineData("/pay/10/then/outage", 504, "unknown", "90")]
    [InlineData("/pay/10/then/bug", 504, "unknown", "90")]
    [InlineData("/pay/10/then/refusal", 422, "unknown", "90")]
    [InlineData("/pay/10/then/busy", 504, "unknown", "90")]
    [InlineData("/ask/10/13", 504, "unknown", "90")]
    [InlineData("/ask/10/101", 422, "unknown", "90")]
    [InlineData("/ask/10/then/outage", 504, "unknown", "90")]
    [InlineData("/ask/10/then/blank-key", 400, "unknown", "90")]
    [InlineData("/ask/10/then/keyed-timeout", 504, "unknown", "90")]
    [InlineData("/pay/10/then/keyed-timeout", 504, "unknown", "90")]
    [InlineData("/stream/10/13", 504, "unknown", "90")]
    [InlineData("/pay/101/then/outage", 503, "not_applied", "100")]
    public async Task No_answer_denies_an_earlier_command_of_its_request(string path, int status, string outcome,
        string balance)
    {
        await using var app = await Start();
        (await _http.GetStringAsync("/ann")).ShouldBe("100");   // the group has its leader

        using var answer = await Post(path);

        var problem = (await answer.Content.ReadFromJsonAsync<ProblemDetails>())!;
        (problem.Status, answer.Headers.RetryAfter is not null).ShouldBe((status, status == 503));
        problem.Detail!.Contains("Nothing was changed").ShouldBe(status == 503);
        $"{problem.Extensions["outcome"]}".ShouldBe(outcome);
        (await _http.GetStringAsync("/ann")).ShouldBe(balance);
    }

    [Theory, InlineData("/pay/10/then/outage"), InlineData("/ask/10/then/outage")]
    public async Task A_request_whose_commands_have_keys_may_be_retried_after_a_later_failure(string path)
    {
        await using var app = await Start();

        using var answer = await Post(path, "a");

        ((int)answer.StatusCode, answer.Headers.RetryAfter?.Delta).ShouldBe((504, TimeSpan.FromSeconds(1)));
        (await BodyOf(Post("/pay/10", "a"))).ShouldBe("90");
    }

    [Theory]
    [InlineData("/pay/13", "not_applied"), InlineData("/pay-for-text", "applied"), InlineData("/partly", "unknown")]
    public async Task The_outcome_tells_the_meanings_of_500_apart(string path, string outcome)
    {
        await using var app = await Start();

        using var answer = await Post(path);

        var problem = (await answer.Content.ReadFromJsonAsync<ProblemDetails>())!;
        (problem.Status, $"{problem.Extensions["outcome"]}").ShouldBe((500, outcome));
    }

    [Fact, Slow]
    public async Task The_resilient_client_of_the_manual_pays_once_for_each_request()
    {
        await using var app = await Start();
        var services = new ServiceCollection();
        services.AddHttpClient("wallet")
            .AddHttpMessageHandler(() => new IdempotencyKeyHandler())
            .AddStandardResilienceHandler();
        await using var provider = services.BuildServiceProvider();
        using var http = provider.GetRequiredService<IHttpClientFactory>().CreateClient("wallet");
        http.BaseAddress = _http.BaseAddress;
        (await BodyOf(http.PostAsync("/pay/1", null))).ShouldBe("99");

        (await BodyOf(http.PostAsync("/pay/10/then/one-outage", null))).ShouldBe("89");

        _outages.ShouldBe(1);
    }

    [Theory]
    [InlineData("sub=ann", "sub=bob"), InlineData("name=ann", "name=bob"), InlineData("sub=ann", "")]
    [InlineData("", "sub=bob"), InlineData("sub=1&issuer=a", "sub=1&issuer=b")]
    public async Task Each_user_has_keys_of_their_own(string first, string second)
    {
        await using var app = await Start();

        for (var attempt = 0; attempt < 2; attempt++)
        {
            (await BodyOf(Post($"/pay/10?{first}", "1"))).ShouldBe("90");
            (await BodyOf(Post($"/pay/10?{second}", "1"))).ShouldBe("80");
        }
    }

    [Fact]
    public async Task A_key_that_is_built_as_text_is_the_users_own()
    {
        await using var app = await Start();

        (await BodyOf(Post("/debit/10?sub=ann", "1"))).ShouldBe("90");
        (await BodyOf(Post("/debit/10?sub=bob", "1"))).ShouldBe("80");
        (await BodyOf(Post("/debit/10?sub=ann", "1"))).ShouldBe("90");
        (await BodyOf(Post("/pay/10?sub=ann", "1-debit"))).ShouldBe("90");
    }

    [Fact]
    public async Task An_explicit_scope_replaces_the_user()
    {
        await using var app = await Start();

        (await BodyOf(Post("/pay/10?sub=ann&scope=shop", "1"))).ShouldBe("90");
        (await BodyOf(Post("/pay/10?sub=bob&scope=shop", "1"))).ShouldBe("90");
        (await BodyOf(Post("/pay/10?role=clerk&scope=shop", "1"))).ShouldBe("90");
    }

    [Fact]
    public void The_key_of_a_signed_in_user_without_an_id_needs_a_scope()
    {
        var context = new DefaultHttpContext { User = new(new ClaimsIdentity([new("role", "clerk")], "test")) };
        context.Request.Headers["Idempotency-Key"] = "1";

        Should.Throw<ArgumentException>(() => new Pay(1).WithIdempotencyKey(context.Request.IdempotencyKey()))
            .Message.ShouldContain("scope");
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

    // Each parameter of the query is a claim.
    static Task SignIn(HttpContext context, RequestDelegate next)
    {
        var query = context.Request.Query;
        var claims = query.Where(part => part.Key != "issuer")
            .Select(part => new Claim(part.Key, $"{part.Value}", null, query["issuer"]));
        if (query.Count > 0) context.User = new(new ClaimsIdentity(claims, "test", "name", "role"));
        return next(context);
    }

    async Task<int> PayAndGoOn(int amount, string trouble, HttpRequest request, IRaft<Wallet> wallet)
    {
        try
        {
            await wallet.Propose(new Pay(amount).WithIdempotencyKey(request.IdempotencyKey()), _timeout);
        }
        catch (RequestRefusedException)
        {
            // The endpoint goes on without a payment.
        }

        return await GoOn(trouble, wallet);
    }

    async Task<int> AskAndGoOn(int amount, string trouble, HttpRequest request, IRaft<Wallet> wallet,
        IRequiredActor<Wallet> actor)
    {
        await actor.ActorRef.Ask<int>(new Pay(amount).WithIdempotencyKey(request.IdempotencyKey()), _timeout);
        return await GoOn(trouble, wallet);
    }

    async Task<int> GoOn(string trouble, IRaft<Wallet> wallet)
    {
        if (trouble == "outage" || (trouble == "one-outage" && _outages == 0))
        {
            _outages++;
            throw new NotLeaderException("No leader was found.");
        }

        return trouble switch
        {
            "bug" => await wallet.Propose(new Pay(13), _timeout),
            "blank-key" => await wallet.Propose(new Pay(1).WithIdempotencyKey(" "), _timeout),
            // What the group's actor answers for a command that the request has not counted.
            "keyed-timeout" => throw new OutcomeUnknownException("No answer.") { HasIdempotencyKey = true },
            "busy" => throw new RequestRefusedException("Try again later.") { Status = 503 },
            _ => await wallet.Query(new BalanceOf(trouble == "refusal" ? "bob" : "ann"), timeout: _timeout),
        };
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
        app.Use(SignIn);
        app.MapPost("/pay/{amount}", (int amount, string? scope, HttpRequest request, IRaft<Wallet> wallet) =>
            wallet.Propose(new Pay(amount).WithIdempotencyKey(request.IdempotencyKey(), scope), _timeout));
        app.MapPost("/pay/{amount}/then/{trouble}", PayAndGoOn);
        app.MapPost("/debit/{amount}", (int amount, HttpRequest request, IRaft<Wallet> wallet) =>
            wallet.Propose(new Pay(amount).WithIdempotencyKey($"{request.IdempotencyKey()}-debit"), _timeout));
        app.MapPost("/ask/{amount}/then/{trouble}", AskAndGoOn);
        app.MapPost("/ask/{first}/{second}", async (int first, int second, IRequiredActor<Wallet> wallet) =>
        {
            await wallet.ActorRef.Ask<int>(new Pay(first), _timeout);
            return await wallet.ActorRef.Ask<int>(new Pay(second), _timeout);
        });
        app.MapPost("/stream/{first}/{second}", (int first, int second, IRaft<Wallet> wallet, ActorSystem system) =>
            Source.From([new Pay(first), new Pay(second)]).Via(wallet.ProposeFlow<Pay>())
                .RunWith(Sink.Seq<Pay>(), system));
        app.MapPost("/pay-for-text", (IRaft<Wallet> wallet) => wallet.Propose<string>((object)new Pay(1), _timeout));
        app.MapPost("/partly", void () =>
            throw new CommandFailedException(RaftOutcome.Unknown, "It threw.", new LogIndex(1), "T", "why"));
        app.MapGet("/{account}", (string account, IRaft<Wallet> wallet) =>
            wallet.Query(new BalanceOf(account), timeout: HostedApp.Patience));
        await app.StartAsync();
        return app;
    }
}
