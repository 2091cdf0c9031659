using Quorum.Base.Cluster.Expiry;
using Quorum.Features.Status;
using static Quorum.Scenarios.Features.Certificates.ClusterCertificates;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>Tests that certificates are renewed in time, and that a cluster can recover from expired certificates.</summary>
public sealed class RenewalTests : LabScenario
{
    private const string RepositoryOption = "gitHubRepository=octo-org@1234/octo-repo@5678";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>
    /// A cluster with the workflows' roles. As in production, its smoke test is read-only, so the nightly role can run it.
    /// </summary>
    internal static Shape WithWorkflowRoles { get; } = Shape.WithBooks.With(("InfraOptions", RepositoryOption), ("WriteProbe", "false"));

    internal override Shape Shape => WithWorkflowRoles;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_InTheLastThird_RenewsAsPlannedUnderAClientThatKeepsItsCa()
    {
        using var application = await Lab.HttpAsync();
        var expiresAt = (await ExpiriesAsync(Lab)).Min();
        await Lab.AdvanceTimeAsync(240 * Day);
        Assert.Matches("RollService +Unchanged", await RunAsRoleAsync("deploy", "Deploy"));
        Assert.False(await WouldTheWeeklyRunDeployAsync());

        await Lab.AdvanceTimeAsync(5 * Day);
        Assert.True(await WouldTheWeeklyRunDeployAsync());
        Assert.Contains(
            $"oldest certificate expires on {ExpiringItem.FormatDate(expiresAt)}: ./build.sh Deploy",
            await RunAsRoleAsync("nightly", "Smoke"));
        var plan = await RunAsRoleAsync("nightly", "Plan");
        Assert.Contains($"renew the nodes' certificates, which expire on {ExpiringItem.FormatDate(expiresAt)}", plan);
        Assert.Matches("restart es-a1.*es-c1.* to renew the certificates", plan);
        Assert.Contains("the nodes' certificates are now valid until", await RunAsRoleAsync("deploy", "Deploy"));

        Assert.Matches("RollService +Unchanged", await RunAsRoleAsync("deploy", "Deploy"));
        Assert.False(await WouldTheWeeklyRunDeployAsync());
        Assert.Contains("nothing to roll back", (await Lab.RunAsync("Rollback")).Output);
        await Lab.AdvanceTimeAsync(200 * Day);
        Assert.Equal(Lab.BookCount, await CountAsync(application));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Roll_ForAnotherReason_TakesFreshCertificatesAlongAndSoDoesItsRollback()
    {
        await Lab.AdvanceTimeAsync(200 * Day);
        Lab.ConfigureRecovery("70mb");
        Assert.Contains("also get renewed certificates", (await Lab.MustAsync("Plan")).Output);
        await Lab.MustAsync("Deploy");
        await AssertFreshAsync();

        // Wait until the certificates of the previous revision have expired.
        await Lab.AdvanceTimeAsync(200 * Day);
        await Lab.MustAsync("Rollback");
        await AssertFreshAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Renewal_WhoseRollWasInterrupted_IsStillDue()
    {
        await Lab.AdvanceTimeAsync(300 * Day);
        Assert.False((await Lab.RunAsync("Deploy", interruptAt: "certificates: renewed")).Succeeded);

        Assert.Contains("due: the nodes' oldest certificate", (await Lab.RunAsync("Status")).Output);
        await Lab.MustAsync("Deploy");
        await AssertFreshAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Dates_LostWithTheState_AreReadFromTheCertificates()
    {
        await Lab.AdvanceTimeAsync(300 * Day);
        await Lab.MustAsync("Deploy");
        await Lab.AdvanceTimeAsync(100 * Day);
        await DeleteAsync(names => names.TlsState);

        await Lab.MustAsync("ProvisionInfra");

        // The version's support may have expired by now, which Status reports in a "due:" line.
        Assert.DoesNotMatch("(?m)^(?!due: ).*expired", (await Lab.MustAsync("Status")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task CaKey_Deleted_LeadsToARotationAndAfterTheExpiryToANewCa()
    {
        await DeleteAsync(names => names.CurrentCa);
        await Lab.AdvanceTimeAsync(300 * Day);
        Assert.Contains("create a new CA and new certificates with ./build.sh RotateSecrets", (await Lab.MustAsync("Deploy")).Output);

        await Lab.AdvanceTimeAsync(100 * Day);
        Assert.Contains("restart the applications", (await Lab.MustAsync("RenewCertificates")).Output);
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        await AssertFreshAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task RenewDue_FromAnotherCheckout_BringsTheTeamsNewCertificateAndARollbackKeepsIt()
    {
        var ca = new TeamCa(Lab.Clock.Now);
        await StoreHttpsAsync(Lab, ca, days: 30);
        Lab.Set("InfraOptions", $"{RepositoryOption};httpsCertificate={HttpsParameter}");
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        Lab.Set("InfraOptions", RepositoryOption);
        Lab.BreakConfiguration();
        Assert.Matches("RenewDue +Unchanged", await RunAsRoleAsync("deploy", "RenewDue"));

        await StoreHttpsAsync(Lab, ca, days: 90);
        Assert.Matches("RenewDue +Changed", await RunAsRoleAsync("deploy", "RenewDue"));
        await Lab.AdvanceTimeAsync(40 * Day);
        Assert.Matches("Rollback +Changed", await RunAsRoleAsync("deploy", "Rollback"));

        Assert.True((await ExpiriesAsync(Lab, "https.crt")).Min() > Lab.Clock.Now);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task HttpsCertificate_OfThirtyDays_WarnsInItsLastThirdAndHasANextStep()
    {
        var ca = new TeamCa(Lab.Clock.Now);
        await StoreHttpsAsync(Lab, ca, days: 30);
        Lab.Set("InfraOptions", $"{RepositoryOption};httpsCertificate={HttpsParameter}");
        Assert.DoesNotContain("your HTTPS certificate", (await Lab.MustAsync("Deploy")).Output);
        var firstExpiry = (await ExpiriesAsync(Lab, "https.crt")).Min();

        await Lab.AdvanceTimeAsync(21 * Day);
        Assert.Contains(
            $"your HTTPS certificate expires on {ExpiringItem.FormatDate(firstExpiry)}: store a new certificate",
            await RunAsRoleAsync("nightly", "Smoke"));
        await StoreHttpsAsync(Lab, ca, days: 30);
        await RunAsRoleAsync("deploy", "Deploy");

        await Lab.AdvanceTimeAsync(10 * Day);
        Assert.Contains("new certificates and new instances are not rolled back", (await Lab.RunAsync("Rollback")).Output);

        await Lab.AdvanceTimeAsync(30 * Day);
        var status = await Lab.RunAsAsync("nightly", "Status");
        Assert.Matches("problem: your HTTPS certificate expired on .*\n.*\n.*store a new certificate.*RenewCertificates", status.Output);

        using var application = await Lab.HttpAsync();
        await StoreHttpsAsync(Lab, ca, days: 30);
        Assert.Contains("→ ./build.sh RenewCertificates", (await Lab.RunAsync("Deploy")).Output);
        await RunAsRoleAsync("deploy", "RenewCertificates");
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.Equal(Lab.BookCount, await CountAsync(application));
        await RunAsRoleAsync("deploy", "Deploy");
    }

    [Fact]
    public async Task Runbook_ADayBeforeAndADayAfterTheExpiry_RestartsTheSlotsOnlyAfterIt()
    {
        var page = new Page("docs/runbooks/expired-certificate.md");
        var renew = page.Take("./build.sh RenewCertificates --profile prod");
        var status = page.Take("./build.sh Status --profile prod");
        var expiresAt = (await ExpiriesAsync(Lab)).Min();
        var tasks = await Lab.TasksAsync();
        await Lab.AdvanceTimeAsync(364 * Day);

        Assert.Contains("nothing has expired", (await Lab.MustAsync(renew)).Output);
        Assert.Equal(tasks, await Lab.TasksAsync());

        await Lab.AdvanceTimeAsync(2 * Day);
        Assert.Contains($"expired on {ExpiringItem.FormatDate(expiresAt)}", (await Lab.RunAsync(status)).Output);
        await Lab.MustAsync(renew);
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        await AssertFreshAsync();
        Assert.Empty(page.NotRun);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Commands_AfterTheExpiry_FailAtOnceAndNameTheNextStep()
    {
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        await Lab.AdvanceTimeAsync(366 * Day);
        var tasks = await Lab.TasksAsync();

        foreach (var command in (string[])["Plan", "Smoke", "Rollback", "RotateSecrets", "RefreshInstances"])
        {
            var run = await Lab.RunAsync(command);
            Assert.False(run.Succeeded, run.Output);
            Assert.True(PrintedAdvice.First(run.Output)?.Commands is ["RenewCertificates", ..], run.Output);
        }

        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    /// <summary>
    /// Uses the team's valid certificate on port 9200, so the expired node certificates affect only traffic between nodes.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task NodeCertificates_ExpiredBehindTheTeamsOwn_KeepOutANodeThatRestarts()
    {
        await StoreHttpsAsync(Lab, new TeamCa(Lab.Clock.Now), days: 700);
        Lab.Set("InfraOptions", $"{RepositoryOption};httpsCertificate={HttpsParameter}");
        await Lab.MustAsync("Deploy");
        await Lab.AdvanceTimeAsync(366 * Day);
        Assert.True(Lab.IsGreenAndComplete(await Lab.StatusAsync()));

        await Lab.StopAsync("es-a1");
        await Lab.MustAsync("StartSlots");
        await Lab.AdvanceTimeAsync(Day);
        var status = await Lab.StatusAsync();
        Assert.Equal((false, "certificate-expired"), (Lab.Slot(status, "es-a1").InCluster, status.Problem?.Name));

        await Lab.MustAsync("RenewCertificates");
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    private async Task<string> RunAsRoleAsync(string role, string command)
    {
        var run = await Lab.RunAsAsync(role, command);
        Assert.True(run.Succeeded, run.Output);
        return run.Output;
    }

    private Task<bool> WouldTheWeeklyRunDeployAsync() =>
        Lab.OnClusterAsync(async cluster => (await new ExpiryReader(cluster).ReadAsync(Lab.Cancellation)).IsDeployDue);

    private async Task AssertFreshAsync() =>
        Assert.All(await ExpiriesAsync(Lab), expiresAt =>
            Assert.True(expiresAt > Lab.Clock.Now + (364 * Day), $"a certificate expires on {expiresAt}"));

    private Task<bool> DeleteAsync(Func<Quorum.Base.Cluster.Security.SecretNames, string> parameter) => Lab.OnClusterAsync(async cluster =>
    {
        await cluster.Secrets.Store.DeleteAsync(parameter(cluster.Secrets.Names), Lab.Cancellation);
        return true;
    });
}
