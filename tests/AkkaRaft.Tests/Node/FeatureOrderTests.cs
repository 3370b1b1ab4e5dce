namespace AkkaRaft.Tests.Node;

public sealed class FeatureOrderTests(ITestOutputHelper output) : NodeTestKit(output)
{
    [Fact]
    public void A_node_registers_its_features_in_an_order_that_meets_every_constraint() =>
        Violations(FeaturesOfANode()).ShouldBeEmpty();

    [Fact]
    public void Swapping_two_features_against_a_constraint_is_reported_with_its_reason()
    {
        var features = FeaturesOfANode();

        foreach (var constraint in FeatureOrder.Constraints)
        {
            // A constraint without pairs names a feature that is not registered, or that has lost the hook.
            PairsOf(constraint, features).ShouldNotBeEmpty($"{constraint}");
            foreach (var (earlier, later) in PairsOf(constraint, features))
            {
                List<Type> swapped = [.. features.Select(one => one == earlier ? later : one == later ? earlier : one)];

                Violations(swapped).ShouldContain(
                    $"{earlier.Name}.{constraint.Hook} must run before {later.Name}'s. {constraint.Reason}");
            }
        }
    }

    static IEnumerable<string> Violations(List<Type> features) =>
        from constraint in FeatureOrder.Constraints
        from pair in PairsOf(constraint, features)
        where features.IndexOf(pair.Earlier) > features.IndexOf(pair.Later)
        select $"{pair.Earlier.Name}.{constraint.Hook} must run before {pair.Later.Name}'s. {constraint.Reason}";

    static IEnumerable<(Type Earlier, Type Later)> PairsOf(OrderConstraint constraint, List<Type> features)
    {
        var hooked = features.Where(one => FeatureSet.HooksOf(one).Contains(constraint.Hook)).Except(constraint.Exempt)
            .ToList();
        return from earlier in hooked
               from later in hooked
               where earlier != later && earlier == (constraint.Earlier ?? earlier)
                   && later == (constraint.Later ?? later)
               select (earlier, later);
    }
}
