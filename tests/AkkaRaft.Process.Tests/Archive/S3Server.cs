using Amazon.S3;
using AkkaRaft.S3;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>SeaweedFS on loopback, with one user and one bucket.</summary>
internal sealed class S3Server(string folder) : IStoreServer
{
    public const string Bucket = "backups", Key = "test-key", Secret = "test-secret";

    static readonly string[] Services = ["s3", "master", "volume", "filer"];

    readonly int _firstPort = FreePorts.InARow(2 * Services.Length);
    ChildProcess? _process;
    int _starts;

    public string Endpoint => $"http://127.0.0.1:{_firstPort}";

    public string VariablesOfManual => new ManualPage("docs/backups.md")["backups.env"]
        .Replace("https://s3.example.internal", Endpoint).Replace("=KEY", $"={Key}").Replace("=SECRET", $"={Secret}");

    public static string? Variable(string name) =>
        name switch { "AWS_ACCESS_KEY_ID" => Key, "AWS_SECRET_ACCESS_KEY" => Secret, _ => null };

    public string LocationOf(string prefix) => $"s3://{Bucket}/{prefix}?endpoint={Endpoint}";

    public S3BackupStore Open(string prefix) => S3BackupStore.OpenWith(LocationOf(prefix), Variable);

    public AmazonS3Client NewClient() => S3Location.Parse(LocationOf(""), Variable).CreateClient(Variable);

    public async Task Start()
    {
        var (data, users) = (Directory.CreateDirectory(Path.Combine(folder, "s3")), Path.Combine(folder, "users.json"));
        await File.WriteAllTextAsync(users, $$"""
            { "identities": [{ "name": "test", "actions": ["Admin"],
              "credentials": [{ "accessKey": "{{Key}}", "secretKey": "{{Secret}}" }] }] }
            """);
        var log = new OutputLog(Path.Combine(folder, $"s3-{++_starts}.log"));
        _process = ChildProcess.Start(new(ThisMachine.Prerequisites.Find("weed")!,
        [
            "server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", $"-dir={data}", "-s3",
            $"-s3.config={users}", "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=1024",
            "-volume.minFreeSpace=0", $"-s3.localSocket={folder}/s3.sock", $"-filer.localSocket={folder}/filer.sock",
            .. Services.SelectMany((service, place) => new[]
            {
                $"-{service}.port={_firstPort + (2 * place)}", $"-{service}.port.grpc={_firstPort + (2 * place) + 1}",
            }),
        ])
        {
            WorkingDirectory = folder,
            // By default it creates seven volumes, and fails uploads meanwhile.
            Environment = { ["WEED_MASTER_VOLUME_GROWTH_COPY_1"] = "1" },
        }, log, onOutput: log.Add);
        using var client = NewClient();
        await Eventually.Holds("the S3 server", async () =>
        {
            _process.HasExited.ShouldBeFalse(string.Join('\n', log.Last(10)));
            try
            {
                if ((await client.ListBucketsAsync()).Buckets is not [_]) await client.PutBucketAsync(Bucket);
                await client.PutObjectAsync(new() { BucketName = Bucket, Key = "ready", ContentBody = new('x', 4096) });
                return "";
            }
            catch (Exception failure) when (failure is AmazonS3Exception or HttpRequestException or IOException)
            {
                return failure.Message;
            }
        }, failure => failure.Length == 0, 2 * ClusterTest.Patience);
    }

    /// <summary>From now on requests hang.</summary>
    public void Pause() => _process!.Pause();

    public void Resume() => _process!.Resume();

    /// <summary>Kills it.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _process = null;
        foreach (var (place, service) in Services.Index())
            File.Delete($"/tmp/seaweedfs-{service}-grpc-{_firstPort + (2 * place) + 1}.sock");
    }
}
