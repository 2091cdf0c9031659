using System.Text.RegularExpressions;
using Amazon;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Input.Settings;

/// <summary>Validates the pipeline's settings. The rules for infrastructure settings are in <see cref="InfraConfigValidator"/>.</summary>
internal static class SettingsValidator
{
    public const string LocalAccount = "000000000000";

    private const string VersionPattern = @"^[1-9][0-9]?(\.(0|[1-9][0-9]{0,2})){2}\z";

    private const string DigestPattern = @"@sha[0-9]+:\w*\z";

    private const string RepositoryUriPattern =
        @"^(https?://)?([0-9]+\.dkr[.-]ecr[^/]*|public\.ecr\.aws/[^/]+|127\.0\.0\.1:[0-9]+)(/(?<name>[a-z0-9._/-]+))?";

    /// <returns>All problems. If a parameter has several problems, the most helpful one comes first.</returns>
    public static IEnumerable<InputProblem> Problems(QuorumSettings settings) => new[] { CheckRepository(settings), CheckZones(settings) }
        .Concat(settings.Infra.Validate().Select(ToInputProblem))
        .Concat(Setting.All.Where(setting => setting.Key is null).Select(setting => CheckRangeAndChoices(setting, settings)))
        .Concat(
        [
            CheckRegion(settings),
            CheckAccount(settings),
            Security(settings),
            .. CheckImage(settings),
            CheckArchitecture(settings),
            .. CheckRoles(settings)
        ])
        .OfType<InputProblem>();

    private static InputProblem ToInputProblem(ConfigProblem problem) =>
        Setting.FindByKey(problem.Key) is { } setting
            ? new(setting.Parameter, problem.Value, problem.Right)
            : new(InfraOptions.Parameter, $"{problem.Key}={problem.Value}", problem.Right);

    private static InputProblem? CheckRangeAndChoices(Setting setting, QuorumSettings settings) =>
        (setting.Format, setting.Property.GetValue(settings)) switch
        {
            ({ Range: var (min, max) }, int number) when number < min || number > max =>
                new(setting.Parameter, $"{number}", $"expected a whole number from {min} to {max}"),
            ({ Choices: { } choices }, (string or int) and var value) when !choices.Contains($"{value}") =>
                TypedText.OneOf(setting.Parameter, $"{value}", choices),
            _ => null,
        };

    private static InputProblem? CheckZones(QuorumSettings settings)
    {
        const int zones = InfraConfigValidator.ZoneCount;
        const string why = "a cluster needs a master-eligible node in each of three zones to survive the loss of a zone, "
            + "and more zones add no protection";
        return settings.ZoneCount == zones ? null : new("ZoneCount", $"{settings.ZoneCount}", $"expected {zones}: {why}");
    }

    private static InputProblem? CheckRegion(QuorumSettings settings)
    {
        var region = settings.Region;
        // EnumerableAllRegions is not used, because it also includes any unknown region name that was ever passed to the SDK.
        var known = typeof(RegionEndpoint).GetFields().Where(field => field.IsStatic).Select(field => field.GetValue(null))
            .OfType<RegionEndpoint>().Select(each => each.SystemName).Distinct().ToList();
        if (known.Contains(region) || region == settings.NewRegion) return null;
        var hint = TypedText.Nearest(region, known) is { } near ? $"; did you mean {near}?" : ".";
        return new("DeployRegion", region, $"not a known AWS region{hint} If AWS has just opened this region, add --new-region {region}");
    }

    private static InputProblem? CheckAccount(QuorumSettings settings) => settings is { OnThisMachine: false, AccountId: LocalAccount }
        ? new(
            "DeployAccount",
            LocalAccount,
            $"expected the account to deploy into ({LocalAccount} is the account ID of the embedded AWS); "
                + $"set your own account ID in {ParameterFile.NameOf(settings.Profile)} to replace this value")
        : null;

    private static InputProblem? Security(QuorumSettings settings) => settings is { Cloud: CloudKind.Aws, Security: "off" }
        ? new("ClusterSecurity", "off", "expected 'on', because a cluster on AWS must have TLS and passwords")
        : null;

    // Reject a repository URI that is given as the name. ECR would accept the URI as a name and create a second repository.
    private static InputProblem? CheckRepository(QuorumSettings settings)
    {
        if (Regex.Match(settings.RepositoryName, RepositoryUriPattern) is not { Success: true } uri) return null;
        var name = uri.Groups["name"] is { Success: true } found ? found.Value : null;
        return new("RepositoryName", settings.RepositoryName, "expected the repository's name without the registry's address")
        {
            Instead = name,
        };
    }

    private static IEnumerable<InputProblem> CheckImage(QuorumSettings settings)
    {
        var (image, version) = (settings.BaseImage, settings.ElasticsearchVersion);
        var isVersion = Regex.IsMatch(version, VersionPattern);
        if (!isVersion) yield return new("ElasticsearchVersion", version, "expected major.minor.patch without leading zeros, e.g. 8.19.26");
        // The default base image is derived from the version, so it needs no separate check.
        if (image == QuorumSettings.OfficialImages + version) yield break;
        var colon = image.LastIndexOf(':');
        var tag = colon > image.LastIndexOf('/') ? image[(colon + 1)..] : "";
        var endOfLogin = Regex.Replace(image, DigestPattern, "").LastIndexOf('@');
        if (endOfLogin >= 0)
            yield return new(
                "BaseImage",
                Redaction.Mark + image[endOfLogin..],
                "expected repository:tag without a login; Quorum uses the login that `docker login` has stored");
        else if (image.Contains('@'))
            yield return new(
                "BaseImage", image, "expected repository:tag without a digest (the digest is kept in images/elasticsearch/base.lock.json)");
        else if (tag.Length == 0)
            yield return new("BaseImage", image, "expected repository:tag; add the Elasticsearch version as the tag");
        else if (isVersion && tag != version)
            yield return new(
                "BaseImage", image, $"expected the tag {version}, to match ElasticsearchVersion; or omit BaseImage to use Elastic's image");
    }

    // A Graviton instance cannot run an amd64 image: ECS would place the task and the container would die with "exec format error".
    private static InputProblem? CheckArchitecture(QuorumSettings settings)
    {
        // On the embedded AWS, every node runs on this machine's CPU, so the architecture of the instance type does not matter.
        if (settings.Cloud == CloudKind.Local) return null;
        if (settings.NodeGroups != "") return CheckGroupArchitectures(settings);
        if (InstanceTypes.Find(settings.InstanceType) is not { } type) return null;
        var (needed, processors) = type.Arm ? ("linux/arm64", "Graviton (arm64)") : ("linux/amd64", "x86-64");
        return settings.Platforms.Contains(needed) ? null : new(
            "ImagePlatform",
            settings.Platform,
            $"expected {needed} (or linux/amd64+linux/arm64 for a multi-platform image), "
                + $"because SlotInstanceType {settings.InstanceType} has {processors} processors");
    }

    private static InputProblem? CheckGroupArchitectures(QuorumSettings settings)
    {
        var needed = settings.Infra.Slots.ToLookup(slot => QuorumSettings.PlatformOf(slot.InstanceType));
        var missing = needed.FirstOrDefault(slots => !settings.Platforms.Contains(slots.Key))?.First();
        if (missing is null) return null;
        var all = string.Join('+', needed.Select(slots => slots.Key).Order(StringComparer.Ordinal));
        return new(
            "ImagePlatform",
            settings.Platform,
            $"expected {all}, because the image must run on every node group, and the instance type {missing.InstanceType} "
                + $"of group '{missing.Group}' needs {QuorumSettings.PlatformOf(missing.InstanceType)}");
    }

    private static IEnumerable<InputProblem> CheckRoles(QuorumSettings settings) =>
        from each in settings.Infra.Groups
        from role in each.Roles ?? []
        where System.Version.TryParse(settings.ElasticsearchVersion, out var version) && version < NodeRole.FirstVersionWith(role)
        select new InputProblem(
            nameof(settings.NodeGroups),
            $"{each.Name}.Roles={role}",
            $"expected a role that Elasticsearch {settings.ElasticsearchVersion} knows; "
            + $"this role needs version {NodeRole.FirstVersionWith(role)}");
}
