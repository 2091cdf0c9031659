using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Pipeline;

/// <summary>A file that would not do what its author meant stops a deployment, but no repair and no renewal.</summary>
public sealed class RefusedFileTests : LabScenario
{
    private const string Image = "images/elasticsearch", Templates = "cluster/index-templates";
    private const string Suffixed = "cluster/ilm/keep.production.json", WordList = $"{Image}/config/stopwords.txt";
    private const string Policy = """{"policy":{"phases":{"delete":{"min_age":"365d","actions":{"delete":{}}}}}}""";
    private const string Conflict = "<<<<<<< HEAD\ntv\n=======\ntelly\n>>>>>>> main\n";
    private const string Renewed = "the nodes' certificates are now valid until";

    /// <summary>Each file's text, and a part of its refusal.</summary>
    private static readonly Dictionary<string, (string Text, string Refusal)> Mistakes = new()
    {
        [Suffixed] = (Policy, "there is no profile production"),
        [$"{Templates}/invoices.yml"] = ("index_patterns: [shop-invoices-*]", "because index template shop has a higher priority"),
        ["cluster/synonyms/shop.txt"] = (Conflict, "conflict marker"),
        ["cluster/ingest/zip.yml"] = ("processors: [set: {field: zip, value: 01234}]", "loses its leading zeros"),
        [WordList] = (Conflict, "conflict marker"),
        [$"{Image}/config/hunspell/en/en.dic"] = (Conflict, "conflict marker"),
        [$"{Image}/elasticsearch.prod.yml"] = ("http.compression: true", "no profile uses this file"),
        [$"{Image}/config/elasticsearch.prod.yml"] = ("http.compression: true", "Elasticsearch does not read this file"),
        [$"{Image}/elasticsearch.yml"] = ("http.compression: true", "no COPY step includes"),
    };

    public static TheoryData<string> Paths => [.. Mistakes.Keys];

    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    [Theory]
    [MemberData(nameof(Paths))]
    public async Task Deploy_OfAMistake_IsRefusedBeforeAnyChange(string path)
    {
        var tasks = await Lab.TasksAsync();
        Lab.ConfigureRecovery("70mb");
        WriteMistakes(path);

        var deployment = await Lab.RunAsync("Deploy");

        AssertRefused(deployment, path);
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Theory]
    [InlineData("Plan")]
    [InlineData("Deploy")]
    [InlineData("Deploy --dry-run")]
    public async Task Mistakes_InTheFolderAndInBothImages_AreReportedAtOnce(string command)
    {
        Lab.Set("Kibana", "true");
        Lab.Copy.Write("images/kibana/config/words.txt", Conflict);
        WriteMistakes([.. Mistakes.Keys]);

        var run = await Lab.RunAsync(command);

        Assert.All(Mistakes.Keys, path => AssertRefused(run, path));
        Assert.Contains("images/kibana/config/words.txt line 1: git's conflict marker", run.Output);
    }

    [Fact]
    public async Task Suffix_ThatIsPartOfTheName_IsKeptByTheAdvisedFileName()
    {
        Lab.Copy.Write("cluster/ilm/orders.live.json", Policy);
        Assert.Contains("ilm/orders.live.PROFILE.json", (await Lab.RunAsync("Plan")).Output);

        File.Move(Lab.PathOf("cluster/ilm/orders.live.json"), Lab.PathOf($"cluster/ilm/orders.live.{Lab.Profile}.json"));
        await Lab.MustAsync("Deploy");

        Assert.Contains("365d", await Lab.SendAsync("GET", "/_ilm/policy/orders.live"));
    }

    [Fact]
    public async Task Export_OfANameLikeAProfileAndAHiddenTemplate_WritesFilesThatAreAccepted()
    {
        await Lab.SendAsync("PUT", "/_ilm/policy/orders.live", Policy);
        await Lab.SendAsync("PUT", "/_index_template/wide", """{"index_patterns":["cart*"],"priority":5}""");
        await Lab.SendAsync("PUT", "/_index_template/narrow", """{"index_patterns":["carts-*"]}""");

        var export = await Lab.MustAsync("Export");
        var plan = await Lab.MustAsync("Plan");

        Assert.Contains("left out index template narrow: this template does not apply to carts-*", export.Output);
        Assert.Contains("adopt lifecycle policy orders.live", plan.Output);
        Assert.Contains("adopt index template wide", plan.Output);
    }

    [Fact]
    public async Task Template_WithinABuiltInOne_IsRefusedUntilItHasTheAdvisedPriority()
    {
        Lab.Copy.Write($"{Templates}/app.yml", "index_patterns: [logs-app-*]");
        var refused = await Lab.RunAsync("Deploy");
        Lab.Copy.Write($"{Templates}/app.yml", "index_patterns: [logs-app-*]\npriority: 500");

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("the built-in index template logs has a higher priority → set a priority above 100, such as 500", refused.Output);
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task ConflictMarker_AtTheEndOfALargeWordList_IsFoundButAHeadingOfANoteIsNone()
    {
        Lab.Copy.Write(WordList, string.Concat(Enumerable.Repeat("television\n", 30_000)) + "=======\n");
        Lab.Copy.Write($"{Image}/config/hunspell/en/README_en.txt", "License\n=======\n");

        var plan = await Lab.RunAsync("Plan");

        Assert.False(plan.Succeeded, plan.Output);
        Assert.Contains($"{WordList} line 30001: git's conflict marker", plan.Output);
        Assert.DoesNotContain("README", plan.Output);
    }

    [Theory]
    [InlineData(Suffixed)]
    [InlineData(WordList)]
    public async Task Job_WithARefusedFile_StillDisablesARemovedPerson(string path)
    {
        await Team.PushAsync(() =>
        {
            WriteMistakes(path);
            Team.RemoveUser("bob");
        });

        AssertRefused(await Team.RunInJobAsync("Deploy"), path);

        Assert.Contains("held-back", Lab.LastStepOutputs());
        Assert.False(await Team.CanLogInAsync("bob"));
    }

    [Theory]
    [InlineData(Suffixed, Policy)]
    [InlineData(WordList, Conflict)]
    [InlineData($"{Templates}/app.yml", "index_patterns: [logs-app-*]")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task WeeklyRenewal_WithARefusedFile_FindsTheCertificatesDueAndRenewsThem(string path, string text)
    {
        var digest = Lab.Slot(await Lab.StatusAsync(), "es-a1").Digest;
        await Team.PushAsync(() => Lab.Copy.Write(path, text));
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(300));

        await Team.RunInJobAsync("Smoke --write-probe false");
        var outputs = Lab.LastStepOutputs();
        var refused = await Team.RunInJobAsync("Deploy");

        Assert.Matches(@"due(=|<<\S+\s+)true", outputs);
        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains(Renewed, refused.Output);
        Assert.Contains("held-back", Lab.LastStepOutputs());
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal(digest, slot.Digest));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Repairs_BesideRefusedFiles_DoTheirWork()
    {
        var digest = Lab.Slot(await Lab.StatusAsync(), "es-a1").Digest;
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));
        Assert.True((await Team.RunInJobAsync("Deploy")).Succeeded, Lab.Transcript);
        await Team.PushAsync(() => WriteMistakes([.. Mistakes.Keys]));
        Assert.False((await Lab.RunAsync("Plan")).Succeeded, Lab.Transcript);

        await Lab.MustAsync("Rollback --dry-run");
        await Lab.MustAsync("Rollback");
        await Lab.StopAsync("es-b1");
        var start = await Lab.MustAsync("StartSlots");
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(300));
        var renewal = await Lab.MustAsync("RenewDue");

        Assert.Matches("StartSlots +Changed", start.Output);
        Assert.Contains(Renewed, renewal.Output);
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal(digest, slot.Digest));
    }

    private static void AssertRefused(LabRun run, string path)
    {
        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"(?<!warning: ){path}.*{Mistakes[path].Refusal}", run.Output);
    }

    private void WriteMistakes(params string[] paths)
    {
        Lab.Copy.Write($"{Templates}/shop.yml", "index_patterns: [shop-*]\npriority: 7");
        foreach (var path in paths) Lab.Copy.Write(path, Mistakes[path].Text);
    }
}
