using System.Reflection;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>Seeds the thread-local Random behind Akka's uids and jitter, for which Akka has no API.</summary>
internal static class AkkaRandomness
{
    static readonly ThreadLocal<Random> Generator = Find();

    public static void Seed(ulong seed) => Generator.Value = new Random((int)(seed ^ (seed >> 32)));

    static ThreadLocal<Random> Find()
    {
        var type = Type.GetType("Akka.Util.ThreadLocalRandom, Akka", throwOnError: true)!;
        var field = type.GetFields(BindingFlags.Static | BindingFlags.NonPublic)
            .FirstOrDefault(field => field.FieldType == typeof(ThreadLocal<Random>))
            ?? throw new NotSupportedException($"This version of Akka ({type.Assembly.GetName().Version}) keeps its "
            + "randomness elsewhere: simulated runs could not be repeated.");
        return (ThreadLocal<Random>)field.GetValue(null)!;
    }
}
