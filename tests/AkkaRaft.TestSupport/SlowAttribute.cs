using Xunit.Abstractions;
using Xunit.Sdk;

namespace AkkaRaft.TestSupport;

/// <summary>Moves a test, or a whole class, from <c>./build.sh test</c> to <c>./build.sh test slow</c>.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
[TraitDiscoverer("AkkaRaft.TestSupport.SlowDiscoverer", "AkkaRaft.TestSupport")]
public sealed class SlowAttribute : Attribute, ITraitAttribute;

/// <summary>Tells xUnit the category of <see cref="SlowAttribute"/>.</summary>
public sealed class SlowDiscoverer : ITraitDiscoverer
{
    /// <inheritdoc />
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) =>
        [new("Category", "Slow")];
}
