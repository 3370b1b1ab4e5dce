// Starts three nodes of samples/Quickstart under Aspire: dotnet run apphost.cs
#:package Aspire.Hosting.AppHost@17.0.0
#:package Aspire.Hosting.Dotnet@17.0.0
#:property PublishAot=false
// dotnet run then starts this program itself. Through the Aspire CLI, it would also install a development certificate.
#:property ASPIRE_SUPPRESS_CLI_RUN_HOOK=true

using Microsoft.Extensions.Configuration;

var builder = DistributedApplication.CreateBuilder(args);
var raftPort = builder.Configuration.GetValue("RaftPort", 4051);
var httpPort = builder.Configuration.GetValue("HttpPort", 5001);
var dataDir = Path.GetFullPath(builder.Configuration["DataDir"] ?? "raft-data", builder.AppHostDirectory);

// A cluster stores its members' addresses, so these ports are fixed, and not allocated by Aspire at each start.
int[] ids = [1, 2, 3];
var members = string.Join(", ", ids.Select(id => $"\"{id}=127.0.0.1:{raftPort + id - 1}\""));

// Each node has its own id and folder, so the nodes are three resources and not replicas of one. None waits for
// another, because a node is ready only when a majority runs.
foreach (var id in ids)
{
    builder.AddDotnetProject($"node-{id}", "../Quickstart/Quickstart.csproj", node => node.ExcludeLaunchProfile = true)
        .WithHttpEndpoint(httpPort + id - 1, isProxied: false)
        .WithHttpHealthCheck("/ready")
        .WithEnvironment("ASPNETCORE_ENVIRONMENT", "Development")
        .WithEnvironment("Raft__ClusterId", "seats")
        .WithEnvironment("Raft__AutoJoin", "true")
        .WithEnvironment("Raft__Members", $"[{members}]")
        .WithEnvironment("Raft__NodeId", id.ToString())
        .WithEnvironment("Raft__DataDir", Path.Combine(dataDir, $"{id}"));
}

builder.Build().Run();
