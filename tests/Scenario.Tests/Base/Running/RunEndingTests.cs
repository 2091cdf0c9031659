using Amazon.Runtime;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.LocalCloud.Iam;
using Quorum.Scenarios.Base.Stack;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Base.Running;

/// <summary>A run says how it ended, also when its session or its disk gives out.</summary>
public sealed class RunEndingTests : LabScenario
{
    private const string LeftStopped = "This run left es-b1 stopped";

    [Fact]
    public async Task Session_ThatExpiresAfterAStop_EndsWithTheStoppedSlot()
    {
        var (keys, expire) = await LogInAsync();
        Runner? runner = null;
        runner = new() { BeforeEachWrite = () => ExpireAfterTheStop(runner!) };
        LabRun? run = null;

        await runner.RunAsync(async () => run = await Lab.RunAsync(["Restart", "--slot-to-restart", "es-b1"], new() { Role = keys }));

        Assert.Contains("ExpiredToken", run!.Output);
        Assert.Contains(LeftStopped, run.Output);
        Assert.Contains(LeftStopped, Lab.LastReport().Failure);

        void ExpireAfterTheStop(Runner current)
        {
            if (current.Writes.Exists(write => write.StopsANode)) expire();
        }
    }

    [Fact]
    public async Task Roll_ThatStartsItsSlotsAgainAndFails_NamesNoStoppedSlot()
    {
        Lab.BreakConfiguration();

        var run = await Lab.RunAsync("Deploy");

        Assert.Contains("rolled back", run.Output);
        Assert.DoesNotContain("This run left", run.Output);
    }

    [Fact]
    public async Task Session_ThatExpiresDuringALongStep_IsWarnedOfOnce()
    {
        var (keys, expire) = await LogInAsync();
        var messages = new List<string>();
        using var context = new StageContext(Lab.Settings, Lab.Clock) { Say = messages.Add };
        context.Aws.RoleCredentials = keys;
        await using var hold = await context.Lock.HoldAsync(Lab.Cancellation);

        expire();
        await Lab.Clock.Delay(TimeSpan.FromMinutes(1), Lab.Cancellation);

        Assert.Matches("expired.*safe to stop", Assert.Single(messages));
    }

    [Fact]
    public async Task Reports_ThatCannotBeWritten_AreWarningsExceptForThePlan()
    {
        Lab.ConfigureRecovery("71mb");
        if (Directory.Exists(Lab.Settings.ArtifactsFolder)) Directory.Delete(Lab.Settings.ArtifactsFolder, recursive: true);
        File.WriteAllText(Lab.Settings.ArtifactsFolder, "a file in place of the folder");

        var deploy = await Lab.MustAsync("Deploy");
        var status = await Lab.MustAsync("Status");
        var plan = await Lab.RunAsync("Plan");

        Assert.Contains("Warning: artifacts/roll.json could not be written", deploy.Output);
        Assert.DoesNotContain("Details:", deploy.Output);
        Assert.DoesNotContain("not finished", status.Output);
        Assert.False(plan.Succeeded);
    }

    /// <returns>The keys of a session of the deploy role, and an action that makes the session expire.</returns>
    private async Task<(AWSCredentials Keys, Action Expire)> LogInAsync()
    {
        Lab.Set("InfraOptions", StackChange.GitHubOption);
        await Lab.MustAsync("ProvisionInfra");
        var role = Lab.Settings.Infra.RoleName("deploy");
        var arn = $"arn:aws:sts::{Lab.Settings.AccountId}:assumed-role/{role}/ada";
        var session = new Session("ASIAOFADA", role, arn, "AROAWORKFLOW:ada", Lab.Clock.Now.AddHours(1), "its key", "its-token");
        var expired = session with { Expires = Lab.Clock.Now };
        Store(session);
        return (new SessionAWSCredentials(session.AccessKeyId, session.Secret, session.Token), () => Store(expired));

        void Store(Session stored) => Lab.World.Do(() => Lab.World.Get<Sessions>().Add(stored));
    }
}
