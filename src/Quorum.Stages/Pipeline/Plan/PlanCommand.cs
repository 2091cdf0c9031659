using Quorum.Base.Clients.Git;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Features.History;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>
/// Prints what Deploy would do, saves the plan in <c>artifacts/</c>, and adds it to the GitHub Actions job summary. Fails if Deploy would
/// be refused.
/// </summary>
/// <param name="Since">
/// The file of an earlier plan to compare with. Without it, the plan compares with the cluster.
/// </param>
internal sealed record PlanCommand(string Root, string? Since) : View
{
    /// <inheritdoc cref="DeploymentPlan.OwnTargets"/>
    public IReadOnlyList<string> OwnTargets { get; init; } = [];

    public override IEnumerable<string> ResultFiles => ["plan.json", "topology.mmd"];

    public override void Check() => EarlierResult.OfPlan(Root, Since);

    protected override async Task ShowAsync(CommandRun run)
    {
        CheckoutReview.Of(run.Context).RequireComplete(SourceFolders.All(run.Settings));
        if (CheckoutFiles.Refusal(run) is { } refusedFiles) throw refusedFiles;

        var plan = await new DeploymentPlanner(run.Context).CreateAsync(Since, run.Cancellation) with { OwnTargets = OwnTargets };
        var github = new GitHubActions(RunEnvironment.Get, Console.Out, Redaction.Shared);
        var text = new PlanText(plan, run.Settings.ClusterName + CommitSuffix(plan.Kept.Commit, github.IsActive));
        run.Results.Plan.Text = text;

        // A CI job always prints the complete plan, because the reader of its log cannot add --verbosity verbose.
        var isBrief = plan.Outline is not null && !run.Output.IsVerbose && !github.IsActive;
        run.Output.Say(isBrief ? text.ShortForm() : text.ForTerminal());

        run.Context.Artifacts.WriteJson("plan.json", plan.Kept, PlanJson.Default.KeptPlan);
        var diagramFile = run.Context.Reports.WriteText("topology.mmd", plan.Facts.Infra.Mermaid);

        // Repeat the headline, because a long plan has scrolled it off the screen.
        if (!isBrief) run.Output.Say($"A Mermaid diagram of the cluster is in {Path.GetRelativePath(Root, diagramFile)}\n{text.Headline}");

        if (github.IsActive) github.AppendSummary(text.ForSummary());
        if (plan.Refusal is not null) throw plan.Refusal;

        // A change that needs an administrator gets a warning, not an error. An error would block the pull request even if the change is
        // correct.
        if (plan.AdministratorSteps is not null)
            github.Annotate(AnnotationLevel.Warning, plan.AdministratorSteps, $"{run.Settings.ClusterName} needs an administrator");
    }

    private string CommitSuffix(string? commit, bool isWorkflow)
    {
        if (commit is null) return "";

        // Do not look for uncommitted changes in GitHub Actions. The workflow adds folders to the checkout, which would count as changes.
        var hasEdits = !isWorkflow && new Checkout(Root).IsDirty();
        return $" at {Checkout.ShortId(commit)}{(hasEdits ? " with uncommitted changes" : "")}";
    }
}
