using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;

namespace Quorum.Features.Bootstrap;

/// <summary>Lists what a new cluster's account, profile and lock file still lack. Planning changes nothing.</summary>
internal sealed class SetupPlanner(CommandRun run, QuorumSettings settings, ProfileFile profile)
{
    public async Task<SetupPlan> PlanAsync()
    {
        var state = new StateSetup(run, settings, profile);
        await state.RequireNearbyAsync();

        // The profile is written after the bucket and the key are complete, so that it never names one that is half made.
        var plan = new SetupPlan(Steps: [], Warnings: await CheckQuotaAsync());
        (string Key, string Value)[] values =
        [
            ("DeployAccount", settings.AccountId),
            ("DeployRegion", settings.Region),
            ("RepositoryName", SharesRepository ? $"{settings.ClusterName}/elasticsearch" : settings.RepositoryName),
            (StateSetup.Backend, await state.PlanBackendAsync(plan)),
            (StateSetup.Provider, await state.PlanProviderAsync(plan.Steps)),
            ("gitHubRepository", GitHubRepository.Of(settings, plan.Warnings)),
            ("gitHubEnvironment", HasOwnEnvironment ? settings.Infra.GitHubEnvironment : settings.Profile),

            // The default, true, is left unwritten. Another run can then still correct it, if another cluster creates the provider first.
            ("createGitHubProvider", await CreatesProviderAsync() ? "" : "false"),
        ];
        var missing = Array.FindAll(values, each => each.Value != "" && profile.ValueOf(each.Key) == "");
        var lines = missing.Select(each => $"\n      {each.Key}: {each.Value}");
        if (missing.Length > 0) plan.Steps.Add(new($"fill in {profile.Name}:{string.Concat(lines)}", () => SaveAsync(missing)));

        plan.Steps.AddRange(UnpinnedImages().Select(image => new SetupStep($"pin {image.BaseImage}", () => PinAsync(image))));
        return plan;
    }

    private Task<List<Problem>> CheckQuotaAsync()
    {
        var quota = new CpuQuota(settings.Infra, run.Context.Aws.Ec2, run.Context.Aws.SigningClient);
        return AwsFailures.OrElse<List<Problem>>(failure => [Problem.Warning($"not checked: {failure.Message}")], async () =>
        {
            var problems = await AwsFailures.Classify(CpuQuota.Subject, () => quota.CheckAsync(run.Cancellation), run.Cancellation);
            return problems.ConvertAll(each => Problem.Warning(each.Problem, each.Fix));
        });
    }

    // The earlier steps can take minutes, so the file is read once more.
    private Task SaveAsync((string Key, string Value)[] values)
    {
        var current = new ProfileFile(settings.Root, settings.Profile);
        return current.SaveAsync(values.Where(each => current.ValueOf(each.Key) == ""));
    }

    private bool SharesRepository => settings.Origin!.PlaceOf("RepositoryName")?.Name == ParameterFile.Common;

    /// <summary>The workflows deploy prod from the default environment, and any other profile from the environment of its name.</summary>
    private bool HasOwnEnvironment => settings.Profile == "prod" || settings.Origin!.SetsOption("gitHubEnvironment");

    private async Task<bool> CreatesProviderAsync()
    {
        if (settings.Origin!.SetsOption("createGitHubProvider")) return settings.Infra.CreateGitHubProvider;

        var check = new GitHubProviderCheck(settings, run.Context.Aws.SigningClient, run.Cancellation);
        return await AccountCalls.SendAsync("iam:GetOpenIDConnectProvider", check.FindAsync, run.Cancellation) is null;
    }

    // A pin that is there stays, because other clusters run that image.
    private IEnumerable<QuorumSettings> UnpinnedImages()
    {
        QuorumSettings[] images = settings.Kibana ? [settings, BaseLock.KibanaOf(settings)] : [settings];
        return images.Where(image => BaseLock.Read(settings.Root).RefusalIfUnpinned(image.BaseImage) is not null);
    }

    private Task<StageOutcome> PinAsync(QuorumSettings image) =>
        new BasePinner(new(CaBundle.Handler()), run.Context.Clock).PinAsync(image, write: true, run.Cancellation);
}
