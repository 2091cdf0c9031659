using Quorum.Infra.Config;

namespace Quorum.Base.Clients.Pricing;

/// <summary>
/// A billable AWS product, with its Price List filters and its price in Quorum's built-in table. The table has us-east-1 prices in USD,
/// taken from Karpenter (instances) and Infracost (everything else).
/// </summary>
/// <param name="UsageType">The usage type without a region prefix. It distinguishes products that match the same filters.</param>
/// <param name="Filters">Pairs of <c>field=value</c>, joined by semicolons.</param>
/// <param name="BuiltInPrice">The built-in price per hour or per month, depending on <paramref name="IsHourly"/>.
/// Null if there is no built-in
/// price.</param>
/// <param name="IsGlobal">True when the product belongs to no region.</param>
internal sealed record Product(
    string Service, string UsageType, string Filters, decimal? BuiltInPrice, bool IsHourly = false, bool IsGlobal = false)
{
    public const string BuiltInPriceRegion = "us-east-1";
    public const string BuiltInPriceDate = "2026-07-20";

    private const string Ec2 = "AmazonEC2";
    private const string Ecs = "AmazonECS";
    private const string Vpc = "AmazonVPC";
    private const string CloudWatch = "AmazonCloudWatch";
    private const string Gp3Filter = "volumeApiName=gp3";

    /// <summary>AWS counts a month as this many hours in its own estimates.</summary>
    private const int HoursPerMonth = 730;

    public static readonly Product
        VolumeGiB = new(Ec2, "EBS:VolumeUsage.gp3", Gp3Filter, 0.08m),
        VolumeIops = new(Ec2, "EBS:VolumeP-IOPS.gp3", Gp3Filter, 0.005m),
        VolumeThroughput = new(Ec2, "EBS:VolumeP-Throughput.gp3", Gp3Filter, 0.04m),
        NatGateway = new(Ec2, "NatGateway-Hours", "productFamily=NAT Gateway", 0.045m, IsHourly: true),
        PublicAddress = new(Vpc, "PublicIPv4:InUseAddress", "group=VPCPublicIPv4Address", 0.005m, IsHourly: true),
        LoadBalancer = new(
            "AWSELB", "LoadBalancerUsage", "productFamily=Load Balancer-Network", 0.0225m, IsHourly: true),
        ApplicationBalancer = new(
            "AWSELB", "LoadBalancerUsage", "productFamily=Load Balancer-Application", 0.0225m, IsHourly: true),
        Endpoint = new(Vpc, "VpcEndpoint-Hours", "productFamily=VpcEndpoint", 0.01m, IsHourly: true),
        KmsKey = new("awskms", "KMS-Keys", "productFamily=Encryption Key", 1m),
        HostedZone = new("AmazonRoute53", "HostedZone", "productFamily=DNS Zone", 0.5m, IsGlobal: true),
        Alarm = new(CloudWatch, "CW:AlarmMonitorUsage", "productFamily=Alarm", 0.1m),
        Metric = new(CloudWatch, "CW:MetricMonitorUsage", "productFamily=Metric", 0.3m),
        Dashboard = new(CloudWatch, "DashboardsUsageHour", "productFamily=Dashboard", 3m, IsGlobal: true),
        FargateCpu = new(Ecs, "Fargate-vCPU-Hours:perCPU", "productFamily=Compute", 0.04048m, IsHourly: true),
        FargateGB = new(Ecs, "Fargate-GB-Hours", "productFamily=Compute", 0.004445m, IsHourly: true),
        FargateArmCpu = new(Ecs, "Fargate-ARM-vCPU-Hours:perCPU", "productFamily=Compute", 0.03238m, IsHourly: true),
        FargateArmGB = new(Ecs, "Fargate-ARM-GB-Hours", "productFamily=Compute", 0.00356m, IsHourly: true);

    // The hourly price of each family's "large" size. The prices of other sizes are proportional to their memory.
    private static readonly Dictionary<string, decimal> LargePriceByFamily = new()
    {
        ["c5"] = 0.085m,
        ["c6g"] = 0.068m,
        ["c6i"] = 0.085m,
        ["c7g"] = 0.0725m,
        ["c7i"] = 0.08925m,
        ["i3en"] = 0.226m,
        ["i4i"] = 0.1716m,
        ["m5"] = 0.096m,
        ["m5a"] = 0.086m,
        ["m6a"] = 0.0864m,
        ["m6g"] = 0.077m,
        ["m6i"] = 0.096m,
        ["m7g"] = 0.0816m,
        ["m7i"] = 0.1008m,
        ["m8g"] = 0.08976m,
        ["r5"] = 0.126m,
        ["r6g"] = 0.1008m,
        ["r6i"] = 0.126m,
        ["r7g"] = 0.1071m,
        ["r7i"] = 0.1323m,
        ["r8g"] = 0.11782m,
        ["t3"] = 0.0832m,
        ["t3a"] = 0.0752m,
        ["t4g"] = 0.0672m,
    };

    /// <summary>
    /// Identifies the product in the price cache. The key includes the filters, because Network and Application Load Balancers have the
    /// same usage type.
    /// </summary>
    public string CacheKey => $"{UsageType};{Filters}";

    /// <summary>Returns the product for an on-demand Linux instance.</summary>
    public static Product Instance(string type)
    {
        var family = type.Split('.')[0];
        decimal? memory = InstanceTypes.Find(type)?.MemoryMiB;
        var sizeFactor = memory / InstanceTypes.Find($"{family}.large")?.MemoryMiB;
        var hourly = LargePriceByFamily.TryGetValue(family, out var largePrice) ? largePrice * sizeFactor : null;

        var filters = $"instanceType={type};operatingSystem=Linux;tenancy=Shared;preInstalledSw=NA;"
            + "capacitystatus=Used;marketoption=OnDemand";
        return new(Ec2, $"BoxUsage:{type}", filters, hourly, IsHourly: true);
    }

    public decimal? ToMonthlyPrice(decimal? listPrice) => IsHourly ? listPrice * HoursPerMonth : listPrice;
}
