namespace AkkaRaft.Process.Tests.Persisting;

[Slow]
public sealed class PowerDiskTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.DiskImages)]
    public Task A_cut_refuses_a_file_system_that_is_not_its_image() => WithFolder(async folder =>
    {
        var point = Path.Combine(folder, "disk");
        await using var disk = await PowerDisk.Create(point, 64 << 20);
        await using var other = await SmallDisk.Mount(point, 1);
        await File.WriteAllTextAsync(Path.Combine(point, "canary"), "");

        Should.Throw<InvalidOperationException>(disk.Cut).Message.ShouldContain("is not the mount point");
    });
}
