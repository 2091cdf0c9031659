using System.Text;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>Formats a plan for a terminal or a GitHub Actions job summary, with the most important information first.</summary>
/// <param name="subject">The cluster's name and the commit, for the headline.</param>
internal sealed class PlanText(DeploymentPlan plan, string subject)
{
    /// <summary>The length of the short plan, without its warnings and removals.</summary>
    private const int ShortFormLines = 20;

    public DeploymentPlan Plan => plan;

    /// <summary>Everything that the plan says besides its changes and its refusals.</summary>
    public IEnumerable<string> AllWarnings =>
        Warnings.Concat(plan.Notes).Append(plan.Facts.ComparisonNote ?? "").Where(line => line.Length > 0);

    public string Headline => $"{subject}: Deploy would {Verdict}{OwnTargetsClause}";

    private string Verdict => plan switch
    {
        { Refusal: not null } => "be refused",
        { Effects: [] } => "change nothing",
        { AdministratorSteps: null } => EffectsText,
        _ => $"first need an administrator, then {EffectsText}",
    };

    private string OwnTargetsClause => plan is { Refusal: null, OwnTargets: [_, ..] targets }
        ? $"{(plan.Effects is [] ? " itself, but" : ", and")} run your {(targets is [_] ? "target" : "targets")} {Words.List(targets)}"
        : "";

    private string EffectsText => Words.List(plan.Effects.Select(effect => effect.HeadlinePhrase));

    /// <summary>
    /// The lines below the headline. For a refused plan they list every effect, because the headline shows only the refusal.
    /// </summary>
    private IEnumerable<string> DetailLines =>
        plan.Effects.SelectMany(effect => effect.Lines is [] && plan.Refusal is not null ? [effect.HeadlinePhrase] : effect.Lines);

    /// <summary>
    /// The plan's warnings. If deploying the plan requires an AWS administrator, the first warning says so. That warning is left out if a
    /// safety check has failed, because an administrator could not deploy the plan either.
    /// </summary>
    private IEnumerable<string> Warnings =>
        plan is { Refusal: null, AdministratorSteps: { } adminSteps } ? [adminSteps, .. plan.Warnings] : plan.Warnings;

    private IEnumerable<(string Title, string Text)> Sections
    {
        get
        {
            if (plan.Facts.Differences.Count > 0) yield return ("Changes", string.Join('\n', plan.Facts.Differences));
            yield return ("Image", plan.Image);
            yield return ("Infrastructure", plan.Facts.ResourcesText);
            yield return ("Roll", plan.Facts.Roll);
            if (plan.Facts.DeclaredText.Length > 0) yield return ("cluster/", plan.Facts.DeclaredText);
            if (plan.Facts.Kibana is not null) yield return ("Kibana", plan.Facts.Kibana);
        }
    }

    private IEnumerable<string> OpeningLines
    {
        get
        {
            yield return Headline;
            foreach (var line in DetailLines) yield return $"  {line}";
            foreach (var warning in Warnings) yield return $"warning: {warning}";
            if (plan.Facts.ComparisonNote is not null) yield return plan.Facts.ComparisonNote;
        }
    }

    private List<string> WarningsAndNotes => [.. OpeningLines.Union(plan.Notes.Where(note => note.Length > 0))];

    private IEnumerable<string> OutlineLines
    {
        get
        {
            // The headline, the note on the comparison and the closing line need room too.
            var room = ShortFormLines - DetailLines.Count() - (plan.Facts.ComparisonNote is null ? 2 : 3);
            return plan is { Effects: [_, ..], Outline: { } outline } ? outline.Lines(room, WarningsAndNotes) : [];
        }
    }

    /// <summary>Returns the short form of the plan: its headline, its warnings, the checks that could not run, and what changes.</summary>
    public string ShortForm()
    {
        var lines = WarningsAndNotes.Concat(OutlineLines);
        return string.Join('\n', lines.Append($"To see the complete plan: {Advice.Rerun.With("--verbosity", "verbose")}"));
    }

    public string ForTerminal()
    {
        var text = new StringBuilder().AppendJoin('\n', OpeningLines).Append('\n');
        foreach (var (title, section) in Sections)
            text.Append($"\n{title}\n{new string('─', title.Length)}\n{section.TrimEnd()}\n");
        return text.ToString();
    }

    public string ForSummary()
    {
        var mark = plan.Refusal is not null ? "❌ " : Warnings.Any() ? "⚠️ " : "";
        var text = new StringBuilder($"## {mark}{Markdown.Inline(Headline)}\n\n");
        foreach (var warning in Warnings) text.Append($"> [!WARNING]\n> {Markdown.Inline(warning)}\n\n");
        foreach (var line in DetailLines) text.Append($"- {Markdown.Inline(line)}\n");
        if (plan.Facts.ComparisonNote is not null) text.Append($"\n{Markdown.Inline(plan.Facts.ComparisonNote)}\n");

        var shortForm = WarningsAndNotes.Except(OpeningLines).Concat(OutlineLines).ToList();
        if (plan.Outline is not null && shortForm.Count > 0) text.Append($"\n{Markdown.Block(string.Join('\n', shortForm))}\n");

        // Collapse the complete plan, so that it does not push the changes or the reasons for a refusal off the screen.
        var isOpen = plan is { Refusal: null, Outline: null };
        text.Append($"\n<details{(isOpen ? " open" : "")}><summary>The complete plan</summary>\n\n");
        foreach (var (title, section) in Sections) text.Append($"### {title}\n\n{Markdown.Block(section)}\n");
        return text.Append($"{Markdown.Block(plan.Facts.Infra.Mermaid, "mermaid")}\n</details>\n\n").ToString();
    }
}
