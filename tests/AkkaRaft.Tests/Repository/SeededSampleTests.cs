using System.Collections.Concurrent;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace AkkaRaft.Tests.Repository;

public sealed class SeededSampleTests
{
    [Fact]
    public void A_seed_gives_the_same_inputs_on_any_number_of_threads()
    {
        Inputs(seed: 7, threads: 4).ShouldBe(Inputs(seed: 7, threads: 1));
        Inputs(seed: 7, threads: 1).Intersect(Inputs(seed: 8, threads: 1)).ShouldBeEmpty();
        Inputs(seed: 7, threads: 1).Distinct().Count().ShouldBe(200);
    }

    [Fact]
    public void A_failure_names_the_seed_the_input_and_the_cause()
    {
        var failure = Should.Throw<ShouldAssertException>(() => Gen.Const(4711).Sample(input => input.ShouldBe(0)));

        failure.Message.ShouldContain($"AKKARAFT_SEED={TestSeed.OfProperties}");
        failure.Message.ShouldContain("4711");
        failure.Message.ShouldNotContain("CsCheck_Seed");
        failure.InnerException.ShouldBeOfType<ShouldAssertException>();
    }

    [Fact]
    public void A_false_predicate_fails() =>
        Should.Throw<ShouldAssertException>(() => Gen.Select(Gen.Int, Gen.Int).Sample((a, b) => a.Equals(b)));

    [Fact]
    public void The_variable_overrides_the_fixed_seed_and_a_soak_draws_fresh_seeds()
    {
        TestSeed.Choose("12", isSoak: true).ShouldBe(12UL);
        TestSeed.Choose(null, isSoak: false).ShouldBe((ulong)TestSeed.Fixed);
        Enumerable.Range(0, 5).Select(_ => TestSeed.Choose("", isSoak: true)).Distinct().Count().ShouldBeGreaterThan(1);
        TestSeed.FromHash("00000ff123").ShouldBe(256);
        Should.Throw<InvalidOperationException>(() => TestSeed.Choose("x", isSoak: false));
    }

    /// <summary>A call that fits no seeded overload binds to CsCheck's: add the overload.</summary>
    [Fact]
    public void Only_the_seeded_overloads_call_CsCheck()
    {
        using var assembly = new PEReader(File.OpenRead(GetType().Assembly.Location));
        var metadata = assembly.GetMetadataReader();

        metadata.MemberReferences.Select(metadata.GetMemberReference).Count(member =>
            member.Parent.Kind == HandleKind.TypeReference
            && metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name) == nameof(Check)
            && metadata.GetString(member.Name).StartsWith("Sample", StringComparison.Ordinal)).ShouldBe(1);
    }

    static List<Guid> Inputs(ulong seed, int threads)
    {
        var inputs = new ConcurrentBag<Guid>();
        SeededSample.Run(Gen.Guid, inputs.Add, seed, iter: 200, threads);
        return [.. inputs.Order()];
    }
}
