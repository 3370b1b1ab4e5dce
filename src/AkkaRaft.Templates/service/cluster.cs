// Starts three nodes on this machine: dotnet run cluster.cs [FIRST-RAFT-PORT FIRST-HTTP-PORT]. Ctrl+C stops them.
#:property PublishAot=false

using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;

var (raftPort, httpPort) = args is [var first, var second] ? (int.Parse(first), int.Parse(second)) : (4051, 5001);
var root = (string)AppContext.GetData("EntryPointFileDirectoryPath")!;
var (service, data) = (Path.Combine(root, "Service"), Path.Combine(root, "cluster-data"));
var program = Path.Combine(service, "bin", "cluster");

var taken = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port)
    .Intersect([.. Enumerable.Range(raftPort, 3), .. Enumerable.Range(httpPort, 3)]).ToList();
if (taken.Count > 0)
{
    Console.Error.WriteLine($"Ports in use: {string.Join(", ", taken)}. Stop the service that runs there, or choose "
        + "others: dotnet run cluster.cs 14051 15001");
    return 1;
}

using var build = Process.Start("dotnet", ["build", service, "--output", program, "--verbosity", "quiet"]);
await build.WaitForExitAsync();
if (build.ExitCode != 0) return build.ExitCode;

var members = string.Join(", ", Enumerable.Range(0, 3).Select(i => $"\"{i + 1}=127.0.0.1:{raftPort + i}\""));
var nodes = Enumerable.Range(1, 3).Select(Start).ToList();
// Ctrl+C reaches the nodes too: wait for them.
Console.CancelKeyPress += (_, press) => press.Cancel = true;
using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => nodes.ForEach(node => node.Kill()));
Console.WriteLine($"The dashboard is at http://localhost:{httpPort}/raft. Kill a node, and the others go on.");
await Task.WhenAll(nodes.Select(node => node.WaitForExitAsync()));
return nodes.Max(node => Math.Abs(node.ExitCode));

Process Start(int id)
{
    var node = Process.Start(new ProcessStartInfo("dotnet",
    [
        Path.Combine(program, "Service.dll"), $"--urls=http://localhost:{httpPort + id - 1}", "--Raft:AutoJoin=true",
        $"--Raft:Members=[{members}]", $"--Raft:NodeId={id}", $"--Raft:DataDir={Path.Combine(data, $"{id}")}",
        "--environment=Development",
    ]) { WorkingDirectory = service, RedirectStandardOutput = true })!;
    node.OutputDataReceived += (_, line) => Console.WriteLine($"{id}| {line.Data}");
    node.BeginOutputReadLine();
    File.WriteAllText(Path.Combine(Directory.CreateDirectory(data).FullName, $"{id}.pid"), $"{node.Id}\n");
    Console.WriteLine($"Node {id} is process {node.Id}.");
    return node;
}
