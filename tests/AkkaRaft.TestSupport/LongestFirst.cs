using Xunit;
using Xunit.Abstractions;

namespace AkkaRaft.TestSupport;

/// <summary>
/// Starts the longest classes first. One of a minute or more, started last, would run alone at the end.
/// </summary>
/// <param name="longest">The names of those classes, in the order of their start.</param>
public abstract class LongestFirst(params string[] longest) : ITestCollectionOrderer
{
    /// <inheritdoc />
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection =>
            Array.FindIndex(longest, name => collection.DisplayName.EndsWith(name, StringComparison.Ordinal)) switch
        {
            < 0 => longest.Length,
            var place => place,
        });
}
