using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Features.Documentation;
using Quorum.Foundation;

namespace Quorum.Features.Updates;

/// <summary>
/// Updates the files that Quorum generated in a team's repository, such as build.sh, to match the installed Quorum packages. It preserves
/// the team's edits.
/// </summary>
/// <param name="packagedFolder">The folder with the new version's template.lock.json. The default is the "template" folder
/// next to the build's executable.</param>
internal sealed partial class Update(string root, string? packagedFolder = null)
{
    private readonly string _templateFolder = packagedFolder ?? Path.Combine(AppContext.BaseDirectory, "template");

    private string PackagedLockFile => Path.Combine(_templateFolder, "template.lock.json");

    private string RepositoryLockFile => PathOf(TemplateLock.RelativePath);

    private bool IsOutdated => !File.Exists(RepositoryLockFile) || Read(RepositoryLockFile) != Read(PackagedLockFile);

    /// <summary>
    /// Reminds the user to run Update if build.sh and the GitHub workflows are from another Quorum version, or if the workflows are in the
    /// wrong folder. Every other command calls this at its start.
    /// </summary>
    public void WarnIfOutdated(TextWriter errors)
    {
        if (!File.Exists(PackagedLockFile)) return;

        var update = Advice.To("Update");
        if (IsOutdated)
        {
            errors.WriteLine(
                $"Warning: build.sh and the workflows are from another version of Quorum. To update them, run {update}");
        }
        else if (new CallerWorkflows(root).AreMisplaced)
        {
            errors.WriteLine($"Warning: this cluster has its workflows in a subfolder of the repository, "
                + $"where GitHub does not run them. To move them to the top-level .github/workflows, run {update}");
        }
    }

    /// <summary>Warns if the workflows call another release than the packages are from, as after a bot has updated <c>uses:</c>.</summary>
    public IEnumerable<string> ReleaseWarnings()
    {
        if (!File.Exists(PackagedLockFile)) yield break;

        var packaged = TemplateLock.Read(PackagedLockFile);
        var others = new CallerWorkflows(root).OtherReleasesThan(packaged).ToList();
        if (others.Count == 0) yield break;

        yield return $"The workflows call Quorum at {Words.List(others)}, but the packages are from release {packaged.Release()}. "
            + $"Set QuorumVersion in Directory.Build.props to the release that you want, then run {Advice.To("Update")}";
    }

    public StageOutcome Run(bool dryRun)
    {
        if (!File.Exists(PackagedLockFile))
        {
            throw new StageException(
                "Update works only in a repository that uses Quorum's packages. This build runs on Quorum's sources, not on its packages.",
                $"to update a clone of Quorum, run {ShellCommand.Of("git pull")}");
        }

        var newTemplate = TemplateLock.Read(PackagedLockFile);
        var (oldTemplate, oldWorkflows, release) = RepositoryTemplate.Read(RepositoryLockFile, _templateFolder);
        var workflows = new CallerWorkflows(root)
        {
            AddsProductionGate = release < ProductionGate.IntroducedIn,
            TemplateVersion = oldWorkflows,
        };
        List<FileEdit> edits = [.. TemplateEdits(oldTemplate, newTemplate), .. workflows.Edits(newTemplate)];

        // The lock file is written last, so that an interrupted run can be repeated.
        if (IsOutdated) edits.Add(new(File.Exists(RepositoryLockFile) ? "updated" : "added", RepositoryLockFile, Read(PackagedLockFile)));
        if (!dryRun) edits.ForEach(edit => edit.Apply());

        var warnings = newTemplate.Files.Keys
            .Where(path => !TemplateLock.IsWorkflow(path) && IsInConflict(path, edits))
            .Select(TextMerge.ConflictWarning)
            .Concat(workflows.Warnings)
            .Select(warning => KeyValuePair.Create(StageOutcome.Warning, warning));
        var outcome = Outcome(edits, dryRun).With([.. warnings]);

        var steps = Changelog.Packaged.Steps(after: release, upTo: newTemplate.Release()).ToList();
        return steps.Count == 0 ? outcome : WithSteps(outcome, steps);
    }

    private static StageOutcome WithSteps(StageOutcome outcome, List<UpdateStep> steps)
    {
        const string forEveryTeam = "read all steps that apply to you before you deploy. Every team must take these";
        foreach (var group in steps.GroupBy(step => step.IsConditional ? step.Heading : forEveryTeam))
        {
            outcome = outcome.Advising($"{group.Key}:");
            foreach (var step in group) outcome = outcome.Advising($"one-time step for {step.Release}: {step.Text}");
        }

        return outcome.Advising($"to read these steps again and see what is new: {Advice.Docs("changelog")}");
    }

    private IEnumerable<FileEdit> TemplateEdits(TemplateLock oldTemplate, TemplateLock newTemplate) =>
        newTemplate.Files.Where(file => !TemplateLock.IsWorkflow(file.Key))
            .Select(file => Edit(file.Key, oldTemplate.Files.GetValueOrDefault(file.Key), file.Value))
            .OfType<FileEdit>();

    private bool IsInConflict(string path, List<FileEdit> edits)
    {
        var merged = PathOf(path) + TextMerge.Suffix;
        return File.Exists(merged) || edits.Any(edit => edit.File == merged);
    }

    private StageOutcome Outcome(List<FileEdit> edits, bool dryRun)
    {
        if (edits.Count == 0) return StageOutcome.Unchanged(nameof(Update), "there is nothing to update");

        var byVerb = edits.GroupBy(edit => edit.Verb, edit => Path.GetRelativePath(root, edit.File).Replace('\\', '/'));
        var summary = string.Join("; ", byVerb.Select(files => $"{files.Key} {Words.List(files)}"));
        if (dryRun) return StageOutcome.Planned(nameof(Update), $"would have {summary}");

        return StageOutcome.Changed(nameof(Update), summary)
            .Advising($"review the changes with {ShellCommand.Of("git diff")}; then run {Advice.Plan}");
    }

    /// <param name="oldTemplate">The file's text in the previous template version, or null if the file is new in this version.</param>
    private FileEdit? Edit(string path, string? oldTemplate, string newTemplate)
    {
        var file = PathOf(path);

        // A file that the team has deleted stays deleted.
        if (!File.Exists(file)) return oldTemplate is null ? CreateEdit("added", file, newTemplate) : null;

        // The team's file is updated by a three-way merge with the previous and the new release's version of that file. Give all three the
        // team's QuorumVersion value first, so that this line never conflicts.
        var teamText = Read(file);
        var version = VersionElement().Match(teamText);
        if (version.Success)
        {
            oldTemplate = VersionElement().Replace(oldTemplate ?? "", _ => version.Value);
            newTemplate = VersionElement().Replace(newTemplate, _ => version.Value);
        }

        if (teamText == newTemplate || oldTemplate == newTemplate) return null;
        if (teamText == oldTemplate) return CreateEdit("updated", file, newTemplate);

        var (merged, isClean) = TextMerge.Merge(path, oldTemplate ?? "", newTemplate, teamText);
        if (!isClean) return CreateEdit("wrote", file + TextMerge.Suffix, merged);

        return merged == teamText ? null : CreateEdit("kept your edits in the new", file, merged);

        FileEdit CreateEdit(string verb, string destination, string text)
        {
            var isPowerShell = path.EndsWith(".ps1", StringComparison.Ordinal);
            return new(verb, destination, isPowerShell ? text.ReplaceLineEndings("\r\n") : text);
        }
    }

    private string PathOf(string path) => Path.GetFullPath(path, root);

    private static string Read(string file) => TextFile.ReadAll(file).Replace("\r\n", "\n", StringComparison.Ordinal);

    [GeneratedRegex("<QuorumVersion>.*</QuorumVersion>")]
    private static partial Regex VersionElement();
}
