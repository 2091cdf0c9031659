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
    public async Task<List<SetupStep>> PlanAsync()
    {
        var state = new StateSetup(run, settings, profile);
        await state.RequireNearbyAsync();

        // The profile is written after the bucket and the key are complete, so that it never names one that is half made.
        List<SetupStep> steps = [];
        (string Key, string Value)[] values =
        [
            ("DeployAccount", settings.AccountId),
            ("DeployRegion", settings.Region),
            ("RepositoryName", SharesRepository ? $"{settings.ClusterName}/elasticsearch" : settings.RepositoryName),
            (StateSetup.Backend, await state.PlanBackendAsync(steps)),
            (StateSetup.Provider, await state.PlanProviderAsync(steps)),
            ("gitHubRepository", GitHubRepository.Of(settings, run.Output)),
            ("gitHubEnvironment", HasOwnEnvironment ? settings.Infra.GitHubEnvironment : settings.Profile),

            // The default, true, is left unwritten. Another run can then still correct it, if another cluster creates the provider first.
            ("createGitHubProvider", await CreatesProviderAsync() ? "" : "false"),
        ];
        var missing = Array.FindAll(values, each => each.Value != "" && profile.ValueOf(each.Key) == "");
        var lines = missing.Select(each => $"\n      {each.Key}: {each.Value}");
        if (missing.Length > 0) steps.Add(new($"fill in {profile.Name}:{string.Concat(lines)}", () => profile.SaveAsync(missing)));

        return [.. steps, .. UnpinnedImages().Select(image => new SetupStep($"pin {image.BaseImage}", () => PinAsync(image)))];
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
