using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd.Roles;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Tests synonym sets and stored scripts that are declared as files in <c>cluster/</c>.</summary>
public sealed class SynonymsAndScriptsTests : LabScenario
{
    private const string SynonymSetPath = "/_synonyms/shop-words", SynonymFile = "synonyms/shop-words.json";
    private const string Script = """{"script":{"lang":"painless","source":"ctx.seen = true"}}""";

    private DeclaredCluster Cluster => field ??= new(Lab);

    [Fact]
    public async Task Template_WhoseSetExistsNowhere_IsRefusedUntilItDoes()
    {
        Cluster.LoadCase("synonyms-set");

        var refused = await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync());
        Assert.Contains($"there is no synonym set shop-words → correct the name, or add cluster/{SynonymFile}", refused.Message);

        await Cluster.PutOrDeleteAsync(SynonymSetPath, Rules(0));
        Assert.StartsWith("create index template", await Cluster.PlanAsync());
    }

    [Fact, FromNothing]
    public async Task Template_WhoseSetHasNoFile_StopsTheFirstDeployBeforeItBuilds()
    {
        Cluster.LoadCase("synonyms-set");

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => Lab.MustDeployAsync());

        Assert.Contains("there is no synonym set shop-words", refused.Message);
    }

    [Fact]
    public async Task Set_OfMoreThanAPage_IsAppliedFirstPutBackAndKeptWhileUsed()
    {
        Cluster.LoadCase("synonyms-set");
        Cluster.AddFile(SynonymFile, Rules(30));
        Assert.StartsWith("create synonym set shop-words\ncreate index template", await Cluster.PlanAsync());
        await Cluster.ApplyAsync();
        Assert.StartsWith("nothing to change", await Cluster.PlanAsync());

        await Cluster.PutOrDeleteAsync(SynonymSetPath, Rules(29));
        Assert.StartsWith("synonym set shop-words: it was changed by hand", (await Cluster.DriftAsync()).IssueText);
        Assert.Equal(
            "update synonym set shop-words: it was changed in the cluster, and is reset to match its file\n    + tv, channel30\n",
            await Cluster.PlanAsync());
        await Cluster.ApplyAsync();
        Assert.Equal("none", (await Cluster.DriftAsync()).IssueText);

        await Cluster.PutOrDeleteAsync("/shop-books-1", "{}");
        Cluster.ReplaceFiles();
        Assert.Contains("keep synonym set shop-words: it is no longer declared, but index shop-books-1", await Cluster.PlanAsync());

        await Cluster.PutOrDeleteAsync("/shop-books-1", null);
        await Cluster.ApplyAsync();
        Assert.Null(await Cluster.GetAsync(SynonymSetPath));
    }

    [Fact]
    public async Task Script_ThatANewPipelineRuns_IsAppliedFirstPutBackAndKeptWhileUsed()
    {
        var pipeline = ("ingest/mark.json", """{"processors":[{"script":{"id":"mark"}}]}""");
        Cluster.ReplaceFiles(pipeline);
        Assert.Contains("unable to find script [mark]", (await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync())).Message);

        Cluster.AddFile("scripts/mark.json", Script);
        Assert.Equal("create stored script mark\ncreate ingest pipeline mark\n", await Cluster.PlanAsync());
        await Cluster.ApplyAsync();

        await Cluster.PutOrDeleteAsync("/_scripts/mark", null);
        Assert.StartsWith("stored script mark: it was deleted by hand", (await Cluster.DriftAsync()).IssueText);
        await Cluster.ApplyAsync();

        Cluster.ReplaceFiles(pipeline);
        Assert.Contains("keep stored script mark", await Cluster.PlanAsync());
    }

    [Fact]
    public async Task Both_CreatedByHand_AreExportedCompletelyAndThenOnlyAdopted()
    {
        await Cluster.PutOrDeleteAsync(SynonymSetPath, Rules(30));
        await Cluster.PutOrDeleteAsync("/_scripts/find", """{"script":{"lang":"mustache","source":{"size":"{{size}}"}}}""");

        await Lab.MustAsync("Export");

        Assert.Matches(@"\Aadopt synonym set shop-words.*\nadopt stored script find.*\n\z", await Cluster.PlanAsync());
        Assert.Equal(30, File.ReadLines(Lab.PathOf($"cluster/{SynonymFile}")).Count(line => line.Contains("channel")));
    }

    [Fact]
    public async Task Plan_WithTheRolesOfAnEarlierRelease_ComparesTheRestAndRefusesNoSet()
    {
        await Cluster.PutOrDeleteAsync(SynonymSetPath, Rules(1));
        foreach (var role in ReleasedRoles.All) await Cluster.PutOrDeleteAsync($"/_security/role/{role.Name}", $"{role.ToJson()}");
        Cluster.LoadCase("synonyms-set");

        Assert.Matches("^create index template.*\nnot compared: the synonym sets", await Cluster.PlanAsync());

        await Lab.MustDeployAsync();
        Assert.DoesNotContain("not compared", await Cluster.PlanAsync());
    }

    [Fact]
    public async Task Files_WithMistakes_AreAllRefusedAtOnce()
    {
        (string Path, string Text, string Refusal)[] files =
        [
            ("synonyms/a.yml", "{count: 30, synonyms_set: [{synonyms: a}]}", "only 1 of 30 rules"),
            ("synonyms/b.yml", "synonyms_set: [{synonyms: 'a => b => c'}]", "more than one \"=>\""),
            ("synonyms/c.yml", "synonyms_set: [{id: x, synonyms: a}, {id: x, synonyms: b}]", "would be overwritten"),
            ("synonyms/d.yml", "synonyms_set: ['a, b', null]", "a rule is not an object"),
            ("scripts/e.yml", "{_id: e, found: true, script: {source: '1'}}", "script has no lang"),
            ("scripts/f.yml", "script: {lang: painless, source: ''}", "source needs a string"),
        ];
        Cluster.ReplaceFiles([.. files.Select(file => (file.Path, file.Text))]);

        var refused = await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync());

        Assert.All(files, file => Assert.Matches($"{file.Path}.*{file.Refusal}", refused.Message));
    }

    private static string Rules(int count)
    {
        var rules = Enumerable.Range(1, count).Select(number => $$"""{"synonyms":"tv, channel{{number}}"}""");
        return $$"""{"synonyms_set":[{{string.Join(',', rules)}}]}""";
    }
}
