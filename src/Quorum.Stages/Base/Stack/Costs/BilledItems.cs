using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Infra.Kibana;

namespace Quorum.Base.Stack.Costs;

/// <summary>Counts what AWS bills for in a Pulumi stack, such as instances, volumes and NAT gateways.</summary>
internal static partial class BilledItems
{
    private const int FreeIops = 3000, FreeMiBPerSecond = 125, MetricsOfDetailedMonitoring = 7;

    internal static IReadOnlyList<BilledItem> Of(ResourceGraph graph)
    {
        var launchTemplates = graph.OfType("aws:autoscaling/group:Group").Select(graph.TemplateOf).ToList();
        var types = launchTemplates
            .Select(launchTemplate => launchTemplate?.Text("instanceType") ?? "unknown")
            .Order(StringComparer.Ordinal);
        var rootGiB = launchTemplates
            .SelectMany(launchTemplate => NestedObjects(launchTemplate, "blockDeviceMappings"))
            .Sum(disk => disk.Number("ebs", "volumeSize"));
        var volumes = graph.OfType("aws:ebs/volume:Volume").ToList();
        var endpoints = graph.OfType("aws:ec2/vpcEndpoint:VpcEndpoint").Where(each => each.Text("vpcEndpointType") == "Interface");
        // An alarm on an expression is billed for each metric in it.
        var alarmMetrics = graph.OfType("aws:cloudwatch/metricAlarm:MetricAlarm").SelectMany(MetricsOf).ToList();
        var kibanaBalancerCount = graph.Resources.Count(resource => resource.Name == KibanaBalancer.BalancerName);
        BilledItem[] items =
        [
            .. types.CountBy(type => type).Select(type => new BilledItem(type.Key, type.Value, [Product.Instance(type.Key)])),
            KibanaTasks(graph),
            new("GiB of gp3 volumes", TotalAboveBaseline(0, "size") + (rootGiB ?? 0), [Product.VolumeGiB], NameStartsWithUnit: true),
            new("IOPS above the gp3 baseline", TotalAboveBaseline(FreeIops, "iops"), [Product.VolumeIops], NameStartsWithUnit: true),
            new(
                "MiB/s above the gp3 baseline",
                TotalAboveBaseline(FreeMiBPerSecond, "throughput"),
                [Product.VolumeThroughput],
                NameStartsWithUnit: true),
            new("NAT gateway", Count("aws:ec2/natGateway:NatGateway"), [Product.NatGateway]),
            new("public address", Count("aws:ec2/eip:Eip"), [Product.PublicAddress]),
            new("load balancer", Count("aws:lb/loadBalancer:LoadBalancer") - kibanaBalancerCount, [Product.LoadBalancer]),
            new("load balancer of Kibana", kibanaBalancerCount, [Product.ApplicationBalancer]),
            new("interface endpoint in a zone", endpoints.Sum(each => each.Texts("subnetIds").Count()), [Product.Endpoint]),
            new("KMS key", Count("aws:kms/key:Key"), [Product.KmsKey]),
            new("hosted zone", Count("aws:route53/zone:Zone"), [Product.HostedZone]),
            new("alarm", alarmMetrics.Count, [Product.Alarm]),
            new("custom metric", CustomMetricCount(graph, alarmMetrics), [Product.Metric]),
            new("detailed monitoring", launchTemplates.Count(launchTemplate => launchTemplate?.Flag("monitoring", "enabled") == true),
                [.. Enumerable.Repeat(Product.Metric, MetricsOfDetailedMonitoring)]),
            new("dashboard", Count("aws:cloudwatch/dashboard:Dashboard"), [Product.Dashboard]),
        ];
        return [.. items.Where(item => item.Count > 0)];

        int Count(string type) => graph.OfType(type).Count();
        int TotalAboveBaseline(int baseline, string input) => volumes.Sum(volume => Math.Max(0, (volume.Number(input) ?? 0) - baseline));
    }

    /// <summary>Returns the item for Kibana's Fargate tasks. They run on ARM if the images are built only for ARM.</summary>
    private static BilledItem KibanaTasks(ResourceGraph graph)
    {
        var count = graph.OfType("quorum:index:Kibana").Count();
        var configuredMemory = graph.Config.GetValueOrDefault("kibanaMemory");
        var memory = configuredMemory is null ? KibanaSize.MinGiB : int.Parse(configuredMemory, CultureInfo.InvariantCulture);
        var (name, cpu, gb) = graph.HasOnlyArmSlots && !graph.HasSpareX86Image
            ? ("Kibana on ARM", Product.FargateArmCpu, Product.FargateArmGB)
            : ("Kibana", Product.FargateCpu, Product.FargateGB);
        var size = configuredMemory is null ? "" : $" with {memory} GiB";
        return new(name + size, count, [.. Enumerable.Repeat(cpu, KibanaSize.CpusFor(memory)), .. Enumerable.Repeat(gb, memory)]);
    }

    internal static bool HasContainerInsights(ResourceGraph graph) => graph.OfType("aws:ecs/cluster:Cluster")
        .SelectMany(cluster => NestedObjects(cluster, "settings"))
        .Any(setting => setting.Text("name") == "containerInsights" && setting.Text("value") != "disabled");

    /// <summary>
    /// Counts the custom CloudWatch metrics. Metrics are not Pulumi resources, so they are found through the alarms and the dashboard that
    /// use them.
    /// </summary>
    private static int CustomMetricCount(ResourceGraph graph, IEnumerable<GraphResource> alarmMetrics)
    {
        var quorumMetrics = alarmMetrics.Where(metric => metric.Text("namespace") == Observability.MetricNamespace)
            .Select(metric => (Name: metric.Text("metricName"), Slot: metric.Text("dimensions", "Slot")))
            .ToList();
        var slots = quorumMetrics.Select(metric => metric.Slot).Where(slot => slot is not null).Distinct().ToList();
        var dashboardMetrics = from dashboard in graph.OfType("aws:cloudwatch/dashboard:Dashboard")
                               from search in MetricSearchPattern().Matches(dashboard.Text("dashboardBody") ?? "")
                               from slot in search.Groups["slot"].Success ? slots : [null]
                               select ((string?)search.Groups["name"].Value, slot);
        return quorumMetrics.Union(dashboardMetrics).Count();
    }

    private static IEnumerable<GraphResource> MetricsOf(GraphResource alarm) =>
        NestedObjects(alarm, "metricQueries").SelectMany(query => NestedObjects(query, "metric")).DefaultIfEmpty(alarm);

    /// <summary>
    /// Returns the objects inside a resource's property, such as a launch template's <c>blockDeviceMappings</c>. Each object is wrapped as
    /// a resource, so that its fields can be read with the same methods.
    /// </summary>
    private static IEnumerable<GraphResource> NestedObjects(GraphResource? resource, string input) => resource?.Input(input) switch
    {
        { ValueKind: JsonValueKind.Array } list => list.EnumerateArray().Select(part => resource with { Inputs = part }),
        { } part => [resource with { Inputs = part }],
        null => [],
    };

    // The dashboard body is JSON, so the pattern must match an escaped quote.
    [GeneratedRegex(@"\{" + Observability.MetricNamespace + @",Cluster(?<slot>,Slot)?\} MetricName=\\(?:u0022|"")(?<name>\w+)")]
    private static partial Regex MetricSearchPattern();
}
