using System.Text;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Reporting;

namespace Quorum.Commands.Deploy;

/// <summary>
/// Prints what Deploy would do, keeps it in <c>artifacts/</c>, and adds it to the summary in Actions.
/// </summary>
/// <param name="Since">
/// The file of an earlier plan to compare with. Without it, the plan compares with the cluster.
/// </param>
internal sealed record PlanCommand(string Root, string? Since) : View
{
    public override void Check() => EarlierResult.OfPlan(Root, Since);

    protected override async Task ShowAsync(CommandRun run)
    {
        var plan = await new DeploymentPlanner(run.Context).MakeAsync(Since, run.Cancellation);

        Show(run.Output, "Image", plan.Image);
        Show(run.Output, "Infrastructure", plan.Infra);
        Show(run.Output, "Roll", plan.Roll);
        if (plan.Declared.Length > 0) Show(run.Output, "cluster/", plan.Declared);
        if (plan.Kibana is not null) Show(run.Output, "Kibana", $"{plan.Kibana}\n");
        if (plan.Refusal is not null) run.Output.Say($"Deploy would say: {plan.Refusal}\n");

        run.Context.Artifacts.WriteJson("plan.json", plan.Kept, PlanJson.Default.KeptPlan);
        var picture = run.Context.Artifacts.WriteText("topology.mmd", plan.Mermaid);
        run.Output.Say($"{Verdict(plan)}; topology as Mermaid in {Path.GetRelativePath(Root, picture)}");

        var github = new GitHubActions(Environment.GetEnvironmentVariable, Console.Out, Redaction.Shared);
        if (github.IsActive) github.AppendSummary(Summary(plan, run.Settings.Profile));
    }

    private static void Show(IOutput output, string title, string text) =>
        output.Say($"{title}\n{new string('─', title.Length)}\n{text}");

    private static string Verdict(DeploymentPlan plan) => plan switch
    {
        { Refusal: not null } => "Deploy would be refused",
        { Changes: true } => "Deploy would change something",
        _ => "Deploy would change nothing",
    };

    private static string Summary(DeploymentPlan plan, string profile)
    {
        var refusal = plan.Refusal is null ? "" : $"Deploy would say: {plan.Refusal}\n\n";

        var text = new StringBuilder($"## Plan of {Markdown.Inline(profile)}\n\n");
        text.Append($"**{Verdict(plan)}.**\n\n");
        text.Append($"Image: {Markdown.Inline(plan.Image)}\n\n");
        text.Append(Markdown.Block($"{refusal}{plan.Infra}\nRoll: {plan.Roll}")).Append('\n');
        if (plan.Declared.Length > 0) text.Append($"cluster/:\n\n{Markdown.Block(plan.Declared)}\n");
        if (plan.Kibana is not null) text.Append($"Kibana: {Markdown.Inline(plan.Kibana)}\n\n");
        text.Append(Markdown.Block(plan.Mermaid, "mermaid"));
        return text.ToString();
    }
}
