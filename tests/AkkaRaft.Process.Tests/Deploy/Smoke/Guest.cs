namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>A host or a container in a <see cref="Sandbox"/>, with its own root, processes and address.</summary>
/// <param name="Box">Where it runs.</param>
/// <param name="Node">Determines its name and address.</param>
/// <param name="Root">The folder with its files, which it does not change.</param>
/// <param name="Volumes">Each is <c>SOURCE:TARGET</c> or <c>SOURCE:TARGET:ro</c>.</param>
/// <param name="Launcher">The words before each of its commands, which set the user and the environment.</param>
internal sealed record Guest(Sandbox Box, int Node, string Root, string[] Volumes, string[] Launcher)
{
    ChildProcess? _process;

    public string Name => $"orders-{Node}";

    public Task<int> Exited => _process!.Exited;

    string Folder => Box.PathOf($"guests/{Name}");

    public async Task Start(params IEnumerable<string> command)
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText($"{Folder}/enter",
            $"exec nsenter --all --root --wd --target $(< '{Folder}/pid') {Sandbox.Quoted(Launcher)} \"$@\"");
        var log = new OutputLog(Box.PathOf($"{Name}-{DateTime.UtcNow:HHmmss.fff}.log"));
        _process = Box.Start(Sandbox.Quoted(
        [
            Sandbox.Script("guest.sh"), Name, Sandbox.AddressOf(Node), Root,
            $"{ServiceImage.Dotnet}:/usr/share/dotnet:ro", .. Volumes, "--", .. Launcher, .. command,
        ]), log);
        await log.WaitFor($"{Name} to start", line => line == "guest started", Sandbox.Patience);
    }

    /// <summary>A command for the sandbox that runs these commands in the guest.</summary>
    public string Inside(string commands) => Sandbox.Quoted("bash", $"{Folder}/enter", "bash", "-ec", commands);

    public Task<string> Succeeds(string commands) => Box.Succeeds(Inside(commands));

    public Task<string> Until(string commands) => Box.Until(Inside(commands));

    /// <summary>Sends SIGTERM, and SIGKILL after the grace period. Returns the exit code.</summary>
    public async Task<int> Stop(TimeSpan grace)
    {
        await Signal("TERM");
        await Task.WhenAny(Exited, Task.Delay(grace));
        return await Kill();
    }

    public async Task<int> Kill()
    {
        await Signal("KILL");
        return await Exited.WaitAsync(Sandbox.Patience);
    }

    async Task Signal(string name)
    {
        if (!Exited.IsCompleted) await Box.Run($"kill -{name} $(< '{Folder}/pid')");
    }
}
