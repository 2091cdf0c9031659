using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.History;

/// <summary>
/// Property: when a person deploys an older commit, nothing is removed without confirmation. The deployment is refused only if it would
/// remove something, and succeeds after the printed advice is followed. The output says that the commit is older.
/// </summary>
public sealed class OlderCommitPropertyTests
{
    private const string Property = "older commits", Confirm = $"--confirm {Lab.ClusterName}";

    /// <summary>
    /// Additional histories that add an API key, or raise a retention in <c>cluster/</c> that the common edits do not cover.
    /// </summary>
    private static readonly History[] ExtraHistories =
    [
        ValueChange("slm/shop", "7d", "365d", """
            {"schedule":"0 1 12 * * ?","name":"<noon-{now/d}>","repository":"quorum","retention":{"expire_after":"#"}}
            """),
        ValueChange("index-templates/shop", "7d", "365d", """
            {"index_patterns":["shop-*"],"data_stream":{},"template":{"lifecycle":{"data_retention":"#"}}}
            """),
        ValueChange("component-templates/shop", "7d", "365d", """{"template":{"lifecycle":{"data_retention":"#"}}}"""),
        ValueChange("users", "false", "true", """{"ada":{"read":["shop-*"],"api_key":#}}"""),
    ];

    internal enum Origin
    {
        Workstation,
        ShallowWorkstation,
        Job,
        ShallowJob,
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Deploy_InASampleOfHistories_RemovesNothingWithoutConsent() =>
        CheckoutProperties.RunAsync<Origin>(Property, CheckoutProperties.Histories, 1, CheckAsync);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Deploy_OfASampleOfLowerRetentions_RequiresConsent() =>
        CheckoutProperties.RunAsync<Origin>(Property, ExtraHistories, 1, CheckAsync);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "100")]
    public Task Deploy_InEachHistory_RemovesNothingWithoutConsent() =>
        CheckoutProperties.RunAsync<Origin>(Property, [.. CheckoutProperties.Histories, .. ExtraHistories], int.MaxValue, CheckAsync);

    /// <summary>The planted bug: the guard finds no record of the deployed commit.</summary>
    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("SlotsPerZone", "es-a2")]
    [InlineData("logRetentionDays", "retentionInDays")]
    [InlineData("cluster/ilm=changed", "min_age")]
    [InlineData("cluster/users", "user ada")]
    [InlineData("snapshotInterval", "snapshots a day")]
    public async Task Property_WithoutTheGuard_NamesWhatWasRemoved(string history, string lost)
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);

        var violation = await Assert.ThrowsAsync<GuaranteeViolatedException>(
            () => CheckAsync(lab, History.FindByName(history), Origin.Job, DropTheRecord));

        Assert.Contains(lost, violation.Message, StringComparison.Ordinal);

        void DropTheRecord() => CheckoutProperties.DeleteDeploymentRecords(lab);
    }

    /// <summary>
    /// The oldest of three commits removes nothing, so it is deployed. Afterwards, the middle commit must still count as outdated.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Deploy_OfAnOlderCommitAfterAStillOlderOne_RequiresConsent()
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);
        var oldest = CheckoutProperties.Commit(lab, null);
        var commitWithoutPipeline = await CommitLaterAsync(
            lab, new("without the pipeline", _ => File.Delete(lab.PathOf("cluster/ingest/tidy.json"))));
        await CommitLaterAsync(lab, null);
        Assert.True((await lab.RunInJobAsync("Deploy")).Succeeded);

        lab.SwitchTo(oldest);
        Assert.True((await lab.RunInJobAsync("Deploy")).Succeeded);
        lab.SwitchTo(commitWithoutPipeline);
        var refused = await lab.RunInJobAsync("Deploy");

        Assert.False(refused.Succeeded);
        Assert.Contains("remove ingest pipeline tidy", refused.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfARemovalFromAShallowClone_AdvisesToGetTheHistory()
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);
        await CommitLaterAsync(lab, new("without the pipeline", _ => File.Delete(lab.PathOf("cluster/ingest/tidy.json"))));
        lab.Git("tag", "--delete", "start");
        lab.MakeShallow();

        var workstationRun = await lab.RunAsync("Deploy");
        var jobRun = await lab.RunInJobAsync("Deploy");

        Assert.False(workstationRun.Succeeded);
        Assert.Contains("git fetch --unshallow", workstationRun.Output, StringComparison.Ordinal);
        Assert.True(jobRun.Succeeded, jobRun.Output);
    }

    private static Task<bool> CheckAsync(Lab lab, History history, Origin origin) => CheckAsync(lab, history, origin, plantBug: null);

    private static async Task<bool> CheckAsync(Lab lab, History history, Origin origin, Action? plantBug)
    {
        var older = CheckoutProperties.Commit(lab, history.First);
        await CommitLaterAsync(lab, history.Second);
        if (!(await lab.RunInJobAsync("Deploy")).Succeeded) return false;

        var before = await ClusterInventory.ReadAsync(lab);
        plantBug?.Invoke();
        lab.SwitchTo(older);
        if (origin is Origin.ShallowWorkstation or Origin.ShallowJob) lab.MakeShallow();

        var run = await RunAsync("Deploy");
        var lost = before.LostIn(await ClusterInventory.ReadAsync(lab));
        Require(lost is [], $"it took away {string.Join(", ", lost)}");

        var advised = PrintedAdvice.AllCommands(run.Output).Select(words => string.Join(' ', words));
        if (!run.Succeeded && advised.FirstOrDefault(command => command.EndsWith(Confirm, StringComparison.Ordinal)) is { } confirmed)
        {
            Require(run.Output.Contains("is older than", StringComparison.Ordinal), "the refusal does not say that it is older");
            run = await RunAsync(confirmed);
            Require(!run.Succeeded || before.LostIn(await ClusterInventory.ReadAsync(lab)) is not [], "it was stopped for nothing");
        }

        if (run.Succeeded) Require(run.Output.Contains("goes back from", StringComparison.Ordinal), "it does not say that it goes back");
        else await RequireRefusedAsANewCommitAsync(lab);
        return true;

        Task<LabRun> RunAsync(string command) =>
            origin is Origin.Job or Origin.ShallowJob ? lab.RunInJobAsync(command, $$"""{"commit":"{{older}}"}""") : lab.RunAsync(command);
    }

    /// <summary>
    /// Asserts that the same files are also refused in a new commit. Some changes, such as a downgrade or a smaller volume, are refused
    /// regardless of the commit's age.
    /// </summary>
    private static async Task RequireRefusedAsANewCommitAsync(Lab lab)
    {
        lab.Commit("The same files again");
        Require(!(await lab.RunInJobAsync("Deploy")).Succeeded, "there is no way back to it");
    }

    /// <summary>Commits after a delay, because a shallow clone can order two commits only by their timestamps.</summary>
    private static async Task<string> CommitLaterAsync(Lab lab, Edit? edit)
    {
        await lab.Clock.Delay(TimeSpan.FromSeconds(2), lab.Cancellation);
        return CheckoutProperties.Commit(lab, edit);
    }

    private static History ValueChange(string file, string before, string after, string json)
    {
        return new($"raise {file}", FileEdit(before), FileEdit(after));

        Edit FileEdit(string value) =>
            new(file, lab => lab.Copy.Write($"cluster/{file}.json", json.Replace("#", value, StringComparison.Ordinal)));
    }
}
