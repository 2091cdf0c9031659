using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Rollout;
using Quorum.Rollout.Rules;
using Quorum.Scenarios.Base.Stack;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Outages;

namespace Quorum.Scenarios.Pipeline;

/// <summary>
/// <c>Plan</c> fails exactly when <c>Deploy</c> is refused before it stops a node, and for the same reason. If <c>Deploy</c> would wait or
/// try a repair, <c>Plan</c> only warns, because it cannot know how long the obstacle will last.
/// </summary>
public sealed class PlanAgreementTests
{
    private const string WaitWarning = "warning: the roll would wait";

    /// <summary>Each of these failure scenarios is refused by a different guard.</summary>
    private static readonly string[] SampledScenarios = ["quorum-lost", "security-away", "flood-stage"];

    public static IEnumerable<TheoryDataRow<string>> Scenarios =>
        from scenario in FailureScenario.All
        where scenario is { WhyNeedsProcess: null, IsSlow: false }
        select new TheoryDataRow<string>(scenario.Name)
            .WithTrait(Tier.Name, SampledScenarios.Contains(scenario.Name) ? Tier.EveryCommit : Tier.Ci);

    public static TheoryData<string> Outages => [.. Outage.All.Select(outage => outage.Name)];

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task Plan_InAFailureScenario_AgreesWithDeploy(string name)
    {
        var scenario = FailureScenario.All.Single(each => each.Name == name);
        await using var lab = await Lab.OpenAsync(scenario.Shape);
        await scenario.SetUp(lab);

        // The embedded AWS reports a damaged state once, to whichever command starts it.
        await lab.RunAsync("LocalUp");

        await AssertAgreementAsync(lab, name);
    }

    [Theory]
    [MemberData(nameof(Outages))]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Plan_InAnOutage_AgreesWithDeploy(string name)
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        new AffectedSlot(lab, "es-c1").Apply(Outage.FindByName(name).Begin);
        await lab.Clock.Delay(TimeSpan.FromMinutes(5), lab.Cancellation);

        await AssertAgreementAsync(lab, $"outage-{name}");
    }

    [Fact]
    public async Task Plan_WithTheReadOnlyRole_NamesTheGuardsThatItCannotCheck()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed.With(("InfraOptions", StackChange.GitHubOption)));

        var plan = await lab.RunAsAsync("nightly", "Plan");

        Assert.True(plan.Succeeded, plan.Output);
        Assert.Contains(
            "Not checked: image-scan, lost-secrets, task-conditions (the plan's read-only IAM role lacks the required permissions",
            plan.Output);
        Assert.DoesNotContain("Not checked", (await lab.MustAsync("Plan")).Output);
    }

    [Fact]
    public async Task Plan_BesideAHeldLock_OnlyWarns()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        await lab.FillAsync("notes", 1, replicas: 0);
        lab.ConfigureRecovery("61mb");
        using var other = new StageContext(lab.Settings, lab.Clock);
        var hold = await other.Lock.HoldAsync(lab.Cancellation);

        var plan = await lab.MustAsync("Plan");
        await hold.DisposeAsync();

        Assert.Matches("warning: .* holds the cluster's lock", plan.Output);
        Assert.Contains(
            "Plan failed: The roll would halt before it stops a node (rule zero-replicas)", (await lab.RunAsync("Plan")).Output);
    }

    [Fact]
    public async Task Plan_OfANewKibana_ReportsThatItsGuardIsNotChecked()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        lab.Copy.Configure(("Kibana", "true"));

        Assert.Contains("Not checked: kibana (ProvisionInfra must create", (await lab.MustAsync("Plan")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfANewInstanceTypeAndANewImage_NamesBothReasons()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        lab.ConfigureRecovery("61mb");

        var plan = await lab.MustAsync("Plan --slot-instance-type r6i.xlarge");

        Assert.Contains("es-c1: for the new instance type, and for the new image", plan.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_WithWrongScanExceptions_FailsLikeDeploy()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        lab.Copy.Write("images/elasticsearch/scan-exceptions.json", """[{"name": "CVE-1", "until": "2030-01-01", "reason": ""}]""");

        await AssertAgreementAsync(lab, "scan-exceptions");

        Assert.Contains("CVE-1 gives no reason", (await lab.RunAsync("Plan")).Output);
    }

    private static async Task AssertAgreementAsync(Lab lab, string name)
    {
        using var recording = new Recording(lab, name);
        await recording.RunAsync("Status");
        lab.SetNodeSetting("thread_pool.write.queue_size: 1234");

        var plan = await recording.RunAsync("Plan");
        var dryRun = await lab.RunAsync("Deploy --dry-run");
        var deploy = await recording.RunAsync("Deploy");

        var all = $"{plan.Output}\n{dryRun.Output}\n{deploy.Output}";
        Assert.True(plan.Succeeded == dryRun.Succeeded, $"The plan and the dry run disagree.\n{all}");
        if (deploy.Succeeded) Assert.True(plan.Succeeded, $"The plan fails, but Deploy succeeds.\n{all}");
        else if (!plan.Succeeded) Assert.True(PrintedRefusal.HaveSameReason(plan.Output, deploy.Output), $"The reasons differ.\n{all}");
        else Assert.True(
            HasStoppedANode(deploy) || (HasWaited(lab, deploy) && plan.Output.Contains(WaitWarning)),
            $"Only Deploy fails.\n{all}");
    }

    private static bool HasStoppedANode(RecordedRun deploy) => deploy.Writes.Any(write => write.StopsANode);

    /// <summary>
    /// Returns whether the roll waited before it failed. Either a rule with a waiting period halted it, or shards were still moving when
    /// the test's time limit was reached.
    /// </summary>
    private static bool HasWaited(Lab lab, RecordedRun deploy) =>
        lab.Cancellation.IsCancellationRequested
        || AllRules.InOrder.Where(rule => rule.Patience(new Policy()) > TimeSpan.Zero)
            .Any(rule => PrintedRefusal.ReasonIn(deploy.Output) == $" {rule.Name}:");
}
