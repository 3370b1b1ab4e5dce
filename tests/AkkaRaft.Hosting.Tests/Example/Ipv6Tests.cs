using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Tests.Example;

/// <summary>Runs Program.cs in namespaces whose host names have only IPv6 addresses.</summary>
public sealed class Ipv6Tests : HostedTest
{
    [FactWith(Needs.Networks | Needs.IpRoute | Needs.Shell | Needs.Curl), Slow]
    public async Task A_cluster_starts_with_the_setting_that_its_error_names()
    {
        await File.WriteAllTextAsync(Path.Combine(App.Folder, "run.sh"), $$"""
            ip link set lo up
            echo 'fd00::1 one two' > hosts; mount --bind hosts /etc/hosts
            echo 'hosts: files' > nsswitch; mount --bind nsswitch /etc/nsswitch.conf
            ip address add fd00::1 dev lo nodad
            export Raft__Secret={{ClusterSecret.New()}}
            node() {
              dotnet '{{typeof(Counter).Assembly.Location}}' --urls="http://[::1]:500$1" --Raft:ClusterId=counter \
                --Raft:NodeId=$1 --Raft:DataDir=$1 --Raft:Members:0=1=one:4051 --Raft:Members:1=2=two:4052
            }
            node 1 || echo "exit code $?"
            export Raft__DnsUseIpv6=true Raft__RequestTimeout=2m
            node 1 > 1.log 2>&1 &
            Raft__BindHost=:: node 2 > 2.log 2>&1 &
            until curl --silent --fail --noproxy '*' 'http://[::1]:5001/ready'; do kill -0 $!; sleep 0.2; done
            curl --silent --noproxy '*' -X POST 'http://[::1]:5001/42'
            """);

        // The nodes end with their PID namespace.
        var output = await Bash.Succeeds(App.Folder, "unshare --net --pid --kill-child --mount-proc bash -e run.sh");

        output.ShouldMatch(@"^.+\n.+DnsUseIpv6.+\nexit code 2\n\w+42$");
    }
}
