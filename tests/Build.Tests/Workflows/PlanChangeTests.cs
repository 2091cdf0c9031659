namespace Build.Tests.Workflows;

/// <summary>
/// Tests which commits <c>plan-change.sh</c> plans and compares. Each commit has a fake build that records how it is called, and fails if
/// the commit's profile has a typo.
/// </summary>
public sealed class PlanChangeTests : IDisposable
{
    private const string PlaceholderAccount = "123456789012", OurAccount = "111111111111", OtherAccount = "222222222222";
    private const string PlanCommand = "Plan --profile prod", CompareCommand = $"{PlanCommand} --since base/artifacts/plan.json";
    private const string ProfileWithAccount = $$"""{ "DeployAccount": "{{OurAccount}}" }""",
        ProfileWithoutAccount = """{ "DeployAccount": "" }""";
    private const string ProfileWithTypo = $$"""{ "DeployAccount": "{{OurAccount}}", "typo": 1 }""";
    private const string ProfileWithBoundary = $$"""{ "InfraOptions": "permissionsBoundary=arn:aws:iam::{{OurAccount}}:policy/company" }""";

    private readonly TemporaryFolder _folder = ScriptTests.Folder();
    private string _queueBase = "";

    private string[] Calls => File.ReadAllLines(_folder.At("calls"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(ProfileWithoutAccount, ProfileWithoutAccount, PlaceholderAccount, PlaceholderAccount)]
    [InlineData(ProfileWithAccount, ProfileWithAccount, OurAccount, OurAccount)]
    [InlineData(ProfileWithAccount, ProfileWithoutAccount, OurAccount, OurAccount)]
    [InlineData(ProfileWithAccount, $$"""{ "DeployAccount": "{{OtherAccount}}" }""", OurAccount, OtherAccount)]
    [InlineData(ProfileWithoutAccount, ProfileWithBoundary, OurAccount, OurAccount)]
    [InlineData(ProfileWithBoundary, ProfileWithoutAccount, OurAccount, OurAccount)]
    [InlineData(
        ProfileWithoutAccount,
        $$"""{ "InfraOptions": { "permissionsBoundary": "arn:aws:iam::{{OurAccount}}:policy/team" } }""",
        OurAccount,
        OurAccount)]
    [InlineData(ProfileWithoutAccount, $"// \"DeployAccount\": \"{OurAccount}\"\n{{}}", PlaceholderAccount, PlaceholderAccount)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Change_OfAProfile_IsComparedWithItsBaseInTheProfilesAccount(
        string before, string after, string baseAccount, string account)
    {
        var run = await RunAsync(before, after);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal([$"0 {PlanCommand} in {baseAccount}", $"1 {CompareCommand} in {account} for the summary"], Calls);
        Assert.DoesNotContain("the plan of commit 0", run.All, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Change_ThatFixesATypo_IsComparedWithTheLastCommitWithoutIt()
    {
        var run = await RunAsync(ProfileWithAccount, ProfileWithTypo, ProfileWithTypo, ProfileWithAccount);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal(["2", "1", "0", "3"], Calls.Select(call => call[..1]));
        Assert.StartsWith($"3 {CompareCommand}", Calls[^1], StringComparison.Ordinal);
        Assert.Matches("prod cannot be planned at .*\n::group::The failed plan of .*\n\\| the plan of commit 2", run.Output);
    }

    [Fact]
    public async Task Change_OfSeveralCommitsInAQueueThatRebases_IsComparedWithTheQueuesBase()
    {
        _queueBase = "HEAD~2";

        var run = await RunAsync(ProfileWithAccount, ProfileWithAccount, ProfileWithAccount);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal(["0", "2"], Calls.Select(call => call[..1]));
    }

    [Fact]
    public async Task Change_ThatKeepsATypo_Fails() =>
        Assert.NotEqual(0, (await RunAsync(ProfileWithAccount, ProfileWithTypo, ProfileWithTypo)).ExitCode);

    [Theory]
    [InlineData(null)]
    [InlineData(ProfileWithoutAccount)]
    [InlineData(ProfileWithTypo)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Change_ThatFirstDescribesTheCluster_IsComparedWithNothing(string? before)
    {
        var run = await RunAsync(before, ProfileWithAccount);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal($"1 {PlanCommand} in {OurAccount} for the summary", Calls[^1]);
        Assert.Contains("::notice title=No base plan to compare with::", run.Output, StringComparison.Ordinal);
    }

    /// <param name="profiles">The profile of each commit, or null for a commit without a cluster. The last commit is the proposed
    /// change.</param>
    private async Task<ProcessResult> RunAsync(params string?[] profiles)
    {
        var work = _folder.At("work");
        await ScriptTests.GitAsync(_folder.Path, "init", "-q", "-b", "main", "work");
        foreach (var (commit, profile) in profiles.Index())
        {
            if (profile is not null) WriteCluster(commit, profile);
            await ScriptTests.GitAsync(work, "add", ".");
            await ScriptTests.GitAsync(
                work, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--allow-empty", "-m", "next");
        }

        return await ScriptTests.RunAsync(
            _folder,
            "plan-change.sh",
            work,
            new() { ["PROFILE"] = "prod", ["QUEUE_BASE"] = _queueBase, ["GITHUB_STEP_SUMMARY"] = _folder.At("summary") });
    }

    private void WriteCluster(int commit, string profile)
    {
        var build = $$"""
            echo "{{commit}} $* in $DEPLOY_ACCOUNT${GITHUB_STEP_SUMMARY:+ for the summary}" >>'{{_folder.At("calls")}}'
            echo 'the plan of commit {{commit}}'
            exit {{(profile == ProfileWithTypo ? 64 : 0)}}
            """;
        _folder.Write("work/build.sh", build.ReplaceLineEndings("\n"));
        _folder.Write("work/.nuke/parameters.json", """{ "DeployAccount": "000000000000" }""");
        _folder.Write("work/.nuke/parameters.prod.json", profile);
    }
}
