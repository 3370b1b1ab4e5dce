namespace AkkaRaft.Build;

/// <summary>The help text.</summary>
internal static class Usage
{
    public static string Text => $"""
        usage: ./{Log.Script} VERB [ARGUMENTS]

          demo [OPTIONS]         start three nodes, kill the leader under load, and read everything back;
                                 the last line says what was lost
          test                   build once, and run the quick tests of every kind; the last line is
                                 "N passed, N failed"
          test slow              build with the analyzers, and run all other tests and one mutant
          test [PART] [FILTER]   run quick and slow tests together. PART: all; unit, the tests of single components;
                                 process, all others; portable, all but AkkaRaft.Process.Tests, which needs Linux.
                                 FILTER: only the tests whose full name contains it, such as Class or Class.Method;
                                 builds only their projects, and runs no mutant.
                                 Tests that need Linux, root or a missing program are skipped and listed; with
                                 CI=true they count as failed
          smoke                  run the win-x64 build and build.cmd under wine, build.ps1 under PowerShell, actionlint,
                                 and the deployment files under buildah, systemd and a Kubernetes API server
          bench [OPTIONS]        measure AkkaRaft and its peers (half an hour), and write docs/benchmarks
          bench --full [OPTIONS] also latency over offered load, failover, and all of "bench bar" (over 3 hours);
                                 --resume continues an interrupted run
          bench one NAME [OPTIONS]
                                 load one of akkaraft, akkaraft-tx, etcd, dotnext, dotnext-sync, kommander, nats,
                                 akka-singleton, akka-ddata
          bench fail-over NAME... [OPTIONS]
                                 kill each leader repeatedly, and measure the time to the next acknowledged write
          bench floors [OPTIONS] measure the baselines: disk, journal, Akka.Remote, idle CPU and allocations
          bench bar NAME [OPTIONS]
                                 measure recovery, snapshot, sizes, tls, tables, actions, coordination,
                                 leases, persistence, large-journal, archive, idle, groups, allocations, kommander,
                                 delay, large-values, template, transactions, failover, overload, builds, roles,
                                 tracking, indexes, embedded, workloads, speed, watches
          bench micro [OPTIONS]  micro-benchmarks; options go to BenchmarkDotNet, such as --job short
          soak [--hours H | --seeds N]
                                 simulate new seeds on all cores (default: one hour); failures stay in artifacts/soak
          soak properties [--times N]
                                 run the property tests with N times their usual inputs (default: 100, about an hour);
                                 from 10 on, simulated scripts run all their seeds
          soak process [--hours H | --rounds N]
                                 repeat the process tests; logs of failed rounds stay in artifacts/soak
          soak process --operations N [--seed S]
                                 kill, pause and overload one real cluster under N operations, and check the history
          soak leases [--rounds N]
                                 kill two of five Akka.Cluster members in turn; three must stay up (default: 20)
          soak persistence [--events N] [--faults N] [--seed S]
                                 write a journal under kills, pauses and power cuts, and check every event and query
                                 (defaults: 1000000 and 100); needs root on Linux
          simulate [OPTIONS]     run simulated clusters: --seed S repeats a failure, --html FILE shows a run
          mutants [OPTIONS]      inject bugs into the source, and see which tests catch them (tests/mutants/README.md)
          models [--quick] [NAME...]
                                 check the models of tests/models with Spin, and their negative controls;
                                 --quick: only at the smallest bounds
          docs [--serve [PORT]]  build the manual and the API reference as a site in artifacts/site;
                                 --serve: then serve it at http://localhost:PORT (default: 8080)
          pack [--all-platforms | --portable]
                                 build the NuGet packages into artifacts/packages, and drop their versions from NuGet's
                                 cache. The tool is compiled ahead of time for this platform, and portable for others;
                                 --all-platforms: for all six, as for a release; --portable: for none, which is quicker
          clean                  delete bin, obj and artifacts
          help                   print this text

        After demo, bench, soak, simulate and mutants, --help lists the verb's options.
        """;

    public static bool IsHelp(string argument) => argument is "--help" or "-h" or "-?";

    /// <summary>False also for the verbs whose own program prints their help.</summary>
    public static bool IsAskedBy(string verb, string[] arguments) => (verb, arguments) switch
    {
        ("test" or "smoke" or "models" or "docs" or "pack" or "clean", _)
            or ("soak", ["process" or "properties" or "leases" or "persistence" or "releases", ..])
            => arguments.Any(IsHelp),
        _ => verb == "help" || IsHelp(verb),
    };
}
