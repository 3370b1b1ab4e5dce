using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Contracts;

public sealed class TypeChangesTests : IDisposable
{
    public sealed record Foreign(string Id, decimal Total, string? Note);

    [Formerly("Shop.OldPlace, Shop"), Formerly("AkkaRaft.Tests.Older")]
    public sealed record Place(string Id);

    [Formerly("Shop.OldPage`1, Shop")]
    public sealed record Page<T>(T Item);

    [Formerly("Shop.OldPlace, Shop")]
    public sealed record Other(string Id);

    readonly ExtendedActorSystem _system = TestSystems.Start();
    readonly PayloadTypes _types;

    public TypeChangesTests() => _types = PayloadTypes.Get(_system);

    public void Dispose() => TestSystems.Stop(_system);

    [Fact]
    public void Registration_names_old_and_removed_members()
    {
        _types.Register<Foreign>()
            .Changed(typeof(Foreign), nameof(Foreign.Total), new FormerlyAttribute("Amount"))
            .Changed(typeof(Foreign), null, new RemovedAttribute("Fee"), new FormerlyAttribute("Old.Foreign, Old"));

        _types.Contracts.Of(typeof(Foreign)).Make([("Id", "a"), ("Amount", 5m), ("Fee", 1)])
            .ShouldBe(new Foreign("a", 5, null));
        _types.All.Find("Old.Foreign, Old").ShouldBe(typeof(Foreign));
    }

    [Fact]
    public void Wrong_registration_is_refused_and_changes_nothing()
    {
        Should.Throw<ArgumentException>(
            () => _types.Changed(
            typeof(Foreign), "Sum", new FormerlyAttribute("Amount"))).Message.ShouldContain("\"Sum\"");
        Should.Throw<ArgumentException>(() => _types.Changed(typeof(Foreign), "Total", new RemovedAttribute("Amount")));
        Should.Throw<ArgumentException>(() => _types.Changed(typeof(Foreign), null, new ObsoleteAttribute()));
        _types.Contracts.ShouldBeSameAs(TypeContracts.Shared);
    }

    [Fact]
    public void Type_is_found_by_former_names_also_inside_others()
    {
        _types.Register(typeof(Place), typeof(Page<Place>));

        _types.Data.Find("Shop.OldPlace, Shop, Version=1.0.0.0").ShouldBe(typeof(Place));
        _types.Data.Find("AkkaRaft.Tests.Older, AkkaRaft.Tests").ShouldBe(typeof(Place));
        _types.Data.Find("Shop.OldPage`1[[Shop.OldPlace, Shop]], Shop").ShouldBe(typeof(Page<Place>));
        _types.Data.Find("System.Collections.Generic.List`1[[Shop.OldPlace, Shop]], mscorlib")
            .ShouldBe(typeof(List<Place>));
        _types.Data.Find("Shop.OldPlace[,], Shop").ShouldBe(typeof(Place[,]));
        _types.Data.Find("Shop.OldPage`1[[System.Int32, mscorlib]], Shop")
            .ShouldBeNull("only the closed type that is registered");
        _types.Data.Find("Shop.OldPage`1, Shop").ShouldBeNull();
    }

    [Fact]
    public void Former_name_of_two_types_is_refused()
    {
        _types.Register<Place>();

        Should.Throw<ArgumentException>(() => _types.Register<Other>()).Message.ShouldContain("Shop.OldPlace, Shop");
        _types.Admits(typeof(Other)).ShouldBeFalse();
    }
}
