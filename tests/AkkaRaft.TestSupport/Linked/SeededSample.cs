using CsCheck;

namespace AkkaRaft;

/// <summary>
/// CsCheck's <c>Sample</c> with repeatable inputs. CsCheck applies a seed only to the first input, and draws the others
/// from the clock; here all come from <see cref="TestSeed.OfProperties"/>. This namespace encloses all tests, so the
/// compiler prefers these overloads to CsCheck's. The projects that use CsCheck compile this file.
/// </summary>
internal static class SeededSample
{
    public static void Sample<T>(this Gen<T> gen, Action<T> assert, long iter = -1, int threads = -1) =>
        Run(gen, assert, TestSeed.OfProperties, iter, threads);

    public static void Sample<T1, T2>(
        this Gen<(T1, T2)> gen, Action<T1, T2> assert, long iter = -1, int threads = -1) =>
        gen.Sample(input => assert(input.Item1, input.Item2), iter, threads);

    public static void Sample<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Action<T1, T2, T3> assert, long iter = -1, int threads = -1) =>
        gen.Sample(input => assert(input.Item1, input.Item2, input.Item3), iter, threads);

    public static void Sample<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> gen, Action<T1, T2, T3, T4> assert, long iter = -1, int threads = -1) =>
        gen.Sample(input => assert(input.Item1, input.Item2, input.Item3, input.Item4), iter, threads);

    public static void Sample<T1, T2, T3, T4, T5, T6>(
        this Gen<(T1, T2, T3, T4, T5, T6)> gen, Action<T1, T2, T3, T4, T5, T6> assert,
        long iter = -1, int threads = -1) =>
        gen.Sample(input => assert(input.Item1, input.Item2, input.Item3, input.Item4, input.Item5, input.Item6),
            iter, threads);

    // A predicate could otherwise bind to an Action above, which would ignore its result.
    public static void Sample<T>(this Gen<T> gen, Func<T, bool> holds, long iter = -1, int threads = -1) =>
        gen.Sample(input => holds(input).ShouldBeTrue(), iter, threads);

    public static void Sample<T1, T2>(
        this Gen<(T1, T2)> gen, Func<T1, T2, bool> holds, long iter = -1, int threads = -1) =>
        gen.Sample(input => holds(input.Item1, input.Item2), iter, threads);

    public static void Sample<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Func<T1, T2, T3, bool> holds, long iter = -1, int threads = -1) =>
        gen.Sample(input => holds(input.Item1, input.Item2, input.Item3), iter, threads);

    public static void Sample<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> gen, Func<T1, T2, T3, T4, bool> holds, long iter = -1, int threads = -1) =>
        gen.Sample(input => holds(input.Item1, input.Item2, input.Item3, input.Item4), iter, threads);

    public static void Sample<T1, T2, T3, T4, T5, T6>(
        this Gen<(T1, T2, T3, T4, T5, T6)> gen, Func<T1, T2, T3, T4, T5, T6, bool> holds,
        long iter = -1, int threads = -1) =>
        gen.Sample(input => holds(input.Item1, input.Item2, input.Item3, input.Item4, input.Item5, input.Item6),
            iter, threads);

    public static void Run<T>(Gen<T> gen, Action<T> assert, ulong seed, long iter, int threads = -1)
    {
        try
        {
            Check.Sample(new SeededGen<T>(gen, seed), assert, iter: iter, threads: threads);
        }
        catch (CsCheckException failure)
        {
            var hunt = Environment.GetEnvironmentVariable("AKKARAFT_HUNT") is { Length: > 0 } times
                ? $" AKKARAFT_HUNT={times}"
                : "";
            // The first line names CsCheck's own seed, which has no effect here. The others show the input.
            var input = failure.Message[(failure.Message.IndexOf('\n') + 1)..];
            throw new ShouldAssertException(
                $"The property failed. To repeat it, run this test with AKKARAFT_SEED={seed}{hunt}.\n{input}",
                failure.InnerException ?? failure);
        }
    }

    /// <summary>The nth input depends only on the seed and n, whichever thread draws it.</summary>
    sealed class SeededGen<T>(Gen<T> inner, ulong seed) : Gen<T>
    {
        uint _drawn;

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            // SplitMix64, because PCG's first outputs for neighboring seeds are correlated.
            var mixed = (seed << 32) + (seed >> 32) + (Interlocked.Increment(ref _drawn) * 0x9E3779B97F4A7C15);
            mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
            mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
            return inner.Generate(new PCG(1, mixed ^ (mixed >> 31)), min, out size);
        }
    }
}
