using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Quorum.Features.Documentation;
using Quorum.Features.Updates;
using Quorum.Foundation;
using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

/// <summary>Runs <c>./build.sh Update</c> in team repositories that earlier releases created.</summary>
public sealed class ReleasedUpdateTests : IDisposable
{
    private const string DeployFile = "team/.github/workflows/deploy.yml", FirstWorkflows = "first-workflows.lock.json";

    private static readonly string ReleasedFolder = Path.Combine(ProcessRun.Repository, "tests", "cases", "released");

    private static readonly string Commit = new('b', 40);

    private static readonly string CurrentVersion = Regex.Match(
        File.ReadAllText(Path.Combine(ProcessRun.Repository, "Directory.Build.props")), "(?<=<VersionPrefix>)[0-9.]+").Value;

    private readonly TemporaryFolder _folder = new();

    private readonly SortedDictionary<string, string> _templateFiles =
        Template.Files(ProcessRun.Repository, new(TemplateLock.RepositoryPlaceholder, Commit));

    public void Dispose() => _folder.Dispose();

    /// <summary>After an update, a repository's workflows must contain every line that a new repository's workflows have.</summary>
    [Theory]
    [InlineData("3a2204c", "1.0.0")]
    [InlineData("5d55f744", "1.1.0")]
    [InlineData("7851ba21", "1.2.0")]
    [InlineData("e2a0136c", "1.2.0")]
    [InlineData("24e674f2", "1.3.0")]
    [InlineData("30a59eb7", "1.4.0")]
    [InlineData("6236dd42", "1.5.0")]
    [InlineData("ed2be22d", "1.6.0")]
    [InlineData("8a096f56", "2.0.0")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Repository_OfARelease_GetsTodaysWorkflowsAndEachStepOnce(string release, string version)
    {
        var update = PrepareUpdate(release);

        var outcome = update.Run(dryRun: false);

        AssertCurrentWorkflows();
        var releases = Regex.Matches(Changelog.Packaged.Text, @"(?m)(?<=^## )[0-9.]+").Select(heading => heading.Value);
        Assert.Equal(releases.Where(each => Version.Parse(each) > Version.Parse(version)).Order(), ReleasesIn(outcome.Next).Order());
        var firstSteps = outcome.Next.TakeWhile(step => !step.Contains(": Run ./build.sh", StringComparison.Ordinal)).ToList();
        Assert.Equal(Version.Parse(version) < new Version(1, 3), firstSteps.Exists(step => step.Contains("AWSServiceRoleForAutoScaling")));
        Assert.Equal(Version.Parse(version) < new Version(1, 4), firstSteps.Exists(step => step.Contains("fallbackInstanceTypes")));
        Assert.Empty(outcome.Facts);
        Assert.Empty(update.Run(dryRun: false).Next);
    }

    [Theory]
    [MemberData(nameof(ReleasedStateTests.AllReleases), MemberType = typeof(ReleasedStateTests))]
    public async Task Repository_AfterTheManualsEdits_NeedsNoOtherFrameworkAndMergesCleanly(string release)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The edits are for bash.");
        var update = PrepareUpdate(release);
        string[] files = ["global.json", "Directory.Build.props", "build/_build.csproj"];

        var edits = await ProcessRun.RunAsync(ProcessRun.Start("bash", _folder.At("team"), ["-ec", ReleasedState.EditsByHand], null));

        Assert.True(edits.ExitCode == 0, edits.All);
        Assert.Equal(VersionLines(_templateFiles["Directory.Build.props"]), VersionLines(TextOf("Directory.Build.props")));
        Assert.Equal(_templateFiles["global.json"], TextOf("global.json"));
        Assert.DoesNotContain("[*,", TextOf("build/_build.csproj"));

        Assert.Empty(update.Run(dryRun: false).Facts);

        Assert.All(files, file => Assert.Equal(WithoutQuorumVersion(_templateFiles[file]), WithoutQuorumVersion(TextOf(file))));
        Assert.Empty(Directory.GetFiles(_folder.At("team"), "*.old", SearchOption.AllDirectories));

        string TextOf(string file) => File.ReadAllText(_folder.At($"team/{file}"));

        static IEnumerable<string> VersionLines(string text) =>
            Regex.Matches(text, "<(NukeVersion|TargetFramework).*").Select(line => line.Value);

        static string WithoutQuorumVersion(string text) => Regex.Replace(text, "<QuorumVersion>.*", "");
    }

    [Fact]
    public void Steps_OfTwoReleases_BeginWithThoseForEveryTeamAndShareTheirHeadings()
    {
        var changelog = new Changelog("""
            # Changelog
            ## 3.0.0
            ### If you use `Curl`
            1. f
            ### Do this once after the update
            1. d
            ### Do this first
            1. b
            ### Changed defaults
            1. not a step
            ## 2.0.0
            ### Do this first
            1. a
            ### Do this once after the update
            1. c
            ### If you use `Curl`
            1. e
            ### If you use Kibana
            1. g
            ## 1.0.0
            ### Do this first
            1. already taken
            """);

        var steps = changelog.Steps(after: new(1, 0, 0), upTo: new(3, 0, 0));

        Assert.Equal("abcdefg", string.Concat(steps.Select(step => step.Text)));
    }

    [Fact]
    public void Steps_ThatOnlySomeTeamsNeed_ArePrintedLastUnderTheirHeadings()
    {
        var printed = PrepareUpdate("ed2be22d").Run(dryRun: false).Next.ToList();

        var forEveryTeam = printed.TakeWhile(line => !line.StartsWith("If ", StringComparison.Ordinal)).ToList();
        Assert.Contains(forEveryTeam, line => line.Contains("for 2.0.0: Run ./build.sh ProvisionInfra", StringComparison.Ordinal));
        Assert.DoesNotContain(forEveryTeam, line => Regex.IsMatch(line, "^one-time step for [0-9.]+: If "));
        Assert.Contains("for 2.0.0: If applications call Kibana", printed[printed.IndexOf("If you use Kibana:") + 1]);
    }

    /// <summary>
    /// Teams also create repositories from unreleased commits of Quorum. At the commit used here, the template's lock file did not yet
    /// include the workflows.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Repository_FromACloneAfterTheLastRelease_GetsTodaysWorkflows()
    {
        const string unreleasedCommit = "b9349990";
        var update = PrepareUpdate("7851ba21");
        string[] archive = ["archive", "--output", _folder.At("clone.tar"), unreleasedCommit];
        var archiveRun = await ProcessRun.RunAsync(ProcessRun.Start("git", ProcessRun.Repository, archive, null));
        Assert.SkipUnless(archiveRun.ExitCode == 0, $"this clone lacks the commit {unreleasedCommit}");
        var root = Directory.CreateDirectory(_folder.At("clone")).FullName;
        await TarFile.ExtractToDirectoryAsync(_folder.At("clone.tar"), root, true, TestContext.Current.CancellationToken);
        foreach (var (path, text) in WorkflowsOf(Template.Files(root, new(TemplateLock.RepositoryPlaceholder, Commit)), new('a', 40)))
            _folder.Write(path, text);

        Assert.Empty(update.Run(dryRun: false).Facts);

        AssertCurrentWorkflows();
    }

    [Theory]
    [InlineData("3a2204c")]
    [InlineData("5d55f744")]
    public void Repository_OfARelease_KeepsItsElasticsearch(string release)
    {
        var update = PrepareUpdate(release);
        string[] files = [_folder.At("team/.nuke/parameters.json"), _folder.At("team/images/elasticsearch/base.lock.json")];
        var before = files.Select(File.ReadAllText).ToList();

        update.Run(dryRun: false);

        Assert.All(before, text => Assert.Contains("8.19.", text));
        Assert.Equal(before, files.Select(File.ReadAllText));
    }

    [Fact]
    public async Task Workflows_EditedAndForASubfolder_GetQuorumsChangesAndKeepTheEdits()
    {
        var update = PrepareUpdate("7851ba21", "top/ops");
        await SharedCheckout.GitAsync(_folder.At("top"), "init", "-q");
        foreach (var edit in new CallerWorkflows(_folder.At("top/ops")).Edits(newTemplate: null)) edit.Apply();
        var deploy = _folder.At("top/.github/workflows/ops-deploy.yml");
        File.WriteAllText(deploy, File.ReadAllText(deploy).Replace("ubuntu-24.04-arm", "ours").ReplaceLineEndings("\r\n"));

        Assert.Empty(update.Run(dryRun: false).Facts);

        var text = File.ReadAllText(deploy);
        var inputs = Yaml.Parse(text)["jobs"]["production"]["with"];
        Assert.Equal(("ops", "ours", "${{ inputs.confirm }}"), (inputs["folder"].Text, inputs["runner"].Text, inputs["confirm"].Text));
        Assert.Equal(text.ReplaceLineEndings("\r\n"), text);
    }

    [Theory]
    [InlineData("", "branches: [\"master\"]")]
    [InlineData("", "branches:\n      - master")]
    [InlineData("ops/", "branches: [master] # ours")]
    public void Workflow_OfAnotherBranch_StopsDeployingDocumentationWithoutAConflict(string folder, string branches)
    {
        var update = PrepareUpdate("ed2be22d", $"top/{folder}");
        if (folder != "") Directory.Move(_folder.At($"top/{folder}.git"), _folder.At("top/.git"));
        foreach (var edit in new CallerWorkflows(_folder.At($"top/{folder}")).Edits(newTemplate: null)) edit.Apply();
        var deploy = Directory.GetFiles(_folder.At("top/.github/workflows"), "*deploy.yml").Single();
        File.WriteAllText(deploy, File.ReadAllText(deploy).Replace("branches: [main]", branches));

        Assert.Empty(update.Run(dryRun: false).Facts);

        var push = Yaml.Parse(File.ReadAllText(deploy))["on"]["push"];
        Assert.Equal("master", Assert.Single(push["branches"].Items).Text);
        Assert.False(PathFilter.Starts(push, $"{folder}README.md", $"{folder}docs/on-call.md"));
        Assert.True(PathFilter.Starts(push, $"{folder}cluster/users.yml"));
    }

    /// <summary>A clean merge would give the event two path filters, and GitHub would refuse the whole file.</summary>
    [Theory]
    [InlineData("paths: [images/**]\n    branches: [main]")]
    [InlineData("branches: [main]\n    paths: [images/**]")]
    [InlineData("paths-ignore: [notes/**]\n    branches: [main]")]
    [InlineData("branches: [main]\n    tags: [v*]\n    paths:\n      - images/**")]
    public void Workflow_WithAPathFilterOfItsOwn_NeverGetsASecond(string filters)
    {
        var update = PrepareUpdate("ed2be22d");
        _folder.Write(DeployFile, File.ReadAllText(_folder.At(DeployFile)).Replace("branches: [main]", filters));

        var outcome = update.Run(dryRun: false);

        Assert.Contains($"  push:\n    {filters}\n  workflow_dispatch:", File.ReadAllText(_folder.At(DeployFile)));
        Assert.Contains("Resolve the marked lines in .github/workflows/deploy.yml.merge", Assert.Single(outcome.Facts).Value);
    }

    /// <summary>
    /// Applying Quorum's changes would make the workflow invalid: in the first case because of conflict markers, and in the second because
    /// the pinned tag lacks the new inputs.
    /// </summary>
    [Theory]
    [InlineData("inputs.refresh-instances == true", "true", "Resolve the marked lines in .github/workflows/deploy.yml.merge")]
    [InlineData("@7851ba21cb4a908dca6f9dad0795e1fbb8400c41", "@v1.2.0", "updated workflow is in .github/workflows/deploy.yml.merge")]
    public void Workflow_ThatCannotTakeQuorumsChanges_StaysValidAndIsWarnedOfEachTime(
        string templateText, string teamText, string expectedText)
    {
        var update = PrepareUpdate("7851ba21");
        _folder.Write(DeployFile, File.ReadAllText(_folder.At(DeployFile)).Replace(templateText, teamText));

        StageOutcome[] outcomes = [update.Run(dryRun: false), update.Run(dryRun: false)];

        Assert.DoesNotContain("options-for", File.ReadAllText(_folder.At(DeployFile)));
        Assert.Contains("options-for", File.ReadAllText(_folder.At($"{DeployFile}.merge")));
        Assert.All(outcomes, outcome =>
            Assert.Contains(outcome.Facts, fact => fact.Value.Contains(expectedText, StringComparison.Ordinal)));
    }

    [Fact]
    public void Production_WithAConditionOfItsOwn_KeepsItAndIsWarnedOfEachTime()
    {
        var update = PrepareUpdate("3a2204c");
        var teamText = File.ReadAllText(_folder.At(DeployFile)).Replace("needs: staging", "needs: staging\n    if: success()");
        _folder.Write(DeployFile, teamText);

        StageOutcome[] outcomes = [update.Run(dryRun: false), update.Run(dryRun: false)];

        var production = Regex.Match(File.ReadAllText(_folder.At(DeployFile)), @"(?m)^  production:\n(    .*\n)+").Value;
        Assert.Contains("    if: success()\n", production);
        Assert.DoesNotContain("PRODUCTION_BY_HAND", production);
        Assert.All(outcomes, outcome => Assert.Matches(
            "job 'production' in .* ignores PRODUCTION_BY_HAND.* if: vars", Assert.Single(outcome.Facts).Value));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Production_RenamedInAFileFromWindows_GetsTheGate()
    {
        var update = PrepareUpdate("3a2204c");
        var renamed = File.ReadAllText(_folder.At(DeployFile)).Replace("  production:", "  live:");
        _folder.Write(DeployFile, renamed.ReplaceLineEndings("\r\n"));

        update.Run(dryRun: false);

        var updated = File.ReadAllText(_folder.At(DeployFile));
        Assert.Matches("  live:\r\n    needs: staging\r\n    if: vars.PRODUCTION_BY_HAND[^\n]*\r\n    uses: ", updated);
    }

    [Fact]
    public void Conflict_InTheGitHubFolder_IsNotMergedAsAList()
    {
        Assert.False(TextMerge.Merge(".github/dependabot.yml", "a: 1\n", "a: 2\n", "a: 3\n").IsClean);
        Assert.True(TextMerge.Merge(".gitignore", "a\n", "b\n", "c\n").IsClean);
    }

    [Fact]
    public void Changelog_OfThisVersion_BeginsWithIt() =>
        Assert.Equal(CurrentVersion, Regex.Match(Changelog.Packaged.Text, @"(?m)(?<=^## )[0-9.]+").Value);

    /// <summary>
    /// A released version number must not be reused, because Update shows no upgrade steps to a team that already has that version.
    /// </summary>
    [Fact]
    public void Version_OfTheSources_IsAboveEveryRelease() => Assert.True(
        Version.Parse(CurrentVersion) > NewestRelease(),
        $"{CurrentVersion} is released. Raise VersionPrefix, and give the changelog a section for it.");

    /// <summary>
    /// Update shows a release's upgrade steps only once, so teams that have already updated would never see a step that is added later.
    /// </summary>
    [Fact]
    public void Steps_OfAReleasedVersion_StayAsTheyWereReleased()
    {
        var released = File.ReadAllLines(Path.Combine(ReleasedFolder, "steps.txt"));

        var currentSteps = Changelog.Packaged.Steps(after: new(0, 0), upTo: NewestRelease())
            .Select(step => $"for {step.Release}: {step.Text}");

        Assert.Equal(released.Order(StringComparer.Ordinal), currentSteps.Order(StringComparer.Ordinal));
    }

    private Version NewestRelease() => Directory.GetFiles(ReleasedFolder, "repository.tgz", SearchOption.AllDirectories).Max(archive =>
    {
        var release = Path.GetFileName(Path.GetDirectoryName(archive))!;
        Unpack(release, release);
        var properties = File.ReadAllText(_folder.At($"{release}/Directory.Build.props"));
        return Version.Parse(Regex.Match(properties, "(?<=<QuorumVersion>)[0-9.]+").Value);
    })!;

    private void AssertCurrentWorkflows()
    {
        var workflows = WorkflowsOf(_templateFiles, Commit).ToList();
        Assert.NotEmpty(workflows);
        Assert.All(workflows, file => Assert.Equal(WithoutComments(file.Text), WithoutComments(File.ReadAllText(_folder.At(file.Path)))));
    }

    /// <summary>Returns a template's workflows as they appear in the team's repository, with the placeholders filled in.</summary>
    private static IEnumerable<(string Path, string Text)> WorkflowsOf(SortedDictionary<string, string> template, string commit) =>
        from file in template
        where TemplateLock.IsWorkflow(file.Key)
        select ($"team/{file.Key}", file.Value.Replace("{{repository}}", TemplateLock.RepositoryPlaceholder).Replace("{{commit}}", commit));

    private static IEnumerable<string> ReleasesIn(IEnumerable<string> steps) => steps
        .SelectMany(step => Regex.Matches(step, "(?<=^one-time step for )[0-9.]+"))
        .Select(release => release.Value)
        .Distinct();

    private static string WithoutComments(string yaml) => Regex.Replace(yaml.ReplaceLineEndings("\n"), "(?m)^#.*\n", "");

    private void Unpack(string release, string folder)
    {
        using var files =
            new GZipStream(File.OpenRead(Path.Combine(ReleasedFolder, release, "repository.tgz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(files, Directory.CreateDirectory(_folder.At(folder)).FullName, overwriteFiles: true);
    }

    private Update PrepareUpdate(string release, string folder = "team")
    {
        Assert.SkipWhen(ProcessRun.OnPath("git") is null, "git is not on PATH.");
        Unpack(release, folder);

        var firstLockText = File.ReadAllText(Path.Combine(ProcessRun.Repository, "workshop/Template/first.lock.json"));
        _folder.Write("packaged/first.lock.json", firstLockText);
        _folder.Write(
            "packaged/template.lock.json",
            _templateFiles[TemplateLock.RelativePath].Replace(Template.VersionPlaceholder, CurrentVersion));
        File.Copy(Path.Combine(ProcessRun.Repository, "workshop/Template", FirstWorkflows), _folder.At($"packaged/{FirstWorkflows}"));
        return new(_folder.At(folder), _folder.At("packaged"));
    }
}
