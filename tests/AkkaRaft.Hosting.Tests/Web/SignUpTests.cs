using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Hosting.Tests.Options;
using Microsoft.AspNetCore.Hosting;

namespace AkkaRaft.Hosting.Tests.Web;

/// <summary>A service with domain exceptions, a scoped validator and large pages. The manual quotes it.</summary>
public sealed class SignUpTests : HostedTest
{
    readonly Warnings _warnings = new();

    public sealed record Register(string Name);

    public sealed record JoinedAt(string Name) : IRaftQuery<DateTimeOffset>;

    public sealed record Articles(int Count) : IRaftQuery<List<string>>;

    public interface IValidator<in T>
    {
        void ValidateAndThrow(T value);
    }

    public sealed class RegisterValidator : IValidator<Register>
    {
        public void ValidateAndThrow(Register value)
        {
            if (value.Name.Length < 3) throw new ValidationException(new() { ["name"] = ["It is too short."] });
        }
    }

    public sealed class ValidationException(Dictionary<string, string[]> errors) : Exception("The input is invalid.")
    {
        public Dictionary<string, string[]> Errors => errors;
    }

    public sealed class DomainException(string name, string message) : Exception(message)
    {
        public string Field => name;
    }

    public sealed record Problem(string Field);

    public class Users : TransactionalStateMachine
    {
        public Users()
        {
            Refuse((DomainException e) => new Problem(e.Field), status: 409);
            Refuse((ValidationException e) => e.Errors, status: 400);
            Refuse<KeyNotFoundException>(status: 404);

            var joined = Table<string, DateTimeOffset>("joined");
            Command((Register c, IValidator<Register> validator) =>
            {
                validator.ValidateAndThrow(c);
                if (joined.ContainsKey(c.Name)) throw new DomainException("name", "This name is taken.");
                joined[c.Name] = Entry.Time;
            });
            Query((JoinedAt q) => joined[q.Name]);
        }
    }

    public sealed class Blog : Users
    {
        public Blog()
        {
            var tags = Table<long, bool>("tags");
            Command((long tag) => tags.Add(tag, true));
            // System.Text.Json cannot write such a key.
            Refuse((ArgumentOutOfRangeException _) => new Dictionary<Problem, int> { [new("count")] = 1 }, status: 416);
            Query((Articles q) => Enumerable.Range(0, q.Count).Select(i => new Random(i).GetHexString(4096)).ToList());
        }
    }

    public sealed class CurrentUser(IHttpContextAccessor request)
    {
        public bool IsKnown => request.HttpContext is not null;
    }

    public sealed class Audited : TransactionalStateMachine
    {
        public Audited() => Query((string _, CurrentUser user) => user.IsKnown);
    }

    public sealed class Captive<TService> : TransactionalStateMachine
    {
        public Captive(TService service) => Query((string _) => service is not null);
    }

    public sealed record Indirect(IValidator<Register> Validator);

    [Fact]
    public async Task Refusals_become_problem_details_and_large_pages_arrive()
    {
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{FreePort.Next()}") };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls($"{http.BaseAddress}");
        builder.Host.UseDefaultServiceProvider(options => options.ValidateScopes = true);
        builder.Logging.AddProvider(_warnings);
        builder.Services.AddScoped<IValidator<Register>, RegisterValidator>();
        builder.Services.AddRoutingCore().AddRaft().AddAkka("story", akka => Logged(akka).WithRaft<Blog>(App.Alone()));
        await using var app = builder.Build();
        app.UseRaft().UseRouting();
        var patience = HostedApp.Patience;
        app.MapGet("/add/{name}", (string name, IRaft<Blog> blog) => blog.Propose(new Register(name), patience));
        app.MapGet("/tag", (IRaft<Blog> blog) => blog.Propose(7L, patience));
        app.MapGet("/of/{name}", (string name, IRaft<Blog> raft) => raft.Query(new JoinedAt(name), timeout: patience));
        app.MapGet("/page/{size}", (int size, IRaft<Blog> blog) => blog.Query(new Articles(size), timeout: patience));
        await app.StartAsync();

        (await Refusal("/add/x", 400))["errors"]!.ToJsonString().ShouldBe("""{"name":["It is too short."]}""");
        await http.GetStringAsync("/add/ann");
        var taken = await Refusal("/add/ann", 409);
        $"{taken["detail"]} {taken["data"]!.ToJsonString()}".ShouldBe("""This name is taken. {"field":"name"}""");
        (await Refusal("/of/bob", 404))["data"].ShouldBeNull();
        await http.GetStringAsync("/tag");
        (await Refusal("/tag", 409))["data"]!.ToJsonString().ShouldBe("""{"table":"tags","index":""}""");
        _warnings.Told.ShouldNotContain(warning => warning.Contains("Exception"));
        (await Refusal("/page/-1", 416))["data"].ShouldBeNull();
        _warnings.Told.ShouldContain(warning => warning.Contains("omits the detail"));
        (await http.GetFromJsonAsync<List<string>>("/page/20"))!.Count.ShouldBe(20);
        (await http.GetFromJsonAsync<List<string>>("/page/256"))!.Sum(text => text.Length).ShouldBe(1 << 20);

        async Task<JsonNode> Refusal(string path, int status)
        {
            using var answer = await http.GetAsync(path);
            ((int)answer.StatusCode).ShouldBe(status);
            answer.Content.Headers.ContentType!.MediaType.ShouldBe("application/problem+json");
            return (await answer.Content.ReadFromJsonAsync<JsonNode>())!;
        }
    }

    [Fact]
    public async Task A_remote_client_warns_of_an_unknown_detail_and_reads_it_by_its_type()
    {
        var port = FreePort.Next();
        var system = ActorSystem.Create("story", Akka.Configuration.ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.raft { cluster-id = story, node-id = 1, members = ["1=127.0.0.1:{{port}}"] }
            """).WithFallback(Raft.RemotingConfig()));
        var settings = RaftSettings.Create(system).WithDataDir(App.Folder);
        using var services = new ServiceCollection()
            .AddScoped<IValidator<Register>, RegisterValidator>().BuildServiceProvider();
        try
        {
            Raft.Get(system).Start(Props.Create<Users>(), settings, outbox: null, services);
            var host = await App.Start(akka => Logged(akka).WithRaftClient<Users>(options =>
            {
                (options.ClusterId, options.ContactPoints) = ("story", [$"1=127.0.0.1:{port}"]);
                (options.Host, options.Port, options.RequestTimeout) = ("127.0.0.1", 0, HostedApp.Patience);
            }), builder => builder.Logging.AddProvider(_warnings));
            var users = host.Services.GetRequiredService<IRaft<Users>>();
            (await SignUp(users)).ShouldBe("Welcome!");

            var unknown = await Should.ThrowAsync<RequestRefusedException>(() => users.Propose(new Register("ann")));

            (unknown.Status, unknown.Detail).ShouldBe((409, null));
            await Warns("PayloadTypes.Get(system).Register");
            (await SignUp(users)).ShouldBe("Check your name: This name is taken.");
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact]
    public async Task A_node_refuses_to_start_without_a_handlers_service()
    {
        await Start<Users>(validatesScopes: true, services => services);

        await Warns("which is not registered. Register it, for example with services.AddScoped");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_scoped_service_in_the_constructor_fails_the_start(bool validatesScopes) =>
        (await Should.ThrowAsync<RaftSettingsException>(
            () => Start<Captive<IValidator<Register>>>(validatesScopes, AddValidator)))
            .Message.ShouldContain("a parameter of the handler");

    [Theory, InlineData(true), InlineData(false)]
    public async Task So_does_an_indirect_scoped_service(bool validatesScopes) =>
        (await Should.ThrowAsync<RaftSettingsException>(() =>
            Start<Captive<Indirect>>(validatesScopes, services => AddValidator(services).AddTransient<Indirect>())))
            .Message.ShouldContain("a parameter of the handler");

    [Fact]
    public async Task A_constructors_service_cannot_use_the_HTTP_request() =>
        (await Should.ThrowAsync<RaftSettingsException>(() => Start<Captive<CurrentUser>>(validatesScopes: false,
            services => services.AddHttpContextAccessor().AddSingleton<CurrentUser>())))
            .Message.ShouldContain("CurrentUser, which depends on IHttpContextAccessor");

    [Fact]
    public async Task A_node_refuses_to_start_if_a_handlers_service_uses_the_HTTP_request()
    {
        var raft = await Start<Audited>(true, services => services.AddHttpContextAccessor().AddScoped<CurrentUser>());

        var group = await raft.GetGroup(HostedApp.Patience);

        (await Should.ThrowAsync<Exception>(() => group.WhenReady.WaitAsync(HostedApp.Patience)))
            .ToString().ShouldContain("CurrentUser, which depends on IHttpContextAccessor");
    }

    static async Task<string> SignUp(IRaft<Users> users)
    {
        try
        {
            await users.Propose(new Register("ann"));
            return "Welcome!";
        }
        catch (RequestRefusedException refusal) when (refusal.TryGetDetail(out Problem? problem))
        {
            return $"Check your {problem.Field}: {refusal.Message}";
        }
    }

    static IServiceCollection AddValidator(IServiceCollection services) =>
        services.AddScoped<IValidator<Register>, RegisterValidator>();

    static AkkaConfigurationBuilder Logged(AkkaConfigurationBuilder akka) =>
        akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger());

    Task Warns(string text) => Eventually.Holds(text, () => _warnings.Told.Any(warning => warning.Contains(text)));

    async Task<IRaft<T>> Start<T>(bool validatesScopes, Func<IServiceCollection, IServiceCollection> register)
        where T : RaftStateMachine
    {
        var host = await App.Start(akka => Logged(akka).WithRaft<T>(App.Alone()), builder =>
        {
            register(builder.Services).AddRaft(options => options.StopHostWithNode = false);
            builder.Logging.AddProvider(_warnings);
            builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = validatesScopes }));
        });
        return host.Services.GetRequiredService<IRaft<T>>();
    }
}
