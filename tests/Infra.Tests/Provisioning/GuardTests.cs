using Pulumi.Automation;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Infra.Tests.Provisioning;

public sealed class GuardTests
{
    [Theory]
    [InlineData("aws:ebs/volume:Volume")]
    [InlineData("aws:autoscaling/group:Group")]
    [InlineData("aws:ec2/instance:Instance")]
    [InlineData("aws:ecs/cluster:Cluster")]
    [InlineData("aws:s3/bucket:Bucket")]
    [InlineData("aws:kms/key:Key")]
    [InlineData("aws:kms/alias:Alias")]
    [InlineData("aws:route53/zone:Zone")]
    [InlineData("aws:ec2/vpc:Vpc")]
    [InlineData("aws:iam/openIdConnectProvider:OpenIdConnectProvider")]
    public void Check_GuardedResourceDestroyed_StopsUnlessItIsNamed(string type)
    {
        var urn = $"urn:pulumi:prod::quorum::quorum:index:Cluster${type}::es-a1";
        foreach (var operation in Enum.GetValues<OperationType>())
        {
            var destroys = operation is OperationType.Delete or OperationType.Replace or OperationType.CreateReplacement
                or OperationType.DeleteReplaced or OperationType.DiscardReplaced or OperationType.ReadDiscard
                or OperationType.RemovePendingReplace or OperationType.Unknown;
            Assert.Equal(destroys ? 1 : 0, DriftGuard.Check([new(urn, type, operation)], []).Count);
            Assert.Empty(DriftGuard.Check([new(urn, type, operation)], ["es-a1"]));
            // Neither another name nor a part of it.
            Assert.Equal(destroys ? 1 : 0, DriftGuard.Check([new(urn, type, operation)], ["es-a", "es-a10", "es-a1-data", "*"]).Count);
        }
    }

    [Theory]
    [InlineData(OperationType.Update, true)]
    [InlineData(OperationType.Delete, true)]
    [InlineData(OperationType.Same, false)]
    [InlineData(OperationType.Read, false)]
    public void ChangesVolumes_AmongOtherSteps_DependsOnlyOnTheVolume(OperationType operation, bool expected)
    {
        PlannedStep route = new("urn::route", "aws:ec2/route:Route", OperationType.Update);
        PlannedStep volume = new("urn::es-a1-data", "aws:ebs/volume:Volume", operation);

        Assert.Equal(expected, DriftGuard.ChangesVolumes([route, volume]));
    }

    [Fact]
    public void RequireNothingByHand_PlanChangesARole_NamesItAndThePersonsCommand()
    {
        PlannedStep Step(string type, OperationType operation) => new($"urn:pulumi:prod::quorum::{type}::it", type, operation);
        DriftGuard.RequireNothingByHand(
            [
                Step("aws:iam/role:Role", OperationType.Same), Step("aws:iam/role:Role", OperationType.Read),
                Step("aws:iam/role:Role", OperationType.Refresh), Step("aws:ec2/route:Route", OperationType.Update),
            ], "prod");
        Assert.All(ProvisioningRights.ByHand, type =>
        {
            var error = Assert.Throws<StageException>(() => DriftGuard.RequireNothingByHand([Step(type, OperationType.Update)], "prod"));
            Assert.Contains($"Update {type} it", error.Message, StringComparison.Ordinal);
            Assert.Contains("./build.sh ProvisionInfra --profile prod", error.Remedy.ToString(), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Require_GuardedResourceDestroyed_SaysHowToAllowIt()
    {
        PlannedStep[] plan = [new("x::key", "aws:kms/key:Key", OperationType.Delete), new("x::r", "route", OperationType.Delete)];
        DriftGuard.Require(plan, ["key"]);
        var refusal = Assert.Throws<StageException>(() => DriftGuard.Require(plan, []));
        Assert.EndsWith(" --allow key", refusal.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Check_ReplacementInThreeSteps_IsOneFinding()
    {
        const string urn = "urn:pulumi:prod::quorum::aws:ebs/volume:Volume::es-a1-data";
        OperationType[] steps = [OperationType.CreateReplacement, OperationType.Replace, OperationType.DeleteReplaced];
        var finding = Assert.Single(DriftGuard.Check(steps.Select(step => new PlannedStep(urn, "aws:ebs/volume:Volume", step)), []));
        Assert.Equal("CreateReplacement aws:ebs/volume:Volume es-a1-data: the slot's data would be lost", finding.ToString());
    }

    [Fact]
    public void Check_SlotRemoved_NeedsTheNameOfItsVolumeOnly()
    {
        PlannedStep[] plan =
        [
            new("urn:x::es-a2-group", "aws:autoscaling/group:Group", OperationType.Delete),
            new("urn:x::es-a2-data", "aws:ebs/volume:Volume", OperationType.Delete),
            new("urn:x::es-b2-group", "aws:autoscaling/group:Group", OperationType.Delete),
        ];
        Assert.Equal(["es-a2-data", "es-b2-group"], DriftGuard.Check(plan, []).Select(finding => finding.Step.Name));
        Assert.Equal(["es-b2-group"], DriftGuard.Check(plan, ["es-a2-data"]).Select(finding => finding.Step.Name));
    }

    /// <summary>The role that deploys is guarded, the cluster's own come and go with their parts.</summary>
    [Theory]
    [InlineData("role-deploy", "aws:iam/role:Role", 1)]
    [InlineData("sg-slots", "aws:ec2/securityGroup:SecurityGroup", 1)]
    [InlineData("sg-bastion", "aws:ec2/securityGroup:SecurityGroup", 0)]
    [InlineData("role-bastion", "aws:iam/role:Role", 0)]
    [InlineData("alarm", "aws:cloudwatch/metricAlarm:MetricAlarm", 0)]
    [InlineData("bastion", "aws:ec2/instance:Instance", 0)]
    [InlineData("bastion-group", "aws:autoscaling/group:Group", 0)]
    public void Check_OneOfAType_IsGuardedByName(string name, string type, int findings)
    {
        PlannedStep[] plan = [new($"urn:x::{name}", type, OperationType.Delete)];
        Assert.Equal(findings, DriftGuard.Check(plan, []).Count);
        Assert.Empty(DriftGuard.Check(plan, [name]));
        Assert.Equal(findings, DriftGuard.Check(plan, ["another"]).Count);
    }

    [Fact]
    public void StackLock_InTheBackendsMessage_IsFound()
    {
        var held = StackLock.FindAll(
            """
            error: the stack is currently locked by 1 lock(s). Either wait for the other process(es) to end or delete the lock file.
              file:///s/.pulumi/locks/organization/quorum/prod/1f.json: created by me@here (pid 4711) at 2026-11-20T10:00:00Z
            """).Single();
        Assert.Equal(new StackLock("me", "here", 4711, new DateTimeOffset(2026, 11, 20, 10, 0, 0, TimeSpan.Zero)), held);
        Assert.Empty(StackLock.FindAll("[409] Conflict: Another update is currently in progress."));
    }

    [Theory]
    [InlineData("3.149.9", false)]
    [InlineData("4.0.0", false)]
    [InlineData("dev", false)]
    [InlineData("3.150.0", true)]
    [InlineData("v3.259.0-alpha.1+abc", true)]
    public void CommandCheck_VersionThatDoesNotDo_IsRefusedWithTheRemedy(string version, bool does)
    {
        var error = Record.Exception(() => PulumiCommandCheck.ThrowIfTooOld(version)) as StageException;
        Assert.Equal(does, error is null);
        if (error is not null) Assert.Contains("pulumi version", error.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void CommandCheck_NotOnThePath_SaysHowToInstallItAndNamesNoTarget()
    {
        var missing = Assert.Throws<StageException>(() => PulumiCommandCheck.ThrowIfMissing("/nowhere"));

        Assert.Contains("docs/install", missing.Remedy.ToString());
        Assert.DoesNotContain("ProvisionInfra", missing.Message);
    }

    [Fact]
    public async Task DestroyPlan_NothingNamed_KeepsVolumesBucketAndKeyWithAllTheyNeed()
    {
        var graph = await Configs.Full.GraphAsync();
        var plan = DestroyPlan.Of(graph, []);
        Assert.Equal(9, plan.KeptNames.Count(name => name.EndsWith("-data", StringComparison.Ordinal)));
        Assert.Superset(new HashSet<string> { "snapshot-bucket", "snapshot-bucket-closed", "key" }, plan.KeptNames.ToHashSet());
        Assert.DoesNotContain(plan.KeptNames, name => name is "vpc" or "policy-task");
        Assert.Contains(plan.Deleted, urn => urn.EndsWith("::vpc", StringComparison.Ordinal));
        // What stays must not stand on anything that goes.
        Assert.Subset(plan.Kept.ToHashSet(), plan.Kept.SelectMany(urn => graph.ByUrn(urn)!.Dependencies).ToHashSet());
        Assert.Contains(plan.Deleted, urn => urn.EndsWith("::dns-zone", StringComparison.Ordinal) && graph.ByUrn(urn)!.Protect);
    }

    /// <summary>Half of three voters can never elect a master: the next deployment would wait for one for ever.</summary>
    [Theory]
    [InlineData("es-a1-data", false, null)]
    [InlineData("es-a1-data es-b1-data es-c1-data", true, null)]
    [InlineData("es-a1-data es-b1-data", false, "With only es-c1-data left, the cluster could never elect a master again")]
    [InlineData("es-a1-data es-z9-data", false, "es-z9-data")]
    public async Task DestroyPlan_VolumesNamed_GoUnlessTheRestCouldNotElectAMaster(string named, bool endsTheCluster, string? problem)
    {
        var graph = await Configs.Small.GraphAsync();
        if (problem is not null)
        {
            var error = Assert.Throws<InputException>(() => DestroyPlan.Of(graph, named.Split(' ')));
            Assert.Contains(problem, error.Message, StringComparison.Ordinal);
            return;
        }

        var plan = DestroyPlan.Of(graph, named.Split(' '));
        Assert.Equal(endsTheCluster, plan.EndsTheCluster);
        Assert.Equal(3 - named.Split(' ').Length, plan.KeptNames.Count(name => name.EndsWith("-data", StringComparison.Ordinal)));
        Assert.Contains(plan.Deleted, urn => urn.EndsWith("::es-a1-data", StringComparison.Ordinal) && graph.ByUrn(urn)!.Protect);
    }
}
