using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;
using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Tests creating, changing and deleting <c>cluster/</c>, starting with the sample files from the manual.</summary>
public sealed class ClusterFolderTests : LabScenario
{
    private const string EventsFile = "cluster/index-templates/events.json", Password = "ChosenByTheTeam2026";

    internal static readonly EndToEndTest EndToEndCase = EndToEndTest.Of<ClusterFolderTests>(
        "cluster-folder", "Deploy applies a file of each kind in cluster/, and a second Deploy changes nothing",
        scenario => scenario.Folder_WithAFileOfEachKind_IsAppliedOnce());

    /// <summary>Files to apply, each with a request whose response must contain the given words afterwards.</summary>
    private static readonly (string File, string Content, string Request, string ExpectedText)[] Files =
    [
        ("settings.json", """{ "persistent": { "search.max_buckets": 20000 } }""", "/_cluster/settings", "20000"),
        (
            "ilm/month.json",
            """{ "policy": { "phases": { "delete": { "min_age": "30d", "actions": { "delete": {} } } } } }""",
            "/_ilm/policy/month",
            "30d"),
        ("ingest/plain.json", """{ "description": "changes nothing", "processors": [] }""", "/_ingest/pipeline/plain", "changes nothing"),
        (
            "component-templates/customer.json",
            """{ "template": { "mappings": { "properties": { "customer": { "type": "keyword" } } } } }""",
            "/_component_template/customer",
            "keyword"),
        (
            "index-templates/orders.json",
            """{ "index_patterns": ["orders-*"], "composed_of": ["customer"], "template": { "settings": { "number_of_shards": 2 } } }""",
            "/_index_template/orders",
            "orders-*"),
        (
            "slm/weekly.json",
            """{ "schedule": "0 0 3 ? * SUN", "name": "<weekly-{now/d}>", "repository": "quorum" }""",
            "/_slm/policy/weekly",
            "SUN"),
        (
            "roles/auditor.json",
            """{ "indices": [{ "names": ["orders-*"], "privileges": ["read"] }] }""",
            "/_security/role/auditor",
            "orders-*"),
        ("users.yml", "orders:\n  application: true\ngrace:\n  roles: [auditor]\n", "/_security/user/grace-a", "auditor"),
    ];

    private readonly Page _page = new("docs/guides/cluster-folder.md");

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Folder_FromFirstFileToNone_DeployDoesWhatPlanReports()
    {
        await WrongFileStopsTheFirstStageAsync();
        await FirstDeploymentAppliesAllAsync();
        await NodesRejectInvalidRequestsAsync();
        await RefusedFileLeavesTheClusterAsItWasAsync();
        await ChangedTemplateRemovedPolicyAndHandMadeRoleAsync();
        await ChangesByHandAreNoticedAsync();
        await WarningsAppearUnderTheFolderAndAreNoChangeAsync();
        await DeletedFolderRemovesOnlyOursAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Folder_WithAFileOfEachKind_IsAppliedOnce()
    {
        WriteFolder(Lab);
        await DeployAsync();
        foreach (var each in Files) Assert.Contains(each.ExpectedText, await GetAsync(each.Request));

        var second = await Lab.MustDeployAsync();
        Assert.All(second.Outcomes, outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
    }

    internal static void WriteFolder(Lab lab)
    {
        foreach (var each in Files) lab.Copy.Write($"cluster/{each.File}", each.Content);
    }

    private async Task WrongFileStopsTheFirstStageAsync()
    {
        Write(EventsFile, "{}");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var failure = await Lab.FailureOfAsync("Deploy");
        Assert.Equal("BuildImage", failure.Stage);
        Assert.StartsWith($"{EventsFile} line 1: index template events has no index_patterns", failure.Summary);

        Write(EventsFile, """{"index_patterns": "events"}""");
        Write("cluster/slm/noon.yml", "{name: noon, schedule: '0 0 12 * * ?', repository: other}");
        var refused = await Assert.ThrowsAsync<StageException>(
            () => new ClusterDeclarations(context).PlanAsync(null, default, isNew: true));
        Assert.Contains("there is no repository other", refused.Message);
    }

    private async Task FirstDeploymentAppliesAllAsync()
    {
        foreach (var (path, text) in _page.Files) Write(path, text);
        Write("cluster/slm/noon.yml", "{name: noon, schedule: '0 0 12 * * ?', repository: quorum}");
        Write("cluster/ingest/tidy.yml", "processors: [trim: {field: a}]");
        Write("cluster/component-templates/tidy.yml", "template: {settings: {default_pipeline: tidy}}");
        Write("cluster/roles/watcher.yml", "cluster: [monitor]");

        Assert.EndsWith("10 changes from cluster/", (await DeployAsync()).Summary);
        Assert.Equal(StageResult.Unchanged, (await DeployAsync()).Result);
        await Lab.SendAsync("PUT", "/_data_stream/shop-events-web");
        Assert.Contains("\"number_of_shards\":\"2\"", await GetAsync("/shop-events-web/_settings"));
    }

    private async Task NodesRejectInvalidRequestsAsync()
    {
        using var http = await Lab.HttpAsync();
        Assert.Equal(HttpStatusCode.BadRequest, (await http.DeleteAsync("/_ilm/policy/month")).StatusCode);
        foreach (var (path, body, reason) in new[]
        {
            ("/_index_template/a", """{"index_patterns":"shop-*","priority":2}""", "have the same priority [2]"),
            ("/_index_template/a", """{"index_patterns":"a","composed_of":["no"]}""", "component templates [no] that do not exist"),
            ("/_component_template/a", """{"template":{"settings":{"foo":1}}}""", "unknown setting [index.foo]"),
            ("/_ingest/pipeline/a", """{"processors":[{"no":{}}]}""", "No processor type exists with name [no]"),
        })
        {
            using var answer = await http.PutAsync(path, new StringContent(body, null, "application/json"));
            Assert.Contains(reason, await answer.Content.ReadAsStringAsync());
        }
    }

    private async Task RefusedFileLeavesTheClusterAsItWasAsync()
    {
        Write(EventsFile, _page.Files[EventsFile].Replace("month", "moth"));
        Assert.Contains("there is no lifecycle policy moth", (await Assert.ThrowsAsync<StageException>(PlanAsync)).Message);

        Write(EventsFile, _page.Files[EventsFile].Replace("keyword", "nothing"));
        Write("cluster/settings.json", """{"search.max_buckets": 1, "cluster.max_shards_per_node": 900}""");
        var before = await GetAsync("/_cluster/settings");
        var earlyRefusal = await Lab.FailureOfAsync("Deploy");
        Assert.Matches($@"^{EventsFile} line 1: Elasticsearch refuses .* type \[nothing\]", earlyRefusal.Summary);

        // A new plugin might provide the field type, so the template can only be refused after the roll.
        Write("images/elasticsearch/plugins.txt", "mapper-size\n");
        var refused = await Lab.FailureOfAsync("Deploy");
        Assert.Matches(
            $@"^The roll is done, .*\s+{EventsFile} line 1: Elasticsearch refuses .* type \[nothing\]", refused.Summary);
        Assert.Equal(before, await GetAsync("/_cluster/settings"));
        foreach (var (path, text) in _page.Files) Write(path, text);
    }

    private async Task ChangedTemplateRemovedPolicyAndHandMadeRoleAsync()
    {
        Write(EventsFile, _page.Files[EventsFile].Replace("shards\": 2", "shards\": 3"));
        File.Delete(Lab.PathOf("cluster/slm/noon.yml"));
        File.Delete(Lab.PathOf("cluster/ilm/month.json"));
        await PutAsync("/_security/role/intern", """{"cluster":["monitor"]}""");

        var output = (await Lab.MustAsync(_page.Take("./build.sh Plan"))).Output.ReplaceLineEndings("\n");
        Assert.Contains(_page.Text.Split("```text")[1].Split("```")[0], Regex.Replace(output, @"\d{4}\.\d\d\.\d\d", "2027.01.31"));
        Assert.Contains("Deploy would remove snapshot policy noon, apply changes from cluster/\n", output);

        var outcome = await DeployAsync();
        Assert.Equal(StageResult.Changed, outcome.Result);
        Assert.Contains(KeyValuePair.Create("Made by hand, left alone", "role intern"), outcome.Facts);
        Assert.Contains("\"number_of_shards\":\"3\"", await GetAsync("/_index_template/events"));
        Assert.Null(await GetAsync("/_slm/policy/noon"));
        Assert.NotNull(await GetAsync("/_ilm/policy/month"));
    }

    private async Task ChangesByHandAreNoticedAsync()
    {
        await PutAsync("/_security/role/watcher", """{"cluster":["all"]}""");
        Write("cluster/roles/intern.yml", "cluster: [monitor]");
        Write("cluster/users.yml", _page.Files["cluster/users.yml"] + "bob: {roles: [watcher], initial_password: 'ssm:secrets/bob'}");
        Assert.Contains(
            "update role watcher: it was changed in the cluster, and is reset to match its file\n    cluster: all → monitor\n",
            (await PlanAsync()).Facts.DeclaredText);
        var offlinePlan = await Lab.OnClusterAsync(
            (context, _) => new DeploymentPlanner(context).CreateAsync("artifacts/plan.json", default));
        Assert.Equal(("create role intern\ncreate user bob\n", true), (offlinePlan.Facts.DeclaredText, offlinePlan.Effects.Count > 0));
        Assert.Contains("secrets/bob. That parameter is missing", (await Lab.FailureOfAsync("Deploy")).Summary);

        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var store = new SecretStore(aws.Ssm, new Redaction());
        await store.WriteSecretAsync("/quorum/quorum-test/secrets/bob", Password, overwrite: false, default);
        await DeployAsync();
        Assert.Equal($"bob-a:{Password}", await store.ReadAsync("/quorum/quorum-test/logins/bob", default));
        Assert.Empty(Lab.FilesWith([Password]));
        Assert.Contains("[\"monitor\"]", await GetAsync("/_security/role/watcher"));
    }

    private async Task WarningsAppearUnderTheFolderAndAreNoChangeAsync()
    {
        Write("cluster/scripts/find.yml", "script: {lang: mustache, source: '{}', params: {size: 1}}");
        var plan = await PlanAsync();
        Assert.Matches("warning: cluster/scripts/find.yml line 1: Elasticsearch does not store params", plan.Facts.DeclaredText);
        Assert.DoesNotContain("warning", plan.Image);

        Write("artifacts/plan.json", JsonSerializer.Serialize(plan.Kept, PlanJson.Default.KeptPlan));
        var offlinePlan = await Lab.OnClusterAsync(
            (context, _) => new DeploymentPlanner(context).CreateAsync("artifacts/plan.json", default));
        Assert.StartsWith("warning: ", offlinePlan.Facts.DeclaredText);
        Assert.Empty(offlinePlan.Effects);
    }

    private async Task DeletedFolderRemovesOnlyOursAsync()
    {
        Directory.Delete(Lab.PathOf("cluster"), recursive: true);
        await Lab.SendAsync("DELETE", "/_data_stream/shop-events-web");
        await Lab.MustAsync("Deploy --allow login-shop");

        foreach (var path in (string[])["/_ilm/policy/month", "/_ingest/pipeline/tidy", "/_security/role/watcher"])
            Assert.Null(await GetAsync(path));
        Assert.Contains("\"enabled\":false", await GetAsync("/_security/user/bob-a"));
        Assert.NotNull(await GetAsync("/_security/role/intern"));
        Assert.Contains("\"persistent\":{}", await GetAsync("/_cluster/settings"));
        Assert.Empty((await PlanAsync()).Facts.DeclaredText);
    }

    private void Write(string path, string text) => Lab.Copy.Write(path, text);

    private async Task<StageOutcome> DeployAsync() => (await Lab.MustDeployAsync())["RollService"];

    private Task<DeploymentPlan> PlanAsync() =>
        Lab.OnClusterAsync((context, _) => new DeploymentPlanner(context).CreateAsync(null, default));

    private async Task PutAsync(string path, string body)
    {
        using var http = await Lab.HttpAsync();
        (await http.PutAsync(path, new StringContent(body, null, "application/json"))).EnsureSuccessStatusCode();
    }

    private async Task<string?> GetAsync(string path)
    {
        using var http = await Lab.HttpAsync();
        using var answer = await http.GetAsync(path);
        return answer.StatusCode == HttpStatusCode.NotFound ? null : await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
