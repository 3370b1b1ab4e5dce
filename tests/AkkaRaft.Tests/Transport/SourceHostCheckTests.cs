using System.Net;
using System.Net.Sockets;
using AkkaRaft.Tests.Transport.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Transport;

/// <summary>A certificate with DNS names connects from 127.0.0.1.</summary>
public sealed class SourceHostCheckTests
{
    readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    readonly TaskCompletionSource _askedForSilent = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData("debian"), InlineData("silent,here"), InlineData("malformed,here")]
    [InlineData("a,b,c,d,e,f,g,h,i,here")]
    public async Task One_name_of_this_machine_is_enough(string names) => (await RefusalOf(names)).ShouldBeNull();

    [Theory]
    [InlineData("elsewhere", "names elsewhere, and not 127.0.0.1")]
    [InlineData("elsewhere,unknown", "DNS gave no address for unknown")]
    public async Task Other_names_are_refused(string names, string why) =>
        (await RefusalOf(names)).ShouldNotBeNull().ShouldContain(why);

    [Fact]
    public async Task A_lookup_without_an_answer_is_refused_before_the_handshake_times_out()
    {
        var refusal = RefusalOf("elsewhere,silent");
        await Task.WhenAny(refusal, _askedForSilent.Task);

        _time.Advance(TimeSpan.FromSeconds(59));

        (await refusal).ShouldNotBeNull().ShouldContain("DNS did not answer in time for silent");
    }

    async Task<string?> RefusalOf(string names)
    {
        const string Patient = "handshake-timeout = 60s";
        await using var tls = new TlsSystems();
        var (called, _) = tls.Start(tls.Hocon(tls.Authority.Issue("node"), more: Patient), _time);
        var (calling, _) =
            tls.Start(tls.Hocon(tls.Authority.Issue("caller", names), more: $"{Patient}\ncheck-client-host = off"));
        await using var node = await TestTransport.Start(called, names: LookUp, hasTls: true);
        await using var caller = await TestTransport.Start(calling, hasTls: true);
        return (await Record.ExceptionAsync(() => caller.Call(node.Address)))
            ?.ShouldBeOfType<Akka.Remote.Transport.InvalidAssociationException>().Message;
    }

    async Task<IPAddress[]> LookUp(string name)
    {
        if (name == "silent") _askedForSilent.TrySetResult();
        return name switch
        {
            "here" => [IPAddress.Loopback],
            "debian" => [IPAddress.Parse("127.0.1.1")],
            "elsewhere" => [IPAddress.Parse("192.0.2.1")],
            "silent" => await new TaskCompletionSource<IPAddress[]>().Task,
            "malformed" => throw new ArgumentException("The name is too long."),
            _ => throw new SocketException((int)SocketError.HostNotFound),
        };
    }
}
