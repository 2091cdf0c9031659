using Quorum.Features.Updates;
using Quorum.Foundation;
using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

/// <summary>Runs <c>./build.sh Update</c> to update a repository from the first version of the template to the current files.</summary>
public sealed class UpdateTests : IDisposable
{
    private const string UpstreamRepository = "makers/quorum", DeployFile = ".github/workflows/deploy.yml";
    private const string FirstWorkflows = "first-workflows.lock.json";

    private static readonly string OldCommit = new('a', 40), NewCommit = new('b', 40);

    private readonly TemporaryFolder _folder = new();
    private readonly SortedDictionary<string, string> _templateFiles =
        Template.Files(ProcessRun.Repository, new(UpstreamRepository, NewCommit));
    private readonly Update _update;

    public UpdateTests()
    {
        Assert.SkipWhen(ProcessRun.OnPath("git") is null, "git is not on PATH.");
        var firstLockText = File.ReadAllText(Path.Combine(ProcessRun.Repository, "workshop/Template/first.lock.json"));
        _folder.Write(
            "packaged/template.lock.json",
            _templateFiles[TemplateLock.RelativePath].Replace(Template.VersionPlaceholder, "2.0.0"));
        foreach (var (path, text) in TemplateLock.Read(_folder.Write("packaged/first.lock.json", firstLockText)).Files)
            Write(path, text.Replace(Template.VersionPlaceholder, "2.0.0"));
        foreach (var (path, text) in _templateFiles.Where(file => file.Key.StartsWith(".github", StringComparison.Ordinal)))
            Write(path, text.Replace("{{repository}}", UpstreamRepository).Replace("{{commit}}", OldCommit));
        File.Copy(Path.Combine(ProcessRun.Repository, "workshop/Template", FirstWorkflows), _folder.At($"packaged/{FirstWorkflows}"));
        _update = new(PathOf(""), _folder.At("packaged"));
    }

    [Theory]
    [InlineData("main")]
    [InlineData("master")]
    public async Task Workflow_OnTheDefaultBranch_IsFittedByNewOrNamedByUpdate(string branch)
    {
        const string profile = ".nuke/parameters.prod.json";
        Write(profile, _templateFiles[profile]);
        await ScriptTests.GitAsync(PathOf(""), "init", "-q", "-b", branch);
        await ScriptTests.GitAsync(
            PathOf(""), "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--allow-empty", "-m", "first");
        Assert.Equal(branch != "main", Warns());

        TemplateBranch.Apply(PathOf(""));

        Assert.False(Warns());
        Assert.Matches($@"branches: \[""?{branch}""?\]", File.ReadAllText(PathOf(DeployFile)));
        Assert.Equal(branch != "main", File.ReadAllText(PathOf(profile)).Contains($"\"gitHubBranch\": \"{branch}\""));

        bool Warns() => _update.Run(dryRun: false).Facts.Any(fact => fact.Value.Contains("gitHubBranch"));
    }

    [Fact]
    public void Update_OfUntouchedFiles_WritesTheCurrentFilesAndClearsTheReminder()
    {
        Assert.Contains("To update them, run ./build.sh Update", OutdatedWarning());

        var outcome = _update.Run(dryRun: false);

        Assert.Matches("added [^;]*build.cmd", outcome.Summary);
        Assert.Matches("updated [^;]*build.sh[^;]*deploy.yml", outcome.Summary);
        Assert.All(Directory.GetFiles(PathOf(""), "*", SearchOption.AllDirectories), file => Assert.Equal(
            _templateFiles[Path.GetRelativePath(PathOf(""), file)].Replace(Template.VersionPlaceholder, "2.0.0")
                .Replace("{{repository}}", UpstreamRepository).Replace("{{commit}}", NewCommit).ReplaceLineEndings(),
            File.ReadAllText(file).ReplaceLineEndings()));
        Assert.Equal(("", StageResult.Unchanged), (OutdatedWarning(), _update.Run(dryRun: false).Result));
    }

    [Fact]
    public void Update_OfEditedFiles_KeepsTheEdits()
    {
        const string proxy = "export OUR_PROXY=1\nunset CDPATH";
        Write("build.sh", Read("build.sh").Replace("unset CDPATH", proxy).ReplaceLineEndings("\r\n"));
        Write(".gitattributes", "*.jar binary\n");
        Write(DeployFile, Read(DeployFile).Replace("[main]", "[trunk] # ours"));
        File.Delete(PathOf("build.ps1"));

        var outcome = _update.Run(dryRun: false);

        Assert.Matches("kept your edits in the new [^;]*build.sh", outcome.Summary);
        Assert.Equal(_templateFiles["build.sh"].Replace("unset CDPATH", proxy), Read("build.sh"));
        Assert.Equal($"{_templateFiles[".gitattributes"]}*.jar binary\n", Read(".gitattributes"));
        Assert.Matches($@"(?s)\[trunk] # ours.*@{NewCommit}.*@{NewCommit}", Read(DeployFile));
        Assert.False(File.Exists(PathOf("build.ps1")));
        Assert.Empty(outcome.Facts);
    }

    [Fact]
    public void Update_WithAConflict_LeavesTheFileAndWarnsUntilItIsResolved()
    {
        var edited = Read("build.sh").Replace("No feed has this version of Quorum.", "Ask the platform team.");
        Write("build.sh", edited);

        StageOutcome[] outcomes = [_update.Run(dryRun: false), _update.Run(dryRun: false)];

        Assert.Equal(edited, Read("build.sh"));
        Assert.Matches("(?s)<<<<<<< quorum.*Ask the platform team.*>>>>>>> yours", Read("build.sh.merge"));
        Assert.All(outcomes, outcome => Assert.Contains("marked lines in build.sh.merge", Assert.Single(outcome.Facts).Value));
    }

    [Theory]
    [InlineData("our/fork", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData(UpstreamRepository, "v1")]
    public void Update_OfWorkflowsThatCallAForkOrATag_KeepsThemAndWarns(string repository, string commit)
    {
        var edited = Read(DeployFile).Replace(UpstreamRepository, repository).Replace(OldCommit, commit);
        Write(DeployFile, edited);

        var outcome = _update.Run(dryRun: false);

        Assert.Equal(edited, Read(DeployFile));
        Assert.Contains($"still call {repository} at {commit}", Assert.Single(outcome.Facts).Value);
    }

    [Fact]
    public void Update_AsADryRun_ChangesNothing()
    {
        var before = Read("build.sh") + Read(DeployFile);

        Assert.Matches("would have .*build.sh", _update.Run(dryRun: true).Summary);

        Assert.Equal(before, Read("build.sh") + Read(DeployFile));
        Assert.False(File.Exists(PathOf(TemplateLock.RelativePath)));
    }

    [Fact]
    public void Update_WithADamagedLockFile_NamesItAndChangesNothing()
    {
        var before = Read("build.sh");
        Write(TemplateLock.RelativePath, "{}");

        Assert.Contains("template.lock.json cannot be read", Assert.Throws<StageException>(() => _update.Run(dryRun: false)).Message);

        Assert.Equal(before, Read("build.sh"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Update_InASubfolder_MovesTheWorkflowsAndLeavesThoseOfOthers()
    {
        _update.Run(dryRun: false);
        await SharedCheckout.GitAsync(_folder.At("top"), "init", "-q");
        var otherClusterWorkflow = Read(DeployFile).Replace(NewCommit, OldCommit).Replace("with:\n", "with:\n      folder: ops/logs\n");
        var otherClusterFile = _folder.Write($"top/{DeployFile}", otherClusterWorkflow);
        Assert.Contains("workflows in a subfolder", OutdatedWarning());

        _update.Run(dryRun: false);

        var moved = Yaml.Parse(File.ReadAllText(_folder.At("top/.github/workflows/ops-search-plan.yml")));
        Assert.Equal("ops/search", moved["jobs"]["plan"]["with"]["folder"].Text);
        Assert.Equal("ops/search/**", Assert.Single(moved["on"]["pull_request"]["paths"].Items).Text);
        Assert.StartsWith("ops-search-plan-", moved["concurrency"]["group"].Text);
        Assert.Empty(Directory.GetFiles(PathOf(".github/workflows")));
        Assert.Equal(otherClusterWorkflow, File.ReadAllText(otherClusterFile));
        Assert.Equal(("", StageResult.Unchanged), (OutdatedWarning(), _update.Run(dryRun: false).Result));
    }

    [Theory]
    [InlineData("paths-ignore: [README.md, docs/**]")]
    [InlineData("paths-ignore:\n      - README.md # ours\n\n      # and\n      - 'docs/**'")]
    [InlineData("paths-ignore:\n    - README.md\n    - docs/**")]
    [InlineData("paths-ignore: [\n      README.md, docs/**\n    ]")]
    public async Task Workflow_MovedFromASubfolder_DeploysOnlyThatFolderWithoutItsDocumentation(string filter)
    {
        await SharedCheckout.GitAsync(_folder.At("top"), "init", "-q");
        Write(DeployFile, Read(DeployFile).Replace("paths-ignore: [README.md, docs/**]", filter));

        foreach (var edit in new CallerWorkflows(PathOf("")).Edits(newTemplate: null)) edit.Apply();

        string[] deployed = ["ops/search/cluster/users.yml", "ops/search/images/elasticsearch/README.md"];
        string[] others = ["ops/search/README.md", "ops/search/docs/on-call.md", "README.md", "shop/Program.cs"];
        var push = TriggersOf("deploy.yml")["push"];
        Assert.Equal(deployed, deployed.Concat(others).Where(file => PathFilter.Starts(push, file)));
        Assert.Equal("main", Assert.Single(push["branches"].Items).Text);
        Assert.True(PathFilter.Starts(TriggersOf("plan.yml")["pull_request"], "ops/search/README.md"));

        Yaml TriggersOf(string name) => Yaml.Parse(File.ReadAllText(_folder.At($"top/.github/workflows/ops-search-{name}")))["on"];
    }

    [Fact]
    public async Task Update_InASubfolder_GivesEachCallOnlyItsInputsAndTheNewCommit()
    {
        await SharedCheckout.GitAsync(_folder.At("top"), "init", "-q");
        foreach (var edit in new CallerWorkflows(PathOf("")).Edits(newTemplate: null)) edit.Apply();

        var outcome = _update.Run(dryRun: false);

        var files = Directory.GetFiles(_folder.At("top/.github/workflows"));
        var calls = files.SelectMany(file => new WorkflowFile(file, File.ReadAllText(file)).Jobs).ToList();
        Assert.Contains(calls, call => call.Name == "make-way");
        Assert.Empty(outcome.Facts);
        foreach (var call in calls)
        {
            var uses = call.Body["uses"].Text!.Split('@');
            var called = Yaml.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, uses[0][$"{UpstreamRepository}/".Length..])));
            var inputs = called["on"]["workflow_call"]["inputs"];
            Assert.All(call.Body["with"].Entries, input => Assert.True(inputs[input.Key].Exists, $"{call.At} has no input {input.Key}"));
            Assert.Equal(inputs["folder"].Exists, call.Body["with"]["folder"].Exists);
            Assert.Equal(NewCommit, uses[1]);
        }
    }

    [Fact]
    public async Task Update_BelowARepositoryThatIgnoresIt_LeavesTheWorkflowsWhereTheyAre()
    {
        await SharedCheckout.GitAsync(_folder.At("top"), "init", "-q");
        _folder.Write("top/.gitignore", "*\n");

        _update.Run(dryRun: false);

        Assert.Contains(NewCommit, Read(DeployFile));
        Assert.False(Directory.Exists(_folder.At("top/.github")));
    }

    [Theory]
    [InlineData("makers/quorum", "cccccccccccccccccccccccccccccccccccccccc", true)]
    [InlineData("makers/quorum", "v2.1.0", true)]
    [InlineData("makers/quorum", "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb", false)]
    [InlineData("makers/quorum", "v2.0.0", false)]
    [InlineData("makers/quorum", "main", false)]
    [InlineData("team/fork", "cccccccccccccccccccccccccccccccccccccccc", false)]
    public void Workflow_ThatABotPointedElsewhere_IsWarnedOfIfThatIsAnotherRelease(string repository, string commit, bool isWarnedOf)
    {
        _update.Run(dryRun: false);
        var workflow = Directory.GetFiles(_folder.Path, "*deploy.yml", SearchOption.AllDirectories).Single();
        File.WriteAllText(workflow, File.ReadAllText(workflow).Replace(UpstreamRepository, repository).Replace(NewCommit, commit));

        var warnings = _update.ReleaseWarnings();

        Assert.Equal(isWarnedOf, warnings.Any(warning => warning.Contains($"at {commit}, but the packages are from release 2.0.0")));
        Assert.Equal(isWarnedOf, warnings.Any());
    }

    public void Dispose() => _folder.Dispose();

    private string PathOf(string path) => _folder.At($"top/ops/search/{path}");

    private string Read(string path) => File.ReadAllText(PathOf(path));

    private void Write(string path, string text) => _folder.Write($"top/ops/search/{path}", text);

    private string OutdatedWarning()
    {
        using var errors = new StringWriter();
        _update.WarnIfOutdated(errors);
        return errors.ToString();
    }
}
