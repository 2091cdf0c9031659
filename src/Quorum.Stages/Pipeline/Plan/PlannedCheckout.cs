using System.Text.Json;
using Quorum.Base.Clients.Git;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Rollout;

namespace Quorum.Pipeline.Plan;

/// <summary>The parts of a plan that depend only on the checkout, such as the image and the declared definitions.</summary>
internal sealed class PlannedCheckout(StageContext context)
{
    public PlannedImage Image { get; } = new(context);

    public ClusterDeclarations Declarations { get; } = new(context);

    public IEnumerable<string> ImageWarnings =>
        Image.Source.Warnings.Concat(Image.Kibana?.Source.Warnings ?? []).Select(warning => $"warning: {warning}");

    private QuorumSettings Settings => context.Settings;

    /// <summary>Returns the data to save for comparison with a later plan.</summary>
    public async Task<KeptPlan> ToSavedPlanAsync(string tag, InfraPlan infra, CancellationToken cancellation) =>
        new(tag, JsonElement.Parse(infra.Json), Declarations.Hashes)
        {
            Values = Declarations.Values,
            KibanaTag = Image.Kibana is null ? null : await Image.Kibana.TagAsync(cancellation),
            Release = QuorumRelease.Current,
            Commit = new Checkout(Settings.Root).Head(),
            Version = Settings.ElasticsearchVersion,
            Security = Settings.Security,
            Unpinned = Image.MissingPinError is null ? null : Settings.BaseImage,
            Revisions = new SlotRevisions(Settings, infra.Graph, tag).Hashes,
            Manifest = new(context.Desired.FullManifest.ToStored()),
        };

    public async Task<InfraPlan> WithPricesAsync(InfraPlan infra, string? whyNoLivePrices, CancellationToken cancellation)
    {
        var prices = await Prices.ForAsync(Settings, context.Clock, infra.Products, cancellation, whyNoLivePrices);
        return infra with { Prices = prices };
    }

    public string WithWarnings(string image) => string.Join("\n  ", ImageWarnings.Prepend(image));

    /// <summary>Returns a note if the checkout adds settings to <c>elasticsearch.yml</c> that need no restart in <c>cluster/</c>.</summary>
    /// <param name="deployed">What the nodes have now, or null if that is not known or no node restarts.</param>
    public string[] RestartNote(Manifest? deployed)
    {
        var version = ElasticsearchVersion.Parse(Settings.ElasticsearchVersion);
        var names = Words.List(
            from setting in DeclarationsReader.NodeSettings(Settings)
            where deployed is not null && deployed[new(ItemKind.NodeSetting, setting.Key)] is null
            where SettingReview.CanDeclare(setting.Key, setting.Value, new(version.Major, version.Minor, version.Patch))
            select setting.Key);
        return names == "" ? [] : [$"note: cluster/settings.json can apply {names} without a restart, unlike elasticsearch.yml"];
    }

    /// <summary>
    /// Returns a warning about the resources that the deploy role has no permission to change. Returns null if there are none, or if the
    /// cluster has no deploy role.
    /// </summary>
    public string? AdministratorWarning(IReadOnlyList<PlannedStep> steps)
    {
        const int maxShown = 8;
        var adminOnly = DriftGuard.ByHand(steps).Select(step => step.Name).Order(StringComparer.Ordinal).ToList();
        var hasDeployRole = Settings.Infra.GitHubRepository != "" || adminOnly.Contains(DriftGuard.DeployRole);
        if (adminOnly.Count == 0 || !hasDeployRole) return null;

        var command = Advice.ProvisionInfra.With("--profile", Settings.Profile);
        return $"This commit changes resources that the workflows' IAM role has no permission to change: "
             + $"{Words.List(adminOnly, maxShown)}. "
            + $"No workflow can deploy this commit until an administrator of the account checks it out and runs {command}";
    }
}
