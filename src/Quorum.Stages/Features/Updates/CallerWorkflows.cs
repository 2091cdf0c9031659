using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Quorum.Features.Updates;

/// <summary>
/// Updates a team's workflows that call Quorum's reusable workflows. GitHub reads workflows only at the repository root, even if the
/// cluster is in a subfolder. The files are edited as text to preserve the team's comments and layout.
/// </summary>
/// <param name="root">The folder with build.sh.</param>
internal sealed partial class CallerWorkflows(string root)
{
    private readonly string _clusterRoot = Path.TrimEndingDirectorySeparator(root);
    private readonly string _repositoryRoot = RepositoryRootOf(Path.TrimEndingDirectorySeparator(root));

    /// <summary>
    /// Whether to add an <c>if:</c> condition to the GitHub Actions jobs that deploy production. With this condition, setting the
    /// repository variable PRODUCTION_BY_HAND to true skips those jobs unless the workflow was started manually.
    /// </summary>
    public bool AddsProductionGate { get; init; }

    /// <summary>The template version that the team's workflows were created from. If null, no template changes are merged.</summary>
    public TemplateLock? TemplateVersion { get; init; }

    public string RootWorkflowsFolder => WorkflowsOf(_repositoryRoot);

    public bool AreMisplaced => MisplacedFiles.Any();

    /// <summary>The manual steps that remain for the team after <see cref="Edits"/>.</summary>
    public SortedSet<string> Warnings { get; } = new(StringComparer.Ordinal);

    private string Subfolder => Path.GetRelativePath(_repositoryRoot, _clusterRoot).Replace('\\', '/');

    private IEnumerable<string> MisplacedFiles => _repositoryRoot == _clusterRoot ? [] : CallersIn(_clusterRoot);

    /// <param name="newTemplate">The new template version. The team's workflows are updated to call Quorum's reusable workflows at this
    /// version's commit. Pass null to keep the commit that they call now.</param>
    public List<FileEdit> Edits(TemplateLock? newTemplate)
    {
        var edits = new List<FileEdit>();
        var calledWorkflows = new HashSet<string>();
        foreach (var file in CallersIn(_repositoryRoot))
        {
            var text = TextFile.ReadAll(file);
            var calls = CallsForThisCluster(file, text);
            calledWorkflows.UnionWith(calls.Select(call => call.Workflow));
            if (calls.Count > 0 && DefaultBranch.Warning(_clusterRoot, file, text) is { } branchWarning) Warnings.Add(branchWarning);

            var edited = WithTemplateChanges(file, WithProductionGates(file, WithCommits(text, calls, newTemplate)), newTemplate, edits);
            if (edited != text) edits.Add(new("updated", file, edited));
        }

        foreach (var file in MisplacedFiles)
        {
            if (MoveToRepositoryRoot(file, calledWorkflows, newTemplate) is not { } move) continue;

            var edited = WithTemplateChanges(move.File, move.Text, newTemplate, edits);
            edits.Add(move with { Text = edited });
        }

        return edits;
    }

    /// <summary>Returns the commits and version tags at which this cluster's workflows call another release than the template's.</summary>
    public IEnumerable<string> OtherReleasesThan(TemplateLock template) => CallersIn(_repositoryRoot)
        .SelectMany(file => CallsForThisCluster(file, TextFile.ReadAll(file)))
        .Where(call => IsOtherRelease(call, template))
        .Select(call => call.Commit)
        .Distinct();

    // A branch, or a commit of a fork, does not show which release it is.
    private static bool IsOtherRelease(Call call, TemplateLock template)
    {
        if (call.Commit is ['v', .. var number] && System.Version.TryParse(number, out var tagged))
            return tagged != template.Release();

        var isSameRepository = template.Repository.Equals(call.Repository, StringComparison.OrdinalIgnoreCase);
        return isSameRepository && FullHash().IsMatch(call.Commit) && FullHash().IsMatch(template.Commit) && call.Commit != template.Commit;
    }

    /// <summary>
    /// The prefix that distinguishes this cluster's workflow files, runs and concurrency groups from others in the repository.
    /// </summary>
    private string ClusterPrefix => $"{NonWordCharacters().Replace(Subfolder, "-").Trim('-')}-";

    /// <summary>
    /// Returns the root of the git repository that contains the cluster's folder, or the folder itself if there is no repository.
    /// </summary>
    private static string RepositoryRootOf(string root)
    {
        var repositoryRoot = root;
        while (repositoryRoot is not null && !Path.Exists(Path.Combine(repositoryRoot, ".git")))
            repositoryRoot = Path.GetDirectoryName(repositoryRoot);
        if (repositoryRoot is null || repositoryRoot == root) return root;

        // If the enclosing git repository ignores the cluster's folder, treat that repository as unrelated. An example is a dotfiles
        // repository in the user's home directory.
        var isIgnored = Git.Run(root, "check-ignore", "--quiet", "build.sh") == 0;
        return isIgnored ? root : repositoryRoot;
    }

    private static string WorkflowsOf(string folder) => Path.Combine(folder, ".github", "workflows");

    private static IEnumerable<string> CallersIn(string folder)
    {
        var workflows = WorkflowsOf(folder);
        if (!Directory.Exists(workflows)) return [];

        var files = Directory.GetFiles(workflows, "*.y*ml");
        return files.Where(file => ReusableWorkflowReference().IsMatch(TextFile.ReadAll(file))).Order();
    }

    private List<Call> CallsForThisCluster(string file, string text)
    {
        var all = Calls(file, text);
        var calls = all.FindAll(call => call.TakesFolder);

        // A job without a folder input works on the cluster at the repository root. Warn if the root has no cluster.
        var lacksFolder = _repositoryRoot != _clusterRoot && calls.Any(call => call.Folder is null);
        if (lacksFolder && !Directory.Exists(Path.Combine(_repositoryRoot, "images", "elasticsearch")))
        {
            Warnings.Add($"{file} does not say which folder contains its cluster. If the workflow is for this cluster, "
                + $"add 'folder: {Subfolder}' under 'with:' in each job that plans, deploys or checks the cluster. Then run Update again.");
        }

        var ownCalls = calls.FindAll(call => Path.GetRelativePath(_clusterRoot, Path.Combine(_repositoryRoot, call.Folder ?? ".")) == ".");
        return ownCalls is [] ? [] : all.FindAll(call => ownCalls.Contains(call) || !call.TakesFolder);
    }

    /// <summary>
    /// Returns an edit that moves a workflow from the cluster's subfolder to the repository's top-level <c>.github/workflows</c>. Returns
    /// null if the file is not moved.
    /// </summary>
    /// <param name="calledWorkflows">The reusable workflows that the top-level workflows already call for this cluster.
    /// A file that calls one of them is a duplicate, and is not moved.</param>
    private FileEdit? MoveToRepositoryRoot(string file, HashSet<string> calledWorkflows, TemplateLock? newTemplate)
    {
        var text = TextFile.ReadAll(file).ReplaceLineEndings("\n");
        var calls = Calls(file, text);
        var destination = Path.Combine(RootWorkflowsFolder, $"{ClusterPrefix}{Path.GetFileName(file)}");
        if (File.Exists(destination) || calls.Any(call => calledWorkflows.Contains(call.Workflow)))
        {
            Warnings.Add(
                $"GitHub does not run {file}, because it is in a subfolder. Update did not move it to {RootWorkflowsFolder}, "
                    + $"where a workflow with the same name or purpose exists. If the file is a duplicate, delete it. "
                    + "Otherwise, move it yourself.");
            return null;
        }

        if (calls.Count == 0) return null;

        // Adding the folder inputs shifts the positions of the workflow calls in the text, so parse the text again.
        var withFolder = calls.Aggregate(text, WithFolder);
        var edited = WithProductionGates(file, WithCommits(withFolder, Calls(file, withFolder), newTemplate));
        return new("moved the workflows to", destination, ForRepositoryRoot(edited), file);
    }

    /// <returns>The calls in reverse order, so that editing one does not shift the positions of the remaining calls.</returns>
    private List<Call> Calls(string file, string text)
    {
        if (YamlSyntax.FirstError(text) is { Line: var line }) return WarnUnreadable(line);

        YamlMappingNode jobs;
        try
        {
            jobs = Child(RootOf(text), "jobs") as YamlMappingNode ?? [];
        }
        catch (YamlException error)
        {
            return WarnUnreadable(error.Start.Line);
        }

        var calls = new List<Call>();
        foreach (var (name, body) in jobs.Children)
        {
            if (body is not YamlMappingNode job || Child(job, "uses") is not YamlScalarNode uses) continue;

            var usesMatch = ReusableWorkflowReference().Match(text, (int)uses.Start.Index, (int)(uses.End.Index - uses.Start.Index));
            if (usesMatch.Success) calls.Add(new($"{name}", job, usesMatch));
        }

        return [.. calls.OrderByDescending(call => call.UsesMatch.Index)];

        List<Call> WarnUnreadable(long number)
        {
            Warnings.Add($"{file} was not updated, because line {number} is not valid YAML. Correct it and run Update.");
            return [];
        }
    }

    private string WithCommits(string text, List<Call> calls, TemplateLock? newTemplate) =>
        calls.Aggregate(text, (edited, call) => WithCommit(edited, call, newTemplate));

    private string WithCommit(string text, Call call, TemplateLock? newTemplate)
    {
        var (repository, commit) = (call.Repository, call.Commit);
        if (newTemplate is null || newTemplate.Commit == TemplateLock.CommitPlaceholder || newTemplate.Commit == commit) return text;

        var targetRepository = repository == TemplateLock.RepositoryPlaceholder ? newTemplate.Repository : repository;
        var isSameRepository = newTemplate.Repository == TemplateLock.RepositoryPlaceholder
            || newTemplate.Repository.Equals(targetRepository, StringComparison.OrdinalIgnoreCase);
        var isPinnedToCommit = commit == TemplateLock.CommitPlaceholder || FullHash().IsMatch(commit);

        // Do not change a reference to a branch, a tag or another repository, because the team chose it deliberately.
        if (!isSameRepository || !isPinnedToCommit)
        {
            Warnings.Add($"the workflows still call {repository} at {commit}. "
                + $"The installed Quorum packages expect {newTemplate.Repository} at commit {newTemplate.Commit}. "
                + "Check the workflows' 'uses:' lines, and update them if necessary.");
            return text;
        }

        var uses = $"{targetRepository}/.github/workflows/{call.Workflow}.yml@{newTemplate.Commit}";
        return text.Remove(call.UsesMatch.Index, call.UsesMatch.Length).Insert(call.UsesMatch.Index, uses);
    }

    private string WithProductionGates(string file, string text)
    {
        var deployments = CallsForThisCluster(file, text).Where(call => call.Workflow == "deploy-environment");
        foreach (var call in deployments.Where(call => ProductionGate.IsMissing(call.Name, call.Job)))
        {
            if (AddsProductionGate && ProductionGate.CanAddTo(call.Job)) text = ProductionGate.AddTo(text, call.Job);
            else Warnings.Add(ProductionGate.Warning(Path.GetRelativePath(_repositoryRoot, file), call.Name));
        }

        return text;
    }

    /// <summary>Updates a team's workflow file with the changes between the old and the new version of Quorum's template.</summary>
    /// <param name="edits">If the merged text needs manual review, it is added to this list as a separate .merge file. The method then
    /// returns the team's text unchanged.</param>
    private string WithTemplateChanges(string file, string text, TemplateLock? newTemplate, List<FileEdit> edits)
    {
        var name = Path.GetFileName(file);
        var template =
            $".github/workflows/{(name.StartsWith(ClusterPrefix, StringComparison.Ordinal) ? name[ClusterPrefix.Length..] : name)}";
        if (TemplateVersion is null || newTemplate is null || !newTemplate.Files.TryGetValue(template, out var newText)) return text;
        if (!TemplateVersion.Files.TryGetValue(template, out var oldText) || CallsForThisCluster(file, text) is not [var call, ..])
            return text;

        // Git reports a conflict even for changes on neighbouring lines, so all three versions get the team's branches.
        var teamText = text.ReplaceLineEndings("\n");
        var branches = PushBranches().Match(teamText) is { Success: true } filter ? filter.Value : DefaultBranch.MainBranchTrigger;
        var (merged, isClean) = oldText == newText
            ? (teamText, true)
            : TextMerge.Merge(name, RenderTemplate(file, oldText, call, branches), RenderTemplate(file, newText, call, branches), teamText);
        merged = merged == teamText ? text : merged.ReplaceLineEndings(text.Contains('\r', StringComparison.Ordinal) ? "\r\n" : "\n");

        // GitHub rejects an entire workflow file if it passes an input that the called commit does not define.
        var callsOtherCommit = call.Commit != newTemplate.Commit;
        var needsManualReview = merged != text && (!isClean || callsOtherCommit);
        if (needsManualReview) edits.Add(new("wrote", file + TextMerge.Suffix, merged));
        if (needsManualReview || File.Exists(file + TextMerge.Suffix))
        {
            var path = Path.GetRelativePath(_clusterRoot, file).Replace('\\', '/');
            Warnings.Add(callsOtherCommit ? ManualUpdateWarning(path) : TextMerge.ConflictWarning(path));
        }

        return needsManualReview ? text : merged;
    }

    private static string ManualUpdateWarning(string path) =>
        $"{path} needs a manual update, because its 'uses:' lines do not refer to the commit of the installed Quorum release. "
            + $"The updated workflow is in {path}{TextMerge.Suffix}. In that file, point the 'uses:' lines to the installed release, "
            + $"and resolve any conflict markers. Then move the file over the original.";

    /// <summary>Returns a template workflow as it would appear in this repository if the team had not edited it.</summary>
    private string RenderTemplate(string file, string template, Call call, string branches)
    {
        var text = template
            .Replace(DefaultBranch.MainBranchTrigger, branches, StringComparison.Ordinal)
            .Replace($"uses: {TemplateLock.RepositoryPlaceholder}/", $"uses: {call.Repository}/", StringComparison.Ordinal)
            .Replace($".yml@{TemplateLock.CommitPlaceholder}", $".yml@{call.Commit}", StringComparison.Ordinal);
        return _repositoryRoot == _clusterRoot ? text : ForRepositoryRoot(Calls(file, text).Aggregate(text, WithFolder));
    }

    private string WithFolder(string text, Call call)
    {
        if (call.Folder is not null || !call.TakesFolder) return text;

        var input = $"folder: {JsonSerializer.Serialize(Subfolder)}";
        if (Child(call.Job, "with") is YamlMappingNode { Children.Count: > 0 } inputs)
            return WithFirstEntry(text, inputs, input);

        var lineEnd = $"{text}\n".IndexOf('\n', call.UsesMatch.Index);
        var indent = Indent(call.Job);
        return text.Insert(lineEnd, $"\n{indent}with:\n{indent}  {input}");
    }

    private static string WithFirstEntry(string text, YamlMappingNode map, string entry)
    {
        var isFlow = map.Style == YamlDotNet.Core.Events.MappingStyle.Flow;
        var separator = isFlow ? ", " : $"\n{Indent(map)}";
        return text.Insert((int)map.Children[0].Key.Start.Index, entry + separator);
    }

    private static string Indent(YamlMappingNode map) => new(' ', (int)map.Children[0].Key.Start.Column - 1);

    /// <summary>
    /// Adapts a workflow to a repository that also holds other projects. A path filter limits its triggers to the cluster's folder. Its
    /// name and concurrency group get the folder's name as a prefix, so that other projects' runs cannot cancel it.
    /// </summary>
    private string ForRepositoryRoot(string text)
    {
        var triggers = Child(RootOf(text), "on");
        text = NameOrGroup().Replace(text, name => $"{name.Value}{ClusterPrefix}");
        return ChangeTrigger().Replace(text, trigger => WithFolderFilter(trigger, Child(triggers, trigger.Groups["event"].Value)));
    }

    /// <summary>GitHub refuses <c>paths</c> beside <c>paths-ignore</c>, so the ignored paths become exceptions to the folder.</summary>
    private string WithFolderFilter(Match trigger, YamlNode? filters)
    {
        if (Child(filters, "paths") is not null) return trigger.Value;

        var ignored = Child(filters, "paths-ignore")?.AllNodes.OfType<YamlScalarNode>() ?? [];
        var patterns = JsonSerializer.Serialize(ignored.Select(path => $"!{Subfolder}/{path}").Prepend($"{Subfolder}/**"));
        return $"  {trigger.Groups["event"]}:\n    paths: {patterns}\n{string.Concat(trigger.Groups["kept"].Captures)}";
    }

    private static YamlNode? RootOf(string text)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(text));
        return yaml.Documents.FirstOrDefault()?.RootNode;
    }

    public static YamlNode? Child(YamlNode? node, string key) =>
        node is YamlMappingNode map && map.Children.TryGetValue(key, out var child) ? child : null;

    [GeneratedRegex(@"(?<repository>[\w.-]+/[\w.-]+)/\.github/workflows/"
        + @"(?<workflow>deploy-environment|deploy-again|deploy-if-due|check-clusters|make-way|plan-change|refresh-pins)"
        + @"\.yml@(?<commit>[\w./-]+)")]
    private static partial Regex ReusableWorkflowReference();

    [GeneratedRegex("^[0-9a-f]{40}$")]
    private static partial Regex FullHash();

    [GeneratedRegex(@"[^\w]+")]
    private static partial Regex NonWordCharacters();

    [GeneratedRegex(@"(?m)^(name|  group): (?=\w)")]
    private static partial Regex NameOrGroup();

    // The group "kept" has each line of the event that is not part of its paths-ignore.
    [GeneratedRegex(@"(?m)^  (?<event>push|pull_request):\n(?=    [\w#]|\n|  \w)"
        + @"(    paths-ignore:.*\n(( *(#.*)?\n)*    [ \]-].*\n)*|(?<kept>(    .*| *(#.*)?)\n))*")]
    private static partial Regex ChangeTrigger();

    [GeneratedRegex(@"(?<=\n  push:\n(    .*\n)*    )branches:.*(\n +- .*)*")]
    private static partial Regex PushBranches();

    /// <summary>A job that calls one of Quorum's workflows.</summary>
    /// <param name="UsesMatch">The job's <c>uses</c> in the file's text.</param>
    private sealed record Call(string Name, YamlMappingNode Job, Match UsesMatch)
    {
        public string Workflow => UsesMatch.Groups["workflow"].Value;

        public string Repository => UsesMatch.Groups["repository"].Value;

        public string Commit => UsesMatch.Groups["commit"].Value;

        /// <summary>
        /// False for the two workflows that only start or cancel runs. They have no "folder" input, and GitHub rejects unknown inputs.
        /// </summary>
        public bool TakesFolder => Workflow is not ("deploy-again" or "make-way");

        public string? Folder => (Child(Child(Job, "with"), "folder") as YamlScalarNode)?.Value;
    }
}
