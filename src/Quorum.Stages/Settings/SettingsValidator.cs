using System.Net;
using System.Text.RegularExpressions;
using Amazon;
using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>Checks every value before the first stage runs, and finds all problems at once.</summary>
public static class SettingsValidator
{
    /// <param name="newRegion">A region that counts as known, although the AWS SDK does not list it.</param>
    public static IReadOnlyList<InputProblem> Problems(QuorumSettings settings, string? newRegion = null)
    {
        var problems = new List<InputProblem>();
        foreach (var (parameter, value, pattern, right) in new[]
        {
            (
                "ClusterName", settings.ClusterName, @"^(?=.{2,24}$)[a-z][a-z0-9]*(-[a-z0-9]+)*\z",
                $"2 to {Limits.ClusterNameLength} lower-case letters, digits and single hyphens, beginning with a letter, "
                    + "e.g. quorum-staging"),
            ("DeployRegion", settings.Region, Region, "an AWS region, e.g. eu-central-1"),
            (
                "DeployAccount", settings.AccountId, @"^[0-9]{12}\z",
                "the 12 digits of the AWS account to deploy into, e.g. 123456789012"),
            (
                "RepositoryName", settings.RepositoryName, @"^(?=.{2,256}$)[a-z0-9]+([._-][a-z0-9]+)*(/[a-z0-9]+([._-][a-z0-9]+)*)*\z",
                "an ECR repository name: 2 to 256 lower-case letters, digits, and . _ - between them, parts separated by /, e.g. "
                    + "quorum/elasticsearch"),
            ("ElasticsearchVersion", settings.ElasticsearchVersion, Version, "major.minor.patch without leading zeros, e.g. 8.19.26"),
            ("SlotInstanceType", settings.InstanceType, InstanceType, "an EC2 instance type, e.g. m7g.large"),
        })
            if (!Regex.IsMatch(value, pattern)) problems.Add(new(parameter, value, right));
        Range(problems, "LocalPort", settings.LocalPort, Limits.MinPort, Limits.MaxPort);
        Range(problems, "SlotsPerZone", settings.SlotsPerZone, Limits.MinSlotsPerZone, Limits.MaxSlotsPerZone);
        Range(problems, "VolumeSize", settings.VolumeSizeGiB, Limits.MinVolumeGiB, Limits.MaxVolumeGiB);
        OneOf(problems, "LocalRuntime", settings.LocalRuntime, "auto", "containers", "simulated");
        OneOf(problems, "ClusterAccess", settings.Access, "direct", "ssm");
        OneOf(problems, "ClusterSecurity", settings.Security, "on", "off");
        if (settings is { Cloud: CloudKind.Aws, Security: "off" })
            problems.Add(new("ClusterSecurity", "off", "on: a cluster on AWS has TLS and passwords"));
        OneOf(problems, "ImagePlatform", settings.Platform, Platforms);
        if (settings.ZoneCount != Limits.Zones)
            problems.Add(
                new(
                    "ZoneCount",
                    $"{settings.ZoneCount}",
                    $"{Limits.Zones}: one master-eligible node in each of three zones survives the loss of a zone; fewer cannot, more "
                        + "add none")
                { Instead = $"{Limits.Zones}" });
        if (settings.Region != newRegion) CheckRegion(problems, settings.Region);
        CheckRepository(problems, settings.RepositoryName);
        CheckCidr(problems, settings.VpcCidr);
        CheckImage(problems, settings);
        CheckArchitecture(problems, settings);
        if (!settings.OnThisMachine && settings.AccountId == LocalAccount)
            problems.Add(
                new(
                    "DeployAccount",
                    settings.AccountId,
                    "the account to deploy into (000000000000 is the embedded AWS); set it in .nuke/parameters."
                        + settings.Profile
                        + ".json"));
        return problems;
    }

    private static readonly string[] Platforms = ["linux/amd64", "linux/arm64", "linux/amd64+linux/arm64"];

    private const string LocalAccount = "000000000000";

    private const string Version = @"^[1-9][0-9]?(\.(0|[1-9][0-9]{0,2})){2}\z";

    private const string Region = @"^[a-z]{2}(-[a-z]+)+-[1-9]\z";

    private const string RepositoryUri =
        @"^(https?://)?([0-9]+\.dkr[.-]ecr[^/]*|public\.ecr\.aws/[^/]+|127\.0\.0\.1:[0-9]+)(/(?<name>[a-z0-9._/-]+))?";

    private const string InstanceType =
        @"^(?<family>[a-z]{1,3}?)[1-9](?<options>[a-z-]*)\.(nano|micro|small|medium|large|([0-9]+)?xlarge|metal)\z";

    private static void Range(List<InputProblem> problems, string parameter, int value, int min, int max)
    {
        if (value < min || value > max)
            problems.Add(new(parameter, $"{value}", $"a whole number from {min} to {max}") { Instead = $"{Math.Clamp(value, min, max)}" });
    }

    private static void OneOf(List<InputProblem> problems, string parameter, string value, params ReadOnlySpan<string> choices)
    {
        if (!choices.Contains(value)) problems.Add(TypedText.OneOf(parameter, value, choices.ToArray()));
    }

    private static void CheckRegion(List<InputProblem> problems, string region)
    {
        // Not EnumerableAllRegions: that also has every name that the SDK was ever asked for.
        var known = typeof(RegionEndpoint).GetFields().Where(field => field.IsStatic).Select(field => field.GetValue(null))
            .OfType<RegionEndpoint>().Select(each => each.SystemName).Distinct().ToList();
        if (known.Contains(region) || !Regex.IsMatch(region, Region)) return;
        var near = TypedText.Nearest(region, known);
        var hint = near is null ? "." : $"; did you mean {near}?";
        problems.Add(
            new("DeployRegion", region, $"no known AWS region{hint} For one that AWS has just opened, add --new-region {region}"));
    }

    // The URI is a valid name too: ECR would make a second repository of it.
    private static void CheckRepository(List<InputProblem> problems, string repository)
    {
        if (Regex.Match(repository, RepositoryUri) is not { Success: true } uri) return;
        problems.RemoveAll(problem => problem.Parameter == "RepositoryName");
        var name = uri.Groups["name"] is { Success: true } found ? found.Value : null;
        problems.Add(new("RepositoryName", repository, "the repository's name without the registry's address") { Instead = name });
    }

    private static void CheckCidr(List<InputProblem> problems, string cidr)
    {
        const string right = "a private IPv4 block from /16 to /20 without host bits, e.g. 10.42.0.0/16";
        if (!IPNetwork.TryParse(cidr, out var network) || network.PrefixLength is < 16 or > 20 || !IsPrivate(network.BaseAddress) ||
            network.ToString() != cidr)
            problems.Add(new("VpcCidr", cidr, right));
    }

    private static bool IsPrivate(IPAddress address) => address.GetAddressBytes() is
        [10, _, _, _] or [172, >= 16 and <= 31, _, _] or [192, 168, _, _];

    private static void CheckImage(List<InputProblem> problems, QuorumSettings settings)
    {
        var colon = settings.BaseImage.LastIndexOf(':');
        var tag = colon > settings.BaseImage.LastIndexOf('/') ? settings.BaseImage[(colon + 1)..] : "";
        if (settings.BaseImage.Contains('@') || tag.Length == 0)
            problems.Add(
                new(
                    "BaseImage",
                    settings.BaseImage,
                    "repository:tag without a digest (the digest is kept in images/elasticsearch/base.lock.json)"));
        else if (tag != settings.ElasticsearchVersion && Regex.IsMatch(settings.ElasticsearchVersion, Version))
            problems.Add(
                new(
                    "BaseImage",
                    settings.BaseImage,
                    $"the tag {settings.ElasticsearchVersion}, like ElasticsearchVersion; or leave it out, for Elastic's own image"));
    }

    // A Graviton instance cannot run an amd64 image: ECS would place the task and the container would die with "exec format error".
    private static void CheckArchitecture(List<InputProblem> problems, QuorumSettings settings)
    {
        var match = Regex.Match(settings.InstanceType, InstanceType);
        if (!match.Success || !Platforms.Contains(settings.Platform)) return;
        var graviton = match.Groups["options"].Value.Contains('g') || match.Groups["family"].Value == "a";
        var needed = graviton ? "linux/arm64" : "linux/amd64";
        if (!settings.Platforms.Contains(needed))
            problems.Add(
                new(
                    "ImagePlatform",
                    settings.Platform,
                    $"{needed}, alone or in linux/amd64+linux/arm64, because SlotInstanceType {settings.InstanceType} has "
                        + $"{(graviton ? "Graviton (arm64)" : "x86-64")} processors"));
    }
}
