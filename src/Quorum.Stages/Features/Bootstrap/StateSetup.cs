using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Features.Bootstrap;

/// <summary>
/// Chooses the bucket and the key for Pulumi's state: those that the profile names, else those of another profile in the same account and
/// region, else the ones that Bootstrap creates.
/// </summary>
internal sealed class StateSetup(CommandRun run, QuorumSettings settings, ProfileFile profile)
{
    public const string Backend = "stateBackend", Provider = "secretsProvider";

    private readonly StateBucket _bucket =
        new(run.Context.Aws.S3(), settings.Infra, run.Context.GetOrCreate(() => new StateBucket.Suffix()), run.Cancellation);

    private readonly StateKey _key = new(run.Context.Aws.Kms(), settings.Infra, run.Context.Clock, run.Cancellation);

    /// <summary>Refuses a profile whose bucket or key is in another region or account, without contacting either.</summary>
    public async Task RequireNearbyAsync()
    {
        (string Option, string Url)[] named = [(Backend, settings.Infra.StateBackend), (Provider, settings.Infra.SecretsProvider)];
        var onAws = named.Where(each => Parse(each.Url) is not null).ToAsyncEnumerable();
        var distant = await onAws.Where(async (each, _) => !await IsNearbyAsync(each.Url)).ToListAsync(run.Cancellation);
        if (distant.Count == 0) return;

        var facts = distant.Select(each => $"{each.Option} is {each.Url}, which is {Whereabouts(each.Url)}.");
        var lines = distant.Select(each => profile.LineOf(each.Option) is { } line ? $"{each.Option} (line {line})" : each.Option);
        throw new StageException(
            $"Nothing was changed. {string.Join(' ', facts)}",
            $"to recover from a lost region or account, delete {string.Join(" and ", lines)} from {profile.Name}, then run {Advice.Rerun}\n"
                + $"if the state belongs there, fill the profile in by hand: {Advice.Docs("company-account")}");
    }

    /// <returns>The value for <c>stateBackend</c>.</returns>
    public async Task<string> PlanBackendAsync(SetupPlan plan)
    {
        var own = settings.Infra.StateBackend;
        var named = own == "" ? await OfOtherProfileAsync(Backend) : own;
        var isInS3 = named?.StartsWith("s3://", StringComparison.Ordinal) == true;
        if (isInS3 && await _bucket.CheckVersionsAsync(BucketOf(named!)) is { } warning) plan.Warnings.Add(warning);
        if (own != "") return own;

        // Stacks are named after profiles, which other repositories have too. A cluster's name is unique in its account and region.
        var bucket = named is null ? await _bucket.PlanAsync(plan.Steps) : BucketOf(named);
        return $"s3://{bucket}/{settings.ClusterName}?region={settings.Region}";
    }

    /// <returns>The value for <c>secretsProvider</c>.</returns>
    public async Task<string> PlanProviderAsync(List<SetupStep> steps)
    {
        if (settings.Infra.SecretsProvider != "") return settings.Infra.SecretsProvider;
        if (await OfOtherProfileAsync(Provider) is { } url) return url;

        await _key.PlanAsync(steps);
        return $"awskms://{StateKey.Alias}?region={settings.Region}";
    }

    private ValueTask<string?> OfOtherProfileAsync(string option) => ParameterFile.ProfilesIn(settings.Root)
        .Order(StringComparer.Ordinal)
        .Select(name => new ProfileFile(settings.Root, name))
        .Where(other => other.ValueOf("DeployAccount") == settings.AccountId)
        .Select(other => other.ValueOf(option))
        .ToAsyncEnumerable()
        .FirstOrDefaultAsync(async (url, _) => await IsNearbyAsync(url), run.Cancellation);

    private async Task<bool> IsNearbyAsync(string url)
    {
        if (Parse(url) is not var (name, region) || region != settings.Region) return false;
        if (url.StartsWith("s3://", StringComparison.Ordinal)) return await _bucket.IsOwnAsync(BucketOf(url));

        var isOfOtherAccount = name.Split(':') is ["arn", _, _, _, var account, _] && account != settings.AccountId;
        return !isOfOtherAccount && await _key.ExistsAsync(name);
    }

    private string Whereabouts(string url) => Parse(url)?.Region is var region && region != settings.Region
        ? $"in {region} and not in {settings.Region}"
        : $"not in account {settings.AccountId} in {region}";

    private string BucketOf(string url) => Parse(url)!.Value.Name.Split('/')[0];

    /// <returns>Null unless the URL is that of an S3 bucket or a KMS key.</returns>
    private (string Name, string Region)? Parse(string url)
    {
        var parsed = StatePermissions.Parse(settings.Infra, url, "s3://") ?? StatePermissions.Parse(settings.Infra, url, "awskms://");
        return parsed?.Name.Split(':') is ["arn", _, _, var region, ..] ? (parsed.Value.Name, region) : parsed;
    }
}
