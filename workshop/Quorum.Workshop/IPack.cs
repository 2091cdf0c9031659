using Nuke.Common;
using Quorum.Build;
using Quorum.Features.Updates;
using Quorum.Foundation;
using Quorum.Workshop.Packing;

namespace Quorum.Workshop;

/// <summary>Targets that pack Quorum as NuGet packages and create a team's repository that uses them.</summary>
public interface IPack : IStage
{
    [Parameter("Pack: the folder for the packages; artifacts/packages when not given")]
    string? PackFolder => TryGetValue(() => PackFolder);

    [Parameter("Pack: the release version, e.g. 1.0.0; by default the version includes a hash of the content")]
    string? PackVersion => TryGetValue(() => PackVersion);

    [Parameter("New: a new or empty folder; the clusters are named after it")]
    string? NewFolder => TryGetValue(() => NewFolder);

    Target Pack => _ => _
        .Description("Writes Quorum's packages and its template into a folder that can serve as a feed")
        .Executes(() => Session.RunLocalTargetAsync(nameof(Pack), async run =>
        {
            var feed = Path.GetFullPath(PackFolder ?? Path.Combine(Session.Settings.ArtifactsFolder, "packages"));
            run.Progress.Report(new("packages", "packing"));
            var version = await new Packages(RootDirectory).PackAsync(feed, ParsePackVersion());
            return CreatedOutcome(nameof(Pack), $"Quorum {version} in {feed}", version);
        }));

    Target New => _ => _
        .Description("Creates a repository for your cluster that uses this clone's packages; --new-folder ../search")
        .Executes(() => Session.RunLocalTargetAsync(nameof(New), async run =>
        {
            var repository = new NewRepository(RootDirectory, NewFolder);
            var version = await repository.CreateAsync(run.Progress);
            var summary = $"{NewFolder} uses Quorum {version}. No feed has these packages, so commit .nuke/packages with the other files";
            if (TemplateBranch.Apply(repository.Folder) is { } branch)
                summary += $". Pushes to {branch} deploy; if you rename that branch, change deploy.yml and the profiles' gitHubBranch";

            var workflows = new CallerWorkflows(repository.Folder);
            var edits = workflows.Edits(newTemplate: null);
            foreach (var edit in edits) edit.Apply();
            if (edits.Count > 0) summary += $". It is part of a larger repository, so its workflows are in {workflows.RootWorkflowsFolder}";
            var outcome = CreatedOutcome(nameof(New), summary, version);
            return workflows.Warnings.Aggregate(outcome, (all, warning) => all.With(StageOutcome.Warning, warning)) with
            {
                Next = ShellCommand.Of($"cd {NewFolder}").Then(Advice.Deploy.ToCommand(propagated: [])).ToString(),
            };
        }));

    private StageOutcome CreatedOutcome(string stage, string summary, string version)
    {
        var outcome = StageOutcome.Changed(stage, summary, ("version", version));
        if (WorkflowSource.Of(RootDirectory).Warning is { } warning) outcome = outcome.With(StageOutcome.Warning, warning);
        const string standInWarning =
            "these packages have stand-ins for Pulumi and parts of the AWS SDK: they deploy to the embedded AWS only";
        return Packages.HaveStandIns ? outcome.With(StageOutcome.Warning, standInWarning) : outcome;
    }

    private Version? ParsePackVersion() => PackVersion is null ? null
        : Version.TryParse(PackVersion.TrimStart('v'), out var version) && version is { Build: >= 0, Revision: < 0 } ? version
        : throw new InputException([new(nameof(PackVersion), PackVersion, "major.minor.patch, e.g. 1.0.0")]);
}
