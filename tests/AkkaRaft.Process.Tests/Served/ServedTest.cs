using System.Runtime.CompilerServices;

namespace AkkaRaft.Process.Tests.Served;

/// <summary>Tests of <c>akkaraft serve</c>, <c>kv</c> and <c>lock</c>.</summary>
public abstract class ServedTest(ITestOutputHelper output) : ClusterTest(output)
{
    internal Task InFolder(Func<ServedFolder, Task> test, [CallerMemberName] string name = "") =>
        WithFolder(async folder =>
    {
        await using var user = new ServedFolder(folder);
        await test(user);
    }, name);

    /// <summary>With a single node, which the client commands find without options.</summary>
    internal Task WithNode(Func<ServedFolder, ChildProcess, Task> test, [CallerMemberName] string name = "") =>
        InFolder(async user =>
    {
        user.NameTheNodes();
        await test(user, await user.Serve("--peers", user.Peers()));
    }, name);
}
