using System.Text.RegularExpressions;
using Build.Tests.Documents;

namespace Build.Tests.Workflows;

/// <summary>What holds for the workflows as a whole.</summary>
public sealed partial class WorkflowTests
{
    private const int LeastCooldownDays = 3;

    private static readonly string[] Rolling = ["Deploy", "RefreshInstances", "RenewDue", "RollService", "Rollback", "RotateSecrets"];

    private static readonly string[] Read = ["contents: read"], Role = ["contents: read", "id-token: write"];

    /// <summary>What each job has: one that needs another right is a decision, to be taken here.</summary>
    private static readonly Dictionary<string, string[]> Permissions = new()
    {
        ["ci.yml: lint"] = Read,
        ["ci.yml: test"] = Read,
        ["ci.yml: containers"] = Read,
        ["ci.yml: desks"] = Read,
        ["deploy.yml: test"] = Read,
        ["deploy.yml: staging"] = Role,
        ["deploy.yml: production"] = Role,
        ["deploy.yml: renew-production"] = Role,
        ["deploy-environment.yml: deploy"] = Role,
        ["nightly.yml: nightly"] = [.. Role, "issues: write"],
        ["check-clusters.yml: smoke"] = Role,
        ["check-clusters.yml: restore"] = Role,
        ["check-clusters.yml: issue"] = ["contents: read", "issues: write"],
        ["scheduled.yml: test"] = Read,
        ["long-tests.yml: samples"] = Read,
        ["long-tests.yml: other-machine"] = Read,
        ["long-tests.yml: scenarios"] = Read,
        ["long-tests.yml: tests"] = Read,
        ["long-tests.yml: trials"] = Read,
        ["mutation.yml: mutate"] = Read,
        ["official-images.yml: upgrade"] = Read,
        ["plan.yml: plan"] = Role,
        ["plan-change.yml: change"] = Read,
        ["plan-change.yml: staging"] = Role,
        ["refresh.yml: refresh"] = ["contents: write", "id-token: write", "pull-requests: write"],
        ["refresh-pins.yml: base-image"] = Read,
        ["refresh-pins.yml: patch"] = Read,
        ["refresh-pins.yml: packages"] = Read,
        ["refresh-pins.yml: ami"] = Role,
        ["refresh-pins.yml: pull-request"] = ["contents: write", "pull-requests: write"],
        ["refresh.yml: renew"] = ["actions: write", .. Role],
        ["deploy.yml: go-on"] = ["actions: write", .. Read],
        ["deploy.yml: make-way"] = ["actions: write", .. Read],
        ["make-way.yml: cancel"] = ["actions: write", .. Read],
        ["deploy-again.yml: start"] = ["actions: write", .. Read],
        ["deploy-environment.yml: left-out"] = Read,
        ["deploy-if-due.yml: look"] = Role,
        ["deploy-if-due.yml: start"] = ["actions: write", .. Read],
        ["release.yml: test"] = Read,
        ["release.yml: long-tests"] = Read,
        ["release.yml: pack"] = Read,
        ["release.yml: release"] = ["contents: write"],
        ["release.yml: feed"] = Read,
    };

    private static readonly IReadOnlyDictionary<string, string> Files = ReadFiles();

    private static readonly IReadOnlyList<WorkflowFile> Workflows = [.. Of("/workflows/")], Actions = [.. Of("/actions/")];

    private static readonly IReadOnlyList<Job> Jobs = [.. Workflows.SelectMany(file => file.Jobs)];

    /// <summary>What has steps: jobs, and actions of this repository.</summary>
    private static readonly IReadOnlyList<Job> Running = [.. Jobs, .. Actions.Select(file => new Job(file, "runs", file.Root["runs"]))];

    /// <summary>What GitHub's own parser says; ci.yml asks actionlint too. Three mistakes show that it finds some.</summary>
    [Theory]
    [InlineData("", "", "")]
    [InlineData("needs: [smoke, restore]", "needs: [smok, restore]", "smok")]
    [InlineData("ROLE_ARN: ${{ inputs.role }}", "ROLE_ARN: ${{ vars.DEPLOY_ROLE_ARN }}", "vars")]
    [InlineData("      shell: bash\n", "", "shell")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Workflows_ReadByGitHub_HaveAnErrorOnlyWhereOneWasMade(string right, string wrong, string said)
    {
        using var folder = new TemporaryFolder();
        foreach (var (name, text) in Files) folder.Write(
            name, right.Length == 0 ? text : text.Replace(right, wrong, StringComparison.Ordinal));
        var github = await (await TestContext.Current.GetFixture<SharedCheckout>())!.Syntax;

        var errors = Workflows.Concat(Actions).SelectMany(file => github.Errors(folder.At(file.Path))).ToList();

        if (said.Length == 0) Assert.Empty(errors);
        else Assert.Contains(errors, error => error.Contains(said, StringComparison.Ordinal));
    }

    [Fact]
    public void Targets_OfTheWorkflows_ExistAndAreAllThatPeopleExpect()
    {
        string[] expected =
            ["Deploy", "NextPatch", "PinAmi", "PinBaseImage", "Plan", "RefreshInstances", "RestoreDrill", "Smoke", "Test", "TestScenarios"];
        var reached = Jobs.SelectMany(job => job.Targets).ToHashSet();
        Assert.Empty(reached.Except(BuildSchema.Targets));
        Assert.Empty(expected.Except(reached));
    }

    [Fact]
    public void FirstCommand_OfTheReadme_RunsOnMacOsAndWindows()
    {
        var job = Jobs.Single(job => job.At == "ci.yml: desks");
        Assert.Equal(["macos", "windows"], job.Body["strategy"]["matrix"]["system"].Items.Select(system => system.Text!.Split('-')[0]));
        Assert.Equal($"github.workflow == '{job.File.Root["name"].Text}'", job.Body["if"].Text);
        var first = Regex.Match(File.ReadAllText(Path.Combine(ProcessRun.Repository, "README.md")), @"\./build\.sh (.+)").Groups[1].Value;
        Assert.Equal(2, Files[Assert.Single(job.Runs)].Split('\n').Count(line => line == $"build {first}"));
        Assert.Contains("build Test", Files[Assert.Single(job.Runs)].Split('\n'));
    }

    [Theory]
    [InlineData("README.md docs/guides/image.md", false)]
    [InlineData("README.md cluster/users.yml", true)]
    [InlineData("images/elasticsearch/README.md", true)]
    [InlineData("images/elasticsearch/config/docs/words.txt", true)]
    public void Push_OfOnlyDocumentation_StartsNoDeploymentButItsPullRequestIsChecked(string files, bool deploys)
    {
        Assert.Equal(deploys, Starts("deploy.yml", "push"));
        Assert.True(Starts("ci.yml", "pull_request"));
        Assert.True(Starts("plan.yml", "pull_request"));

        bool Starts(string workflow, string trigger) =>
            PathFilter.Starts(Workflows.Single(file => file.Name == workflow).Root["on"][trigger], files.Split(' '));
    }

    [Fact]
    public void Checks_OfEveryPullRequest_AlsoRunInAMergeQueue()
    {
        var required = Workflows.Where(file => file.Triggers.Contains("pull_request") && !file.Root["on"]["pull_request"]["paths"].Exists);
        Assert.NotEmpty(required);
        Assert.All(required, file => Assert.Contains("merge_group", file.Triggers));
    }

    [Theory]
    [InlineData("plan-change.yml: staging")]
    [InlineData("deploy-environment.yml: deploy")]
    public void Job_ThatComparesWithACluster_HasTheHistoryAndAllFiles(string name)
    {
        var job = Jobs.Single(each => each.At == name);
        Assert.Equal("0", job.Steps.First()["with"]["fetch-depth"].Text);
        Assert.Contains(".github/scripts/fetch-sources.sh", job.Runs.TakeWhile(run => !BuildCall().IsMatch(run)).Select(Command));
    }

    /// <summary>When a job is run again, GitHub keeps the former attempt's value of an output that is now empty.</summary>
    [Theory]
    [InlineData("deploy-environment.yml: deploy", "go-on")]
    [InlineData("deploy-environment.yml: deploy", "held-back")]
    [InlineData("check-clusters.yml: smoke", "busy")]
    [InlineData("check-clusters.yml: restore", "busy")]
    public void Output_ThatALaterJobActsOn_IsNeverEmpty(string job, string output) =>
        Assert.EndsWith("|| 'false' }}", Jobs.Single(each => each.At == job).Body["outputs"][output].Text);

    /// <summary>An AMI that nobody looks after falls behind without a word.</summary>
    [Fact]
    public void Amis_OfDeployedProfiles_AreLookedAfterAndGetPullRequests()
    {
        var deployed = Jobs.Select(job => job.Body["with"]["profile"].Text).OfType<string>().ToList();
        Assert.NotEmpty(deployed);
        Assert.Empty(deployed.Except(Included("refresh-pins.yml: ami", "profile")));
        Assert.Empty(deployed.Select(profile => $"ami-{profile}").Except(Included("refresh-pins.yml: pull-request", "artifact")));

        static IEnumerable<string?> Included(string job, string key) =>
            Jobs.Single(each => each.At == job).Body["strategy"]["matrix"]["include"].Items.Select(each => each[key].Text);
    }

    /// <summary>By a full commit or digest with its version. A changed digit still looks right, so each is the same everywhere.</summary>
    [Fact]
    public void Actions_OfOthers_ArePinned()
    {
        var used = Workflows.Concat(Actions).SelectMany(file => UsesLine().Matches(file.Raw)).Select(match => match.Groups["what"].Value)
            .Where(what => !what.StartsWith("./", StringComparison.Ordinal)).Distinct().ToList();
        Assert.NotEmpty(used);
        Assert.All(used, what => Assert.Matches(Pinned(), what));
        Assert.Equal(used.Count, used.Select(what => what.Split('@')[0]).Distinct().Count());
    }

    [Fact]
    public void Permissions_OfEachJob_AreWhatItNeeds()
    {
        Assert.All(
            Workflows, file => Assert.True(file.Root["permissions"].IsMapping && !file.Root["permissions"].Entries.Any(), file.Name));
        Assert.Equal(
            Permissions.Select(job => $"{job.Key}: {string.Join(", ", job.Value)}").Order(StringComparer.Ordinal),
            Jobs.Select(
                job => $"{job.At}: {string.Join(
                    ", ", job.Body["permissions"].Entries.Select(right => $"{right.Key}: {right.Value.Text}"))}")
                .Order(StringComparer.Ordinal));
        // A package runs code of its own while it is restored and compiled, and must not be able to push or to start a deployment.
        string[] mighty = ["contents: write", "actions: write"];
        Assert.All(Jobs.Where(job => Permissions[job.At].Intersect(mighty).Any()), job =>
        {
            Assert.Empty(job.Targets);
            Assert.All(job.Steps, step => Assert.DoesNotMatch(@"^(\./|actions/setup-)", step["uses"].Text ?? ""));
        });
        // With it a fork's code would have this repository's rights.
        Assert.All(Workflows, file => Assert.DoesNotContain("pull_request_target", file.Triggers));
        Assert.All(Uses("actions/checkout"), step => Assert.Equal("false", step["with"]["persist-credentials"].Text));
    }

    /// <summary>The same line as on a desk: what a workflow does can be run, and tested, without it.</summary>
    [Fact]
    public void Runs_OfEachStep_AreOneCommandWithoutExpressions()
    {
        var runs = Running.SelectMany(job => job.Runs).Select(Command)
            .Select(run => run.Replace("bash build.sh", "./build.sh", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(runs);
        // An expression would be pasted in before the shell sees it.
        Assert.All(runs, run => Assert.DoesNotContain("${{", run));
        Assert.All(runs, run => Assert.Matches(@"^(\./build\.sh |\.github/scripts/)[^\n;&|]*$", run));
        Assert.Empty(runs.Select(run => run.Split(' ')[0]).Except([.. Files.Keys, "./build.sh"]));
    }

    /// <summary>GitHub signals only a step's shell. A build that is that shell's child would go on until it is killed.</summary>
    [Fact]
    public void Cancel_OfEachStepThatStartsTheBuild_ReachesIt()
    {
        // These try Quorum out on an embedded AWS, which ends with the runner.
        string[] throwAway = [".github/scripts/first-run.sh", ".github/scripts/official-images.sh"];
        var steps = Running.SelectMany(job => job.Runs).Select(run => (Run: run, Script: Command(run).Split(' ')[0]))
            .Where(step => !throwAway.Contains(step.Script))
            .Select(step => (step.Run, Starts: StartsOfTheBuild(step.Run, Files.GetValueOrDefault(step.Script, ""))))
            .Where(step => step.Starts.Count > 0)
            .ToList();

        Assert.Contains(steps, step => step.Run.EndsWith("plan-change.sh", StringComparison.Ordinal));
        Assert.Contains(steps, step => step.Run.Contains(" Deploy ", StringComparison.Ordinal));
        Assert.All(steps, step => Assert.StartsWith("exec ", step.Run, StringComparison.Ordinal));
        Assert.All(steps.SelectMany(step => step.Starts), line => Assert.Matches(@"\b(exec|with_signals) ", line));
        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {steps.Count} steps that start the build");
    }

    /// <summary>Returns the lines of a step and its script that start the build. A script may get that command as its arguments.</summary>
    private static List<string> StartsOfTheBuild(string run, string script)
    {
        var isGiven = BuildCall().IsMatch(run);
        var lines = script.Split('\n').Where(line => !line.TrimStart().StartsWith('#'));
        var starts = lines.Where(line => BuildCall().IsMatch(line) || (isGiven && line.Contains("\"$@\"", StringComparison.Ordinal)));
        return isGiven ? [run, .. starts] : [.. starts];
    }

    private static string Command(string run) => QuorumsFolder().Replace(run.Replace("exec ", "", StringComparison.Ordinal), ".github/");

    /// <summary>GitHub cancels a called workflow that waits for a group which its caller holds.</summary>
    [Fact]
    public void Concurrency_OfACaller_IsNoGroupOfWhatItCalls()
    {
        var callers = Jobs.Where(job => job.Body["uses"].Exists).ToList();
        Assert.NotEmpty(callers);
        Assert.All(callers, job =>
            Assert.Empty(Groups(job.File).Intersect(Groups(Workflows.Single(file => $"./{file.Path}" == job.Body["uses"].Text)))));

        static IEnumerable<string> Groups(WorkflowFile file) => file.Jobs.Select(job => job.Body).Append(file.Root)
            .Select(each => each["concurrency"].Text ?? each["concurrency"]["group"].Text).OfType<string>();
    }

    [Fact]
    public void Rolls_AreNeverCutInHalf()
    {
        Assert.All(Jobs.Where(job => !job.Body["uses"].Exists), job => Assert.True(job.Body["timeout-minutes"].Exists, job.At));
        var rolling = Jobs.Where(job => job.Targets.Intersect(Rolling).Any()).ToList();
        Assert.NotEmpty(rolling);
        Assert.All(rolling, job =>
        {
            Assert.Equal("false", job.Body["concurrency"]["cancel-in-progress"].Text);

            // The build stops before the end that the first step tells it, and the credentials last at least as long.
            var minutes = int.Parse(job.Body["timeout-minutes"].Text!, null);
            Assert.EndsWith($"/job-ends.sh {minutes}", job.Runs.First());
            var seconds = job.Steps.Select(step => step["with"]["seconds"].Text).OfType<string>().Single();
            Assert.True(int.Parse(seconds, null) >= 60 * minutes, job.At);
        });
        // By default whatever joins a group cancels what waits in it, and that may be a deployment.
        var groups = Jobs.Select(job => job.Body["with"]["environment"].Text)
            .OfType<string>()
            .Select(environment => $"deploy-{environment}")
            .ToList();
        var beside = Jobs.Where(job => groups.Contains(job.Body["concurrency"]["group"].Text ?? "")).ToList();
        Assert.NotEmpty(beside);
        Assert.All(beside, job => Assert.Equal("max", job.Body["concurrency"]["queue"].Text));
    }

    /// <summary>GitHub delays and drops runs on the hour, and disables the whole file of a schedule that has been idle.</summary>
    [Fact]
    public void Schedules_AreOffTheHourInFilesOfTheirOwn()
    {
        var scheduled = Workflows.Where(file => file.Triggers.Contains("schedule")).ToList();
        Assert.NotEmpty(scheduled);
        Assert.All(scheduled, file =>
        {
            Assert.Empty(file.Triggers.Except(["schedule", "workflow_dispatch"]));
            Assert.All(file.Root["on"]["schedule"].Items, each => Assert.DoesNotMatch(@"^[0*] ", each["cron"].Text));
        });
    }

    [Fact]
    public void Roles_AreAssumedByOidcInAnEnvironment()
    {
        Assert.All(Uses("aws-actions/configure-aws-credentials"), step =>
        {
            var with = step["with"].Entries.Select(entry => entry.Key).ToList();
            Assert.Contains("role-to-assume", with);
            Assert.Contains("allowed-account-ids", with);
            Assert.DoesNotContain(with, key => key.Contains("access-key", StringComparison.Ordinal));
        });
        // The role's trust names it.
        Assert.All(
            Jobs.Where(job => job.Steps.Any() && Permissions[job.At] == Role), job => Assert.True(job.Body["environment"].Exists, job.At));
    }

    [Fact]
    public void Dependabot_LooksAfterEverythingAndWaitsSomeDays()
    {
        var updates = Yaml.Parse(Files[".github/dependabot.yml"])["updates"].Items.ToList();
        Assert.Empty(new[] { "github-actions", "nuget" }.Except(updates.Select(update => update["package-ecosystem"].Text)));
        Assert.All(updates, update => Assert.True(int.Parse(update["cooldown"]["default-days"].Text!, null) >= LeastCooldownDays));
    }

    /// <summary>
    /// Each Pulumi CLI brings one version of the .NET language host: whoever updates the packages takes the CLI that goes with them.
    /// </summary>
    [Fact]
    public void PulumiCli_OfTheWorkflows_IsTheOneOfThePackages()
    {
        var packages = File.ReadAllText(Path.Combine(ProcessRun.Repository, "Directory.Packages.props"));
        Assert.Equal("3.284.0", File.ReadAllText(Path.Combine(ProcessRun.Repository, "infra", ".pulumi.version")).Trim());
        Assert.Contains("Include=\"Pulumi.Automation\" Version=\"3.122.3\"", packages, StringComparison.Ordinal);
    }

    private static List<Yaml> Uses(string action)
    {
        var steps = Running.SelectMany(job => job.Steps)
            .Where(step => step["uses"].Text?.StartsWith($"{action}@", StringComparison.Ordinal) == true).ToList();
        Assert.NotEmpty(steps);
        return steps;
    }

    private static IEnumerable<WorkflowFile> Of(string folder) =>
        Files.Where(file => file.Key.Contains(folder, StringComparison.Ordinal)).Select(file => new WorkflowFile(file.Key, file.Value));

    private static Dictionary<string, string> ReadFiles() =>
        Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, ".github"), "*", SearchOption.AllDirectories)
            .ToDictionary(
                file => Path.GetRelativePath(ProcessRun.Repository, file).Replace('\\', '/'),
                file => File.ReadAllText(file).ReplaceLineEndings("\n"));

    [GeneratedRegex(@"(?m)^\s*(- )?uses:\s*(?<what>.+?)\s*$")]
    private static partial Regex UsesLine();

    [GeneratedRegex("""^(("\$GITHUB_WORKSPACE"/)?\.quorum/\.github|"\$GITHUB_ACTION_PATH"/\.\./\.\.)/""")]
    private static partial Regex QuorumsFolder();

    // A message names the build within a sentence. A call has it as its command.
    [GeneratedRegex(@"\bbash \S*build\.sh|(^\s*|[;&|{] *|\$\(|exec |with_signals )\./build\.sh")]
    private static partial Regex BuildCall();

    [GeneratedRegex(@"^([\w.-]+/[\w./-]+@[0-9a-f]{40}|docker://[\w./-]+@sha256:[0-9a-f]{64}) # v\d+(\.\d+)*$")]
    private static partial Regex Pinned();
}
