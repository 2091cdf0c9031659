using System.Net;
using System.Text.RegularExpressions;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Scenarios.Base.Stack;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Pipeline.Plan.Guards;

public sealed class AllGuardsTests
{
    public static TheoryData<string> LocalGuards => [.. GuardCase.All.Where(each => !each.NeedsAwsAccount).Select(each => each.Guard)];

    public static TheoryData<string> AccountGuards => [.. GuardCase.All.Where(each => each.NeedsAwsAccount).Select(each => each.Guard)];

    [Fact]
    public void Guards_AllHaveACase() =>
        Assert.Equal(AllGuards.InOrder.Select(guard => guard.Name), GuardCase.All.Select(each => each.Guard));

    [Theory]
    [MemberData(nameof(LocalGuards))]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Guard_WhenItsDangerIsPresent_RefusesPlanAndDeploy(string guard)
    {
        var guardCase = GuardCase.All.Single(each => each.Guard == guard);
        await using var lab = await Lab.OpenAsync(guardCase.Shape);

        await AssertRefusedAsync(lab, guardCase);
    }

    [Theory]
    [MemberData(nameof(AccountGuards))]
    [NeedsProcess("Pulumi's CLI")]
    public async Task Guard_OfAnAccount_RefusesPlanAndDeploy(string guard)
    {
        var guardCase = GuardCase.All.Single(each => each.Guard == guard);
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        await lab.MustAsync("LocalUp");
        var embeddedAws = lab.Settings.LocalEndpoint;
        using var aws = new FakeAwsAccount(lab);
        aws.Pulumi.State = guardCase.PulumiState ?? aws.Pulumi.State;

        // Plan would ask the real AWS for prices. As a proxy, the embedded AWS ends that request on this machine.
        var proxy = HttpClient.DefaultProxy;
        HttpClient.DefaultProxy = new WebProxy(embeddedAws, BypassOnLocal: true);
        try
        {
            await AssertRefusedAsync(lab, guardCase);
        }
        finally
        {
            HttpClient.DefaultProxy = proxy;
        }
    }

    private static async Task AssertRefusedAsync(Lab lab, GuardCase guardCase)
    {
        await guardCase.SetUp(lab);
        lab.SetNodeSetting("thread_pool.write.queue_size: 1234");

        foreach (var command in (string[])["Plan", "Deploy"])
        {
            var runner = new Runner();
            LabRun? run = null;
            await runner.RunAsync(async () => run = await lab.RunAsync(command));

            var passes = command == "Plan" && guardCase.PlanOnlyWarns;
            var verdict = passes ? "warning" : "(failed|stopped before it changed the cluster)";
            var hasReason = Regex.IsMatch(run!.Output, $"(?s){verdict}: .*{guardCase.ReasonPattern}");
            Assert.True(hasReason && run.Succeeded == passes, lab.Transcript);
            Assert.DoesNotContain(runner.Writes, write => write.StopsANode);
        }
    }
}
