using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// _nodes and _nodes/stats.
internal sealed partial class Rest
{
    internal const int HeapPercent = 33;

    private static readonly string[] InfoMetrics = ["settings", "process", "jvm", "http", "_none", "none"];
    private static readonly string[] StatMetrics = ["fs", "jvm"];

    private static string Http(ElasticsearchNode node) => $"{node.Address}:{node.Start.HttpPort}";

    private static string Transport(ElasticsearchNode node) => $"{node.Address}:9300";

    // Half of the node's memory, as Elasticsearch sizes its heap.
    private static long Heap(ElasticsearchNode node) => (long)node.Start.MemoryMiB << 19;

    private object NodeInfo(RestCall call)
    {
        // _nodes/http is about a metric, _nodes/es-a1 about a node.
        var (filter, metrics) = (call["node"], call["metric"]);
        if (metrics is null && filter?.Split(',').All(InfoMetrics.Contains) == true) (filter, metrics) = (null, filter);
        var wants = Wanted(call, metrics, InfoMetrics);
        return Nodes(call, filter, node => new
        {
            name = node.Name,
            transport_address = Transport(node),
            host = node.Address,
            ip = node.Address,
            version = $"{node.Version}",
            build_flavor = "default",
            build_type = "docker",
            build_hash = BuildHash,
            roles = node.Roles.Names(),
            attributes = node.Attributes,
            settings = wants("settings") ? call.Nest(node.Start.Settings) : null,
            process = wants("process") ? new { refresh_interval_in_millis = 1000, id = 1, mlockall = node.Start.MemoryLocked } : null,
            jvm = wants("jvm") ? new { start_time_in_millis = Millis(node.StartedAt), mem = new { heap_max_in_bytes = Heap(node) } } : null,
            http = wants("http") ? new { bound_address = new[] { Http(node) }, publish_address = Http(node) } : null,
        });
    }

    private object NodeStats(RestCall call)
    {
        var wants = Wanted(call, call["metric"], StatMetrics);
        if (wants("fs")) Authorization.Require(call.Caller, AllocationStats);
        return Nodes(call, call["node"], node => new
        {
            timestamp = world.UtcNow.ToUnixTimeMilliseconds(),
            name = node.Name,
            transport_address = Transport(node),
            host = node.Address,
            ip = Transport(node),
            roles = node.Roles.Names(),
            attributes = node.Attributes,
            jvm = wants("jvm")
                ? new
                {
                    uptime_in_millis = (long)(model.Now - node.StartedAt).TotalMilliseconds,
                    mem = new { heap_used_percent = HeapPercent, heap_max_in_bytes = Heap(node) },
                }
                : null,
            fs = wants("fs")
                ? new
                {
                    total = new
                    {
                        total_in_bytes = node.Volume.TotalBytes,
                        free_in_bytes = node.Volume.FreeBytes,
                        available_in_bytes = node.Volume.FreeBytes,
                    },
                }
                : null,
        });
    }

    private static Func<string, bool> Wanted(RestCall call, string? metrics, string[] known)
    {
        if (metrics is null or "_all") return _ => true;
        var wanted = metrics.Split(',');
        return Array.Find(wanted, metric => !known.Contains(metric)) is { } other
            ? throw RestError.NotModelled(call, $"metric {other}")
            : wanted.Contains;
    }

    private object Nodes(RestCall call, string? filter, Func<ElasticsearchNode, object> describe)
    {
        IReadOnlyList<ElasticsearchNode> members = call.Node.Cluster?.Nodes ?? [call.Node];
        var chosen = members.Where(member => Selected(call, member, filter ?? "_all")).ToArray();
        var reached = chosen.Where(member => model.Reach(call.Node, member)).ToArray();
        return new
        {
            _nodes = new { total = chosen.Length, successful = reached.Length, failed = chosen.Length - reached.Length },
            cluster_name = call.Node.Start.ClusterName,
            nodes = reached.ToDictionary(node => node.Id, describe),
        };
    }

    /// <summary>Node filters: ids, names and addresses with <c>*</c>, separated by commas.</summary>
    private static bool Selected(RestCall call, ElasticsearchNode member, string filter) =>
        filter.Contains(':')
            ? throw RestError.NotModelled(call, $"nodes {filter}")
            : Array.Exists(filter.Split(','), part => part switch
            {
                "_all" => true,
                "_local" => member == call.Node,
                "_master" => member.IsMaster,
                _ => part == member.Id || Matches([part], member.Name) || Matches([part], member.Address),
            });

    private object Certificates(RestCall call)
    {
        if (securities.Find(call.Node) is not { } security) return Array.Empty<object>();
        return security.Files.Select(each =>
        {
            var (certificate, file, hasKey) = each;
            return new
            {
                path = $"{NodeSecurity.Folder}/{file}",
                format = "PEM",
                subject_dn = certificate.Subject,
                serial_number = certificate.SerialNumber.ToLowerInvariant(),
                has_private_key = hasKey,
                expiry = $"{certificate.NotAfter.ToUniversalTime():yyyy-MM-dd'T'HH:mm:ss.fff'Z'}",
                issuer = certificate.Issuer,
            };
        });
    }
}
