using AkkaRaft.Tests.Serialization;
using AkkaRaft.Tests.Serialization.Types;
using Microsoft.FSharp.Core;

namespace AkkaRaft.Tests.Groups;

/// <summary>Types that need format 5, through client, leader and state machine.</summary>
public sealed class EverydayTypesTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Commands_and_declared_results_arrive_as_they_were_sent()
    {
        await using var cluster = new LocalCluster(1);
        var group = cluster.Start<Echo>(1);
        await cluster.UsesNewestFormat(1);

        (await group.Propose<int>(new EncodedRequestTests.Sum([1, 2], Enumerable.Range(3, 2)), Patience)).ShouldBe(10);
        (await group.Propose<bool>(EncodedRequestTests.Upload.Of(52_000), Patience)).ShouldBeTrue();
        (await group.Propose<bool>(new HashSet<CallbackTests.Tag> { new("a") }, Patience)).ShouldBeTrue();
        (await group.Propose<int>(FSharpChoice<int, string>.NewChoice2Of2("x"), Patience)).ShouldBe(1);
        (await group.Propose<string>(new Uri("https://example.org"), Patience)).ShouldBe("example.org");
        (await group.Query<DeclaredTypeTests.Outcome>(3, timeout: Patience)).ShouldBe(new DeclaredTypeTests.Late(3));
        (await group.Query<IEnumerable<char>>("a1", timeout: Patience)).ShouldBe(['1']);
    }

    public sealed class Echo : RaftStateMachine
    {
        public Echo()
        {
            Command<EncodedRequestTests.Sum, int>(sum => sum.Numbers.Sum() + sum.More.Sum());
            Command<EncodedRequestTests.Upload, bool>(upload => upload.Headers.ContainsKey("etag"));
            Command<HashSet<CallbackTests.Tag>, bool>(tags => tags.Contains(new CallbackTests.Tag("A")));
            Command<FSharpChoice<int, string>, int>(choice => choice.Tag);
            Command<Uri, string>(uri => uri.Host);
            Query<int, DeclaredTypeTests.Outcome>(days => new DeclaredTypeTests.Late(days));
            Query<string, IEnumerable<char>>(text => text.Where(char.IsDigit));
        }
    }
}
