using System.Runtime.CompilerServices;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>Returns the visits so far, and the badge if the leader's build knows badges.</summary>
public sealed record Visit(int Member) : IRaftCommand<MemberView>;

public sealed record Enroll(int First, int Count);

public sealed record ShowMember(int Member) : IRaftQuery<MemberView>;

public sealed record MemberView(int Visits, Guid? Badge);

public sealed record CountMigrated : IRaftQuery<int>;

public sealed class OldMember(int id)
{
    public int Id { get; private set; } = id;

    public string Mail { get; set; } = $"Family{id / 2}@example.org";

    public int Visits { get; set; }
}

[Formerly("AkkaRaft.Process.Tests.Transactional.OldMember")]
public sealed class NewMember
{
    public int Id { get; init; }

    public string Mail { get; set; } = "";

    public int Visits { get; set; }

    public Guid? Badge { get; set; }
}

/// <summary>The first build of a service with mutable entities. Every two members share an address.</summary>
public sealed class FirstClub : TransactionalStateMachine
{
    public FirstClub()
    {
        var members = Table("members", (OldMember member) => member.Id);
        Command((Enroll enroll) =>
        {
            for (var i = 0; i < enroll.Count; i++) members.Add(new OldMember(enroll.First + i));
        });
        Command((Visit visit) => new MemberView(++members[visit.Member].Visits, null));
    }
}

/// <summary>The later builds have a new member, and differ in what their step does with each row.</summary>
public abstract class NextClub : TransactionalStateMachine
{
    protected NextClub()
    {
        var members = Table("members", (NewMember member) => member.Id);
        ByMail = Table<string, int>("by-mail");
        Migration(2, () =>
        {
            foreach (var member in members.Values)
            {
                (member.Mail, member.Badge) = (member.Mail.ToUpperInvariant(), member.Badge ?? Guid.NewGuid());
                Index(member);
            }
        });
        Command((Visit visit) =>
            new MemberView(++members[visit.Member].Visits, members[visit.Member].Badge ??= Guid.NewGuid()));
        Query((ShowMember show) => new MemberView(members[show.Member].Visits, members[show.Member].Badge));
        Query((CountMigrated _) => members.Values.Count(one => one.Mail.StartsWith("FAM", StringComparison.Ordinal)));
    }

    protected Table<string, int> ByMail { get; }

    protected abstract void Index(NewMember member);
}

public sealed class FailingClub : NextClub
{
    protected override void Index(NewMember member) => ByMail.Add(member.Mail, member.Id);
}

public sealed class CorrectedClub : NextClub
{
    protected override void Index(NewMember member) => ByMail.TryAdd(member.Mail, member.Id);
}

public sealed class OverflowingClub : NextClub
{
    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    protected override void Index(NewMember member)
    {
        Index(member);
        member.Visits++;
    }
}
