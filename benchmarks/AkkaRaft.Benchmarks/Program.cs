using AkkaRaft.Benchmarks;
using AkkaRaft.Tool;

return await CommandLineProgram.Run(BenchmarkCommands.Root(), args);
