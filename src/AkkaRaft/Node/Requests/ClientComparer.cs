using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>Compares the actors of clients. Hashing or comparing a whole path costs more than a request.</summary>
internal sealed class ClientComparer : IEqualityComparer<IActorRef>
{
    public static readonly ClientComparer Instance = new();

    public bool Equals(IActorRef? x, IActorRef? y) => ReferenceEquals(x, y) || x?.Equals(y) == true;

    public int GetHashCode(IActorRef obj) => (int)obj.Path.Uid;
}
