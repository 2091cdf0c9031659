using System.Text.Json;
using System.Text.RegularExpressions;
using Amazon;
using Quorum.Foundation;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;

namespace Quorum.Scenarios.Features.Bootstrap;

/// <summary>What Bootstrap meets in a new account, and in a company's.</summary>
public sealed class FirstHourTests : BootstrapScenario
{
    private const string Ready = "the account and the profile are ready", PutBlock = "s3:PutBucketPublicAccessBlock";
    private const string Request = "aws service-quotas request-service-quota-increase --region eu-central-1 --service-code ec2 "
        + "--quota-code L-1216C47A --desired-value";

    private ServiceQuotas Quotas => World.Get<ServiceQuotas>();

    [Fact]
    public async Task Quota_OfANewAccount_IsNamedWithItsRequestUntilItIsRaised()
    {
        await OpenAccountAsync();
        SetRepository();
        Quotas.VirtualCpus = 5;

        foreach (var command in (string[])[$"{Command} --dry-run", Confirmed, Command])
        {
            var output = (await Lab.MustAsync(command)).Output;

            Assert.Contains("needs 8 vCPUs", output);
            Assert.Contains($"{Request} 8", output);
            Assert.DoesNotContain(Ready, output);
        }

        AssertSetUpOnce();
        Quotas.VirtualCpus = 7;
        Assert.Contains(Request, await UnchangedAsync(Command));
        Quotas.VirtualCpus = 8;
        Assert.Contains(Ready, await UnchangedAsync(Command));
    }

    [Fact]
    public async Task Quota_BesideAnotherCluster_MustHoldBoth()
    {
        await OpenAccountAsync("ProvisionInfra");

        // The lab's cluster runs 8 vCPUs, and prod needs 26.
        Quotas.VirtualCpus = 33;
        Assert.Contains($"{Request} 34", await UnchangedAsync("Bootstrap --profile prod --deploy-region eu-central-1 --dry-run"));
        Quotas.VirtualCpus = 34;
        Assert.DoesNotContain(Request, await UnchangedAsync("Bootstrap --profile prod --deploy-region eu-central-1 --dry-run"));
    }

    [Theory]
    [InlineData("servicequotas:GetServiceQuota")]
    [InlineData("NoSuchResourceException")]
    [InlineData("an outage")]
    public async Task Quota_ThatCannotBeRead_StopsNothing(string cause)
    {
        await OpenAccountAsync();
        Quotas.VirtualCpus = cause == "NoSuchResourceException" ? null : 5;
        DeniedActions.Add(cause);
        if (cause == "an outage") Lab.Conditions.UnavailableServices.Add("servicequotas");

        var run = await Lab.MustAsync(Confirmed);

        AssertSetUpOnce();
        Assert.Matches("not checked.*quota of vCPUs", run.Output);
    }

    [Fact]
    public async Task Block_ThatTheCompanyLetsNobodyChange_IsLeftAsItIs()
    {
        await OpenAccountAsync();
        DeniedActions.Add(PutBlock);

        await Lab.MustAsync(Confirmed);

        AssertSetUpOnce();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Block_ThatIsOff_IsSet(bool isDeleted)
    {
        await OpenAccountAsync();
        await Lab.MustAsync(Confirmed);
        var bucket = Account.Buckets[0].Name;
        Account.SetPublicAccessBlock(bucket, isDeleted ? null : DirectResources.BlockSettings[1..]);
        WriteStaging("");
        DeniedActions.Add(PutBlock);
        Assert.Matches($@"permissions \([^)]*{PutBlock}", await RefusedAsync(Confirmed));
        DeniedActions.Clear();

        await Lab.MustAsync(Confirmed);

        Assert.Equal(DirectResources.BlockSettings, Account.PublicAccessBlockOf(bucket));
    }

    [Fact]
    public async Task Bucket_InIreland_IsCreatedWithTheRegionsName()
    {
        await OpenAccountAsync();

        await AssertBucketIsCreatedInAsync("eu-west-1");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Bucket_InEveryRegionThatQuorumSupports_IsCreatedThere()
    {
        var regions = typeof(RegionEndpoint).GetFields().Where(field => field.IsStatic).Select(field => field.GetValue(null))
            .OfType<RegionEndpoint>()
            .Where(region => region.PartitionName == "aws" && Regex.IsMatch(region.SystemName, @"-\d$"))
            .Select(region => region.SystemName)
            .ToHashSet();
        Assert.Superset(new HashSet<string> { "us-east-1", "eu-west-1", "mx-central-1" }, regions);
        await OpenAccountAsync();

        foreach (var region in regions) await AssertBucketIsCreatedInAsync(region);

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {regions.Count} regions");
    }

    [Fact]
    public async Task Profile_ThatIsEditedWhileBootstrapWaits_KeepsTheEdit()
    {
        await OpenAccountAsync();
        WriteStaging("");

        var (run, questions) = await AnswerAfterAsync(() => WriteStaging(""" "InfraOptions": { "tags": { "Cost": "4711" } }"""));

        Assert.True(run.Succeeded, run.Output);
        AssertSetUpOnce();
        Assert.Contains("4711", Option("tags"));
        Assert.Equal((1, "4711"), (questions, Account.Buckets[0].Tags["Cost"]));
    }

    [Fact]
    public async Task Account_ThatAnotherRunSetsUpWhileBootstrapWaits_GetsNoSecondBucketAndIsAskedAboutAgain()
    {
        await OpenAccountAsync();
        await Lab.MustAsync("Bootstrap --profile prod --deploy-region eu-central-1 --confirm quorum-prod");
        var (bucket, key) = (Account.Buckets[0], Account.Keys[0]);
        var setUpProfile = File.ReadAllText(Lab.PathOf(Prod));
        File.Delete(Lab.PathOf(Prod));
        EmptyAccount();

        var (run, questions) = await AnswerAfterAsync(() =>
        {
            Account.Buckets.Add(bucket);
            Account.Keys.Add(key);
            Account.Aliases["alias/quorum-state"] = key.Id;
            Lab.Copy.Write(Prod, setUpProfile);
        });

        Assert.True(run.Succeeded, run.Output);
        AssertSetUpOnce();
        Assert.Equal(2, questions);
    }

    [Theory]
    [InlineData("""{ "Cloud": "aws", "ClusterName": "quorum-other" }""")]
    [InlineData("""{ "Cloud": "aws", "ClusterName": "quorum-staging", "DeployRegion": "eu-west-1" }""")]
    [InlineData("""{ "Cloud": "aws", "ClusterName": "quorum-staging", "DeployAccount": "111111111111" }""")]
    [InlineData("""{ "Cloud": "local", "ClusterName": "quorum-staging" }""")]
    [InlineData("""{ "Cloud": "aws", "ClusterName": """)]
    public async Task Profile_ThatNamesAnotherClusterOrIsBrokenAfterTheAnswer_IsLeftAlone(string edited)
    {
        await OpenAccountAsync();

        var (run, _) = await AnswerAfterAsync(() => Lab.Copy.Write(Staging, edited));

        Assert.False(run.Succeeded, run.Output);
        Assert.Equal(edited, File.ReadAllText(Lab.PathOf(Staging)));
        Assert.Empty(Account.Buckets);
    }

    [Theory]
    [InlineData(Staging, null)]
    [InlineData(Staging, "Suspended")]
    [InlineData(Prod, null)]
    public async Task Bucket_OfTheTeamWithoutVersions_IsNamedWithItsFix(string namedIn, string? versioning)
    {
        await OpenAccountAsync();
        SetRepository();
        Account.Buckets.Add(new("ours", "eu-central-1", []) { Versioning = versioning });
        Lab.Set("DeployAccount", "000000000000", namedIn);
        Lab.Set("InfraOptions", "stateBackend=s3://ours/search?region=eu-central-1", namedIn);

        var output = (await Lab.MustAsync(Confirmed)).Output;

        Assert.Contains("could not be recovered", output);
        Assert.Contains("aws s3api put-bucket-versioning --bucket ours --versioning-configuration Status=Enabled", output);
        Assert.DoesNotContain(Ready, output);
        Assert.Equal(versioning, Account.Buckets[0].Versioning);

        Account.Buckets[0].Versioning = "Enabled";
        Assert.Contains(Ready, await UnchangedAsync(Command));
        DeniedActions.Add("s3:GetBucketVersioning");
        Assert.Matches("not checked.*keeps versions", await UnchangedAsync(Command));
    }

    [Theory]
    [InlineData("Bootstrap --profile staging", "arn:aws:kms:eu-central-1:000000000000:key/1234?region=eu-central-1")]
    [InlineData("Deploy", "arn:aws:kms:eu-central-1:000000000000:alias/ours")]
    public async Task KeyUrl_WithTwoSlashesBeforeAnArn_IsRefusedWithItsCorrectForm(string command, string key)
    {
        var refusal = await Assert.ThrowsAsync<InputException>(
            () => Lab.RunAsync($"{command} --infra-options secretsProvider=awskms://{key}"));

        Assert.Contains($"expected awskms:///{key}", refusal.Message);
    }

    [Theory]
    [InlineData("s3:TagResource")]
    [InlineData("kms:TagResource")]
    public async Task Tags_ThatMayNotBeSet_NameThePermission(string permission)
    {
        await OpenAccountAsync();
        WriteStaging(""" "InfraOptions": { "tags": { "Cost": "4711" } }""");
        DeniedActions.Add(permission);

        var run = await Lab.RunAsync(Confirmed);

        Assert.Matches($@"permissions \([^)]*{permission}", run.Output);
    }

    /// <summary>Without a repository, Bootstrap has a warning of its own.</summary>
    private void SetRepository() => Lab.Set("InfraOptions", "gitHubRepository=octo-org@1234/octo-repo@5678");

    private void EmptyAccount()
    {
        Account.Buckets.Clear();
        Account.Keys.Clear();
        Account.Aliases.Clear();
    }

    private async Task AssertBucketIsCreatedInAsync(string region)
    {
        // The embedded AWS serves only the region of its first change.
        ((IStatePart)World).Read(JsonElement.Parse("""{ "region": null }"""));
        EmptyAccount();
        WriteStaging("");

        await Lab.MustAsync($"Bootstrap --profile staging --deploy-region {region} --confirm quorum-staging");

        Assert.Equal(region, Assert.Single(Account.Buckets).Region);
    }

    /// <summary>Confirms each of Bootstrap's questions. Something else happens while the first one waits for its answer.</summary>
    private async Task<(LabRun Run, int Questions)> AnswerAfterAsync(Action meanwhile)
    {
        var questions = 0;
        var run = await Lab.RunAsync(Command.Split(' '), new RunHooks { Columns = 80, Prompt = new(Answer, IsAtATerminal: true) });
        return (run, questions);

        string Answer(string question)
        {
            if (questions++ == 0) meanwhile();
            return "quorum-staging";
        }
    }
}
