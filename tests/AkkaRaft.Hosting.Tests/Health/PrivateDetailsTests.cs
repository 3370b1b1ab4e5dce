using Akka.Hosting;
using AkkaRaft.Hosting.Health;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Hosting.Tests.Options;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Health;

/// <summary>Applications print the descriptions of checks to anonymous callers.</summary>
public sealed class PrivateDetailsTests : HostedTest
{
    const string Mail = "family@example.org";

    [Fact, Slow]
    public async Task The_row_at_which_a_migration_fails_is_in_the_log_and_the_status_but_in_no_description()
    {
        var (node, log) = (App.Alone(), new Warnings());
        var before = await App.Start(akka => akka.WithRaft<Users>(node));
        foreach (var id in new[] { 1, 2 })
            await before.Services.GetRequiredService<IRaft<Users>>().Propose(new User(id, Mail), HostedApp.Patience);
        await before.StopAsync();

        var after = await App.Start(
            akka => akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger())
                .WithRaft<UsersByMail>(node),
            builder => builder.Logging.AddProvider(log));

        var group = await after.Services.GetRequiredService<IRaft<UsersByMail>>().GetGroup();
        await Eventually.Holds("the status", () => group.GetStatus(),
            status => $"{status.Machine.HeldBuild}".Contains(Mail), HostedApp.Patience);
        var checks = (await after.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;
        string.Concat(checks.Values.Select(check => check.Description)).ShouldNotContain(Mail);
        checks["raft-default-ready"].Description.ShouldNotBeNull().ShouldContain("akkaraft holds");
        checks["raft-default-state"].Description.ShouldNotBeNull().ShouldContain("akkaraft holds");
        await Eventually.Holds("the log", () => log.Told.Any(line => line.Contains(Mail)));
    }

    [Fact]
    public async Task The_error_of_a_check_that_throws_is_not_its_description()
    {
        var check = new NodeCheck(new DeclaredGroup(typeof(Users), (_, _) => { }),
            (_, _) => throw new InvalidOperationException(Mail));
        var host = await App.Start(akka => akka.WithHealthCheck("throws", check, HealthStatus.Degraded, []));

        var found = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["throws"];

        found.Description.ShouldNotBeNull().ShouldNotContain(Mail);
        found.Exception.ShouldNotBeNull().Message.ShouldBe(Mail);
    }

    public sealed record User(int Id, string Mail);

    public sealed class Users : TransactionalStateMachine
    {
        public Users()
        {
            var users = Table("users", (User user) => user.Id);
            Command((User user) => users.Add(user));
        }
    }

    public sealed class UsersByMail : TransactionalStateMachine
    {
        public UsersByMail()
        {
            var users = Table("users", (User user) => user.Id);
            var ids = Table<string, int>("ids");
            Migration(2, () =>
            {
                foreach (var user in users.Values) ids.Add(user.Mail, user.Id);
            });
            Command((User user) => users.Add(user));
        }
    }
}
