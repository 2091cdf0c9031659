using System.Net;
using System.Net.Sockets;
using Docker.DotNet;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Quorum.LocalCloud.Containers;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Tests the connection through a container's shell, which users without root need. Other end-to-end tests do not cover it when they run as
/// root, because they enter the nodes' network directly.
/// </summary>
internal static class ShellConnectionTests
{
    public static readonly EndToEndTest EndToEndCase = new("shell-connection", "a shell in a container carries TLS to the nodes", RunAsync);

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        Assert.SkipUnless(lab.IsReal, "simulated nodes have no container");

        using var engine = new DockerClientBuilder().Build();
        var containers = await engine.Containers.ListContainersAsync(new(), lab.Cancellation);
        var nodeContainer = containers.First(each => each.Mounts!.Any(mount => mount.Source == lab.VolumeFolderOf("es-a1")));
        var network = new ContainerNetwork(engine, nodeContainer.Labels![ContainerSpec.WorldLabel], lab.Root, nodeContainer.Image)
        {
            MayEnterNamespace = false,
        };
        await Assert.ThrowsAsync<SocketException>(() => network.DialAsync(new(IPAddress.Loopback, 1), lab.Cancellation));

        var login = (await lab.OnClusterAsync(cluster => cluster.LoginAsync(ClusterUse.Admin, lab.Cancellation)))!;
        using var http = new HttpMessageInvoker(DirectAccess.Create(DialAsync, login.CaPem, login.Credentials, Redaction.Shared, false));
        var addresses = (await lab.ClientAsync()).Nodes;
        foreach (var address in addresses)
            Assert.Equal(addresses.Count, (await new ElasticsearchClient(http, [address]).NodesAsync(lab.Cancellation)).Count);

        return new($"{addresses.Count} nodes answered, and a closed port was refused");

        async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
        {
            var address = new IPEndPoint(IPAddress.Parse(context.DnsEndPoint.Host), context.DnsEndPoint.Port);
            Assert.True(await network.AcceptsConnectionsAsync(address, cancellation));
            return Assert.IsType<ShellConnection>(await network.DialAsync(address, cancellation));
        }
    }
}
