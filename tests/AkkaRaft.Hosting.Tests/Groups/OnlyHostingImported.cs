using AkkaRaft.Hosting;
using AkkaRaft.Hosting.Tests.Groups;

namespace Application;

/// <summary>Compiles only if the overloads of a client need no using directive for the namespace AkkaRaft.</summary>
internal static class OnlyHostingImported
{
    public static async Task<long> AddAndRead(IRaft<ClientInterfaceTests.Sum> sum, long amount)
    {
        var total = await sum.Propose(new ClientInterfaceTests.Plus(amount));
        return total + await sum.Query(new ClientInterfaceTests.Total());
    }
}
