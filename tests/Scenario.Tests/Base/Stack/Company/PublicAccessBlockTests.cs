using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>Many companies deny every change of a bucket's public access block, so that nobody can lift it.</summary>
public sealed class PublicAccessBlockTests : CompanyScenario
{
    private const string Option = "managePublicAccessBlock", Block = "snapshot-bucket-closed", PutBlock = "s3:PutBucketPublicAccessBlock";

    private DirectResources S3 => Lab.World.Get<DirectResources>();

    private string Bucket => Lab.Settings.Infra.SnapshotBucket;

    private bool IsBlocked => S3.PublicAccessBlockOf(Bucket) is { Length: 4 };

    private bool IsInTheStack => File.ReadAllText(Path.Combine(Lab.Copy.LocalFolder, "applied-graph.json")).Contains(Block);

    [Fact]
    [FromNothing]
    public async Task Deploy_WhereTheBlockMayNotBeSet_NamesTheOptionWithWhichItWorks()
    {
        await Lab.MustAsync("LocalUp");
        Lab.World.Get<Provider>().Denied.Actions.Add(PutBlock);

        var denied = await Lab.RunAsync("Deploy");
        Assert.True(!denied.Succeeded && denied.Output.Contains($"\"{Option}\": false"), denied.Output);

        Set(Option, "false");
        await Lab.MustAsync("Deploy");
        Assert.True(IsBlocked);
        Assert.DoesNotContain("does not block public access", (await Lab.MustAsync("Plan")).Output);
        await Lab.MustAsync(StackChange.Destroy);
    }

    [Fact]
    [FromNothing]
    public async Task Destroy_AfterTheDeniedFirstDeployment_NeedsNoOption()
    {
        await Lab.MustAsync("LocalUp");
        Lab.World.Get<Provider>().Denied.Actions.Add(PutBlock);
        Assert.False((await Lab.RunAsync("ProvisionInfra")).Succeeded);

        await Lab.MustAsync(StackChange.Destroy);

        Assert.True(IsBlocked);
    }

    /// <summary>Nothing is denied here, so a deletion of the resource would really lift the block.</summary>
    [Fact]
    public async Task Option_OnAnExistingStack_ForgetsTheResourceAndKeepsTheBlock()
    {
        await Lab.MustAsync("Plan");
        File.Copy(Lab.PathOf("artifacts/plan.json"), Lab.PathOf(".nuke/temp/earlier.json"));
        Set(Option, "false");

        foreach (var preview in (string[])["Plan", "ProvisionInfra --dry-run", "Plan --since .nuke/temp/earlier.json"])
        {
            var output = (await Lab.MustAsync(preview)).Output;

            Assert.DoesNotMatch($"(?m)(delete|^ *-).*{Block}|{Block}.*delete|would delete", output);
            if (!preview.Contains("--since")) Assert.Matches($"{Block}.*would be forgotten", output);
        }

        Assert.True(IsInTheStack);
        await Lab.MustAsync("ProvisionInfra");
        Assert.Equal((true, false), (IsBlocked, IsInTheStack));

        Set(Option, "true");
        await Lab.MustAsync("ProvisionInfra");
        Assert.Equal((true, true), (IsBlocked, IsInTheStack));
    }

    [Theory]
    [InlineData("true", "BlockPublicAcls")]
    [InlineData("true", "IgnorePublicAcls")]
    [InlineData("true", "BlockPublicPolicy")]
    [InlineData("true", "RestrictPublicBuckets")]
    [InlineData("false", null)]
    public async Task Verify_AfterSomebodyLiftedTheBlock_Fails(string isManaged, string? liftedSetting)
    {
        Set(Option, isManaged);
        if (isManaged == "false") await Lab.MustAsync("ProvisionInfra");
        Assert.Contains($"{Bucket} blocks public access", await RunInWorkflowAsync("Verify --dry-run"));
        string[]? enabled = liftedSetting is null ? null : [.. DirectResources.BlockSettings.Except([liftedSetting])];
        Lab.World.Do(() => S3.SetPublicAccessBlock(Bucket, enabled));

        var run = await Lab.RunAsync("Verify --dry-run");

        Assert.True(!run.Succeeded && run.Output.Contains($"{Bucket} does not block all public access"), run.Output);
    }
}
