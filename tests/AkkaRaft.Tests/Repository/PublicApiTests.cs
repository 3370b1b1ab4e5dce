using System.ComponentModel;
using System.Reflection;

namespace AkkaRaft.Tests.Repository;

public sealed class PublicApiTests
{
    [Fact]
    public void The_public_API_is_the_approved_one() => PublicApi.ShouldBeAsApproved(typeof(Raft).Assembly);

    [Fact]
    public void Completion_hides_the_parts_of_a_status_but_no_record_that_callers_must_name()
    {
        var types = typeof(Raft).Assembly.GetExportedTypes().ToLookup(type =>
            type.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never);
        var named = types[false].SelectMany(type => type.GetMethods())
            .Where(method => !method.IsSpecialName && method.Name != "Deconstruct")
            .SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType)
            .SelectMany(type => type.GenericTypeArguments.Append(type));

        types[true].ShouldContain(typeof(RaftPeerStatus));
        types[true].Where(type => !type.IsEnum).Intersect(named).ShouldBeEmpty();
    }
}
