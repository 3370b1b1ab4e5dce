using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Process.Tests.Transactional;

public sealed record AllShows : IRaftQuery<string>;

/// <summary>A successor of samples/Tickets, whose <c>Migration</c> doubles the seats of each show.</summary>
public sealed class NextTickets : TransactionalStateMachine
{
    public const string Verb = "next-tickets";

    public NextTickets()
    {
        var shows = Table<string, int>("shows");
        Migration(2, () =>
        {
            foreach (var (show, seats) in shows) shows[show] = 2 * seats;
        });
        Query((AllShows _) => string.Join(", ", shows.Select(show => $"{show.Key} {show.Value}")));
    }

    internal static async Task<int> Run()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Services.AddHealthChecks();
        builder.Services.AddRaft();
        builder.Services.AddAkka("tickets",
            akka => akka.WithRaft<NextTickets>(builder.Configuration.GetSection("Raft")));
        await using var app = builder.Build();
        app.UseRaft();
        app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
        app.MapGet("/shows", (IRaft<NextTickets> raft) => raft.Query(new AllShows()));
        await app.RunAsync();
        return 0;
    }
}
