using System.Net;
using AkkaRaft;

public sealed record Ban(IPAddress Address);

public sealed class AddressConverter : IPayloadConverter<IPAddress, string>
{
    public string ToStored(IPAddress value) => value.ToString();

    public IPAddress FromStored(string stored) => IPAddress.Parse(stored);
}
