namespace AkkaRaft.Hosting.Tests.Repository;

public sealed class PublicApiTests
{
    public static TheoryData<Type> Packages => [typeof(IRaft<>), typeof(AspNetCore.RaftApplicationExtensions)];

    [Theory, MemberData(nameof(Packages))]
    public void The_public_API_is_the_approved_one(Type inPackage) =>
        PublicApi.ShouldBeAsApproved(inPackage.Assembly);
}
