using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Scenarios.Features.Kibana;

namespace Quorum.Scenarios.Features.History;

/// <summary>Tests which changes are allowed from a checkout that lacks the deployed commit, and which messages are printed.</summary>
public sealed class RemovalGuardTests : LabScenario
{
    private const string Users = "cluster/users.json";

    [Fact]
    [FromNothing]
    public async Task Stack_FromAnOlderCommit_IsRefusedForEachThingThatItWouldLose()
    {
        Lab.Copy.Configure(("Kibana", "true"), ("SlotsPerZone", "2"), Option("loadBalancer=true"));
        var older = Lab.Commit("Begin");
        Lab.Commit("Go on");
        await Lab.MustAsync("ProvisionInfra");
        Lab.SwitchTo(older);
        var parameters = File.ReadAllText(Lab.PathOf(Lab.ParameterFile));

        Assert.Empty(await RemovalsAfterAsync(Option("loadBalancer=true;logRetentionDays=60;snapshotVersionDays=31")));
        Assert.Equal(["remove 3 slots: es-a2, es-b2, es-c2"], await RemovalsAfterAsync(("SlotsPerZone", "1")));
        Assert.Equal(["remove Kibana"], await RemovalsAfterAsync(("Kibana", "false"), ("InfraOptions", "loadBalancer=true")));
        Assert.Equal(["remove Kibana's address"], await RemovalsAfterAsync(("InfraOptions", "loadBalancer=true")));
        Assert.Equal(["remove the load balancer"], await RemovalsAfterAsync(Option("loadBalancer=false")));
        Assert.Equal(
            ["shorten the retention of the logs: 30 → 7 days", "shorten the retention of deleted snapshot files: 30 → 29 days"],
            await RemovalsAfterAsync(Option("loadBalancer=true;logRetentionDays=7;snapshotVersionDays=29")));

        // A cluster that has never formed has no definitions to lose.
        Assert.Empty(await DefinitionsLostAsync());

        // Only the cluster's own name counts as a confirmation.
        Assert.NotEmpty(await RefusedRemovalsAsync(context => GuardTheStackAsync(context, "another")));
        Assert.Empty(await RefusedRemovalsAsync(context => GuardTheStackAsync(context, Lab.ClusterName)));

        static (string, string) Option(string option) => ("InfraOptions", $"{KibanaAddressTests.ManagedBalancerOptions};{option}");

        Task<string[]> RemovalsAfterAsync(params (string Name, string Value)[] edits)
        {
            Lab.Copy.Write(Lab.ParameterFile, parameters);
            Lab.Copy.Configure(edits);
            return StackRemovalsAsync();
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Definitions_FromAnOlderCommit_AreRefusedWhenSomethingIsRemovedOrNothingCanBeRead()
    {
        var older = Lab.Commit("Begin");
        Lab.Copy.Write(Users, """
            {"ada":{"read":["a"],"api_key":true},"bob":{"read":["a"]},"cyd":{"read":["a"],"api_key":true},
             "dee":{"read":["a"],"api_key":true}}
            """);
        var newer = Lab.Commit("Add users");
        await RecordDeploymentAsync();
        Lab.SwitchTo(older);
        Assert.Empty(await StackRemovalsAsync());
        Assert.Empty(await DefinitionsLostAsync());

        Lab.SwitchTo(newer);
        await Lab.MustAsync("RollService");
        Lab.SwitchTo(older);
        Lab.Copy.Write(Users, """{"ada":{"read":["b"],"api_key":true},"bob":{"read":["b"]},"cyd":{"read":["a"]}}""");
        Assert.Equal(
            ["change the permissions of user ada, user bob", "invalidate the API key of user cyd", "disable user dee"],
            await DefinitionsLostAsync());

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Lab.OnClusterAsync(
            (context, cluster) => new Removals(context).FindInDefinitionsAsync(cluster, new(canceled: true))));

        await Lab.StopAsync("es-a1", "es-b1", "es-c1");
        Assert.Equal(
            ["possibly remove users, templates or policies (Elasticsearch cannot be queried to check this)"], await DefinitionsLostAsync());
    }

    [Fact]
    [FromNothing]
    public async Task Checkout_BesideTheDeployedCommit_IsWarnedThatItRevertsCommitsOnlyIfItDoes()
    {
        // A preview also works while the embedded AWS is down.
        Assert.Null(await RevertWarningAsync(isPreview: true));

        await Lab.MustAsync("LocalUp");
        var older = Lab.Commit("Begin");
        var deployed = Lab.Commit("Go on");
        await RecordDeploymentAsync();

        Lab.SwitchTo(older);
        Assert.Contains("to the older commit", await RevertWarningAsync(isPreview: true), StringComparison.Ordinal);

        // Without a stack there is nothing to lose.
        Assert.Empty(await StackRemovalsAsync());

        // The main branch represents the team's decision, so neither its workflow nor the preview of a pull request gets the warning.
        Lab.Commit("Go another way");
        const string divergedWarning = "whose history does not include the deployed commit";
        Assert.Contains(divergedWarning, await RevertWarningAsync(isPreview: true), StringComparison.Ordinal);
        Assert.Contains(divergedWarning, await RevertWarningAsync(job: ("GITHUB_BASE_REF", "main")), StringComparison.Ordinal);
        Assert.Null(await RevertWarningAsync(isPreview: true, job: ("GITHUB_BASE_REF", "main")));
        Assert.Null(await RevertWarningAsync(job: ("GITHUB_REF", "refs/heads/main")));

        Lab.SwitchTo(deployed);
        Lab.Commit("Go further");
        Assert.Null(await RevertWarningAsync());
        Lab.MakeShallow();
        Assert.Null(await RevertWarningAsync());

        Directory.Delete(Lab.PathOf(".git"), recursive: true);
        Assert.Null(await RevertWarningAsync());
        await RecordDeploymentAsync();
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        Assert.Equal(deployed, (await context.Deployed.ReadAsync(Lab.Cancellation)).Stack?.Commit?.Id);
    }

    /// <summary>The cancelled token aborts the call to AWS, which the SDK would otherwise retry in real time.</summary>
    [Fact]
    [FromNothing]
    public async Task Deployment_WhileTheEmbeddedAwsIsDown_StillReadsTheDeployedCommit()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var cancelled = new CancellationToken(canceled: true);

        Assert.Null(await new RemovalGuard(context, null) { IsPreview = true }.DescribeRevertAsync(cancelled));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new RemovalGuard(context, null).DescribeRevertAsync(cancelled));
    }

    private async Task<string?> RevertWarningAsync(bool isPreview = false, (string Name, string Value)? job = null)
    {
        var variables = new Dictionary<string, string>();
        if (job is var (name, value)) variables = new() { ["GITHUB_ACTIONS"] = "true", ["GITHUB_WORKSPACE"] = Lab.Root, [name] = value };
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = variables.GetValueOrDefault };

        using var context = new StageContext(Lab.Settings, Lab.Clock);
        return await new RemovalGuard(context, null) { IsPreview = isPreview }.DescribeRevertAsync(Lab.Cancellation);
    }

    private async Task RecordDeploymentAsync()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await context.Journal.BeginStackAsync(context.Desired.Stack, context.Desired.Slots, Lab.Cancellation);
        await context.Journal.BeginDefinitionsAsync("its content", context.Desired.Definitions, Lab.Cancellation);
    }

    private Task<string[]> StackRemovalsAsync() => RefusedRemovalsAsync(context => GuardTheStackAsync(context, confirm: null));

    private Task GuardTheStackAsync(StageContext context, string? confirm) =>
        AllGuards.RequireAsync(
            new(context, new(), Lab.SilentProgress, Lab.Cancellation) { RemovalGuard = new(context, confirm) },
            GuardPoint.Provision);

    private Task<string[]> DefinitionsLostAsync() => RefusedRemovalsAsync(async context =>
    {
        var cluster = await context.FindClusterAsync(Lab.Cancellation);
        await new RemovalGuard(context, null).RequireForDefinitionsAsync(cluster, Lab.Cancellation);
    });

    /// <returns>The removals that the refusal lists, or an empty array if the check passes.</returns>
    private async Task<string[]> RefusedRemovalsAsync(Func<StageContext, Task> check)
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var refusal = await Record.ExceptionAsync(() => check(context));
        if (refusal is null) return [];

        Assert.Contains("A deployment from this checkout would:\n  ", refusal.Message, StringComparison.Ordinal);
        return refusal.Message.Split("\n  ")[1..];
    }
}
