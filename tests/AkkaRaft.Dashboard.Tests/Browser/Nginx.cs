using System.Net;
using System.Net.Sockets;
using AkkaRaft.Build;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>nginx on loopback. All its files are in a folder of its own, so it needs no root.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-nginx-");
    readonly int _port = FreePort.Next();
    readonly ChildProcess _process;

    /// <param name="locations">The content of its server block.</param>
    public Nginx(string locations)
    {
        // Without a master process, a kill leaves no worker behind.
        File.WriteAllText(Path.Combine(_folder.FullName, "nginx.conf"), $$"""
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                server {
                    listen 127.0.0.1:{{_port}};
                    {{locations}}
                }
            }
            """);
        var program = new Prerequisites(RepositoryRoot.PathOf()).Find("nginx")!;
        _process = ChildProcess.Start(new(program, ["-p", _folder.FullName, "-c", "nginx.conf", "-e", "stderr"]));
    }

    public string Address => $"http://127.0.0.1:{_port}";

    public Task Listens() => Eventually.Holds("nginx listens", async () =>
    {
        if (_process.HasExited) throw new InvalidOperationException(string.Join('\n', _process.Errors.Lines));
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, _port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    });

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
