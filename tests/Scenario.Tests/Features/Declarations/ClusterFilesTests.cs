using System.Text.RegularExpressions;
using Quorum.Base.Running;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Tests <c>cluster/</c> with realistic and published sample files, each with its expected result.</summary>
public sealed class ClusterFilesTests : LabScenario
{
    private const string OwnSamples = "tests/cases/cluster-files", PublicSamples = "../shared/cluster-files";
    private const string SettingsSamples = "public/settings";

    /// <summary>The expected results, keyed by the path of a sample folder or file.</summary>
    private static readonly Dictionary<string, Case> Cases = new()
    {
        ["small/per-profile-suffix"] = Applies(@"\Acreate index template e\n\z"),
        ["small/per-profile"] = Refused("Quorum does not recognize this file's name or location → .* index-templates/e.prod.json"),
        ["small/ignored"] = Refused(
            @"\.shop-base.json line 1: names that begin with a dot",
            "ilm/month: Quorum does not recognize", "shop.orders: Quorum does not recognize", "json.txt: Quorum does not recognize"),
        ["small/ignored/ingest/tidy.jsonc"] = Applies("create ingest pipeline tidy"),
        ["small/dot-policy"] = Refused(@"ilm/\.monitoring-8-ilm-policy.json line 1: names that begin with a dot"),
        ["small/rename-1"] = Applies("create snapshot policy noon"),
        ["small/rename-2"] = Applies(@"\Anothing to change\n\z") with { Prerequisite = "small/rename-1" },
        ["small/empty-users"] = Refused("users.yml line 1: the file is empty") with { Prerequisite = "small/users-True" },
        ["small/yaml-values"] = Applies("create ingest pipeline v") with
        {
            ExpectedStored = ("/_ingest/pipeline/v", """value":true,"ignore_failure":true.*value":1000}.*value":null.*value":"5"}"""),
        },
        ["small/users-True"] = Applies("(create|enable) user shop"),
        ["small/refused/ilm/Month.json"] = Applies("create lifecycle policy Month"),
        ["small/refused/ingest/addTimestamp.json"] = Applies("create ingest pipeline addTimestamp"),
        ["small/refused/roles/ShopReader.json"] = Applies("create role ShopReader"),
        ["small/refused/ilm/comment-first.json"] = Applies("create lifecycle policy comment-first"),
        ["small/refused/ilm/hash-comment.json"] = Applies("create lifecycle policy hash-comment"),
        ["small/refused/ilm/get-answer.json"] = Applies("create lifecycle policy get-answer"),
        ["small/refused/roles/from-get.json"] = Applies("create role from-get"),
        ["small/refused/index-templates/legacy.json"] = Refused("legacy template.* order to priority"),
        ["small/refused/ingest/trailing.json"] = Applies("create ingest pipeline trailing"),
        ["small/refused/ingest/anchor.yml"] = Refused("line 3: YAML aliases are not supported → write the value out"),
        ["public/ecs"] = Applies("create index template try-ecs"),
        ["public/elk"] = Applies("create role logstash_writer"),
        ["public/integrations"] = Applies("create ingest pipeline cisco_asa-log-default"),
        ["public/logstash"] = Applies("create index template logstash"),
        ["public/rally"] = Refused(@"\Acluster/ilm/rally-auditbeat-frozen.json line 1: the Basic licence lacks searchable snapshots.*\z"),
        ["public/rally/ingest"] = Applies("create ingest pipeline logs-kafka"),
        ["public/rally/ilm/rally-logs.json"] = Applies("create lifecycle policy rally-logs"),
        ["public/pfelk"] = Applies("create index template pfelk-firewall"),
        ["public/jaeger"] = Applies("create index template jaeger-span") with
        {
            ExtraFiles = [("ilm/jaeger-test-policy.yml", "policy: {phases: {}}")],
        },
        ["small/ssm-size"] = Refused("table.json line 1: the .* too large to send: its size .* is .* can carry at most 48 KiB") with
        {
            Access = "ssm",
        },
        ["small/no-replicas"] = Applies("warning: .*l.json line 1: this template's indices get no replica"),
        ["small/passes-plan"] = Refused(
            "same priority 0", "mean index.number_of_shards", "mean read", "Basic licence", "no repository my_", "has 5 of the 6 fields"),
        ["small/slm-repository"] = Refused("there is no repository my_repository → use quorum"),
        ["small/builtin"] = Applies("create index template app"),
        ["small/simulated"] = Applies("create index template cache"),
        ["small/refused/ingest/iam-action.json"] = Applies("create ingest pipeline iam-action"),
        ["small/refused/ingest/lookup.json"] = Applies("create ingest pipeline lookup"),
        ["small/refused/settings.json"] = Applies("create setting migrate"),
        ["public/get/ingest"] = Applies("create ingest pipeline spec-get"),
        ["public/get/ilm/spec-get.json"] = Applies("create lifecycle policy spec-get"),
        ["public/get/component-templates/logs-apache.access@custom.json"] = Applies("create component template logs-apache.access@custom"),
        ["public/get/component-templates/logs-apache.access@settings.json"] = Applies("create component template .*access@settings"),
        ["public/get/ilm/logs.json"] = Refused("lifecycle policy logs is built in"),
        ["public/get/index-templates/logs-apache.access.json"] =
            Refused("no ingest pipeline logs-apache", @"no component template \.fleet_component_template-1 → delete the reference"),
        ["public/get/index-templates/spec-get.json"] = Applies("create index template spec-get") with
        {
            ExtraFiles = [("component-templates/my-component-template.yml", "template: {}")],
        },
        ["public/get/roles"] = Refused(@"\A.*the Basic licence lacks field and document level security.*\z"),
        ["public/get/slm"] = Refused(@"\A.*there is no repository my_repository → use quorum\z"),
        ["public/legacy"] = Refused("ecs-legacy.json line 1: this is a legacy template", "temporal.json line 1: this is a legacy template"),
    };

    /// <summary>The sample settings that are refused. All others are applied, including de5901f, which sets the recovery rate.</summary>
    private static readonly (string Why, string Files)[] RefusedSettings =
    [
        ("is managed by Quorum during rolls", "d0f3a78 d1cd3b9 d3da350 d4479e8 d45ef51 d6af9dc d73ebc8 ddaae2e de5f8f8"),
        ("would be lost in a restart", "d2fc80a dac85e0 deff8ec"),
        ("has no value", "d3af10f d640a89 d640e4f d7456ef d863253 db638e1 db7a9f6 de317a8 df4dc12"),
    ];

    /// <summary>The samples that name another definition than their file does. They are loaded with the name of their file.</summary>
    private static readonly Dictionary<string, string> PastedNames = new()
    {
        ["public/get/ilm/spec-get.json"] = "my_policy",
        ["public/get/index-templates/spec-get.json"] = "my-index-template",
        ["public/get/ingest/spec-get.json"] = "my-pipeline-id",
        ["public/get/roles/spec-get.json"] = "my_admin_role",
        ["public/get/slm/spec-get.json"] = "daily-snapshots",
        ["public/pfelk/index-templates/pfelk-kea-dhcp.json"] = "pfelk-kea",
    };

    public static IEnumerable<TheoryDataRow<string>> Names => Cases.Select(each => each.Value.Access == "ssm"
        ? new TheoryDataRow<string>(each.Key).WithTrait(NeedsProcessAttribute.Trait, "the bastion's shell").WithTrait(Tier.Name, Tier.Ci)
        : new TheoryDataRow<string>(each.Key).WithTrait(Tier.Name, Tier.EveryCommit));

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Case_PlannedAndAppliedTwice_HasItsRightResult(string name)
    {
        SkipIfSamplesMissing(name);
        var expected = Cases[name];
        LoadCase(expected.Prerequisite);
        await ApplyAsync();
        LoadCase(name, expected.ExtraFiles);

        var output = expected.IsRefused
            ? (await Assert.ThrowsAsync<StageException>(() => PlanAsync(expected.Access))).Message
            : await PlanAsync(expected.Access);

        Assert.All(expected.ExpectedPatterns, pattern => Assert.Matches(pattern, output));
        if (expected.IsRefused) return;
        await ApplyAsync();
        Assert.Equal(StageResult.Unchanged, (await ApplyAsync()).Result);
        if (expected.ExpectedStored is not var (path, storedPattern)) return;
        using var http = await Lab.HttpAsync();
        Assert.Matches(storedPattern, await http.GetStringAsync(path));
    }

    [Theory]
    [InlineData("small")]
    [InlineData("public")]
    public void Table_OfCases_HasEverySample(string sampleSet)
    {
        SkipIfSamplesMissing(sampleSet);
        string[] known = [.. Cases.Keys, SettingsSamples, "public/SOURCES.tsv"];
        var namesInSet = known.Where(name => name.StartsWith(sampleSet, StringComparison.Ordinal));

        Assert.Empty(FilesOf(sampleSet).Except(namesInSet.SelectMany(FilesOf)));
    }

    [Fact]
    public async Task Login_TakenOutAndPutBack_IsDisabledAndThenGetsANewPassword()
    {
        const string users = "ann: {read: [books]}\n";
        LoadCase(null, ("users.yml", users), ("slm/noon.yml", "{name: noon, schedule: '0 0 12 * * ?', repository: quorum}"));
        await ApplyAsync();
        var login = await LoginAsync();
        Assert.True(await CanLogInAsync(login));

        LoadCase(null);
        var removed = await ApplyAsync();
        Assert.Matches("; disabled user ann; removed snapshot policy noon$", removed.Summary);
        Assert.Contains("Reader --reader-name ann --login-action remove", Assert.Single(removed.Next));
        Assert.False(await CanLogInAsync(login));
        Assert.Equal(StageResult.Unchanged, (await ApplyAsync()).Result);

        LoadCase(null, ("users.yml", users));
        Assert.StartsWith("enable user ann", await PlanAsync());
        await ApplyAsync();
        Assert.False(await CanLogInAsync(login));
        Assert.True(await CanLogInAsync(await LoginAsync()));

        LoadCase(null);
        await ApplyAsync();
        await Lab.MustAsync("Reader --reader-name ann --login-action remove");
        Assert.Null(await LoginAsync());

        Task<string?> LoginAsync() =>
            Lab.OnClusterAsync((_, cluster) => cluster.Secrets.Store.ReadAsync(cluster.Secrets.Names.Login("ann"), default));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Settings_FromTheManual_AreAppliedUnlessRefusedOnPurpose()
    {
        SkipIfSamplesMissing(SettingsSamples);
        var appliedCount = 0;
        foreach (var file in FilesOf(SettingsSamples).ToList())
        {
            LoadCase(file);
            var why = RefusedSettings.SingleOrDefault(row => row.Files.Split(' ').Contains(Path.GetFileNameWithoutExtension(file))).Why;
            if (why is not null) Assert.Contains(why, (await Assert.ThrowsAsync<StageException>(ApplyAsync)).Message);
            else if ((await ApplyAsync()).Result == StageResult.Changed) appliedCount++;
        }
        Assert.Equal(46, appliedCount);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Export_OfAClusterFilledByHand_LeavesThePlanOnlyAdoptions()
    {
        SkipIfSamplesMissing("public");
        LoadCase(null, ("users.yml", "eve: {read: [books]}"));
        await ApplyAsync();
        LoadCase(null);
        Assert.Contains("disabled user eve", (await ApplyAsync()).Summary);
        using var http = await Lab.HttpAsync();
        var createdIds = new Stack<Id>();
        foreach (var sampleSet in (string[])["ecs", "elk", "integrations", "logstash", "pfelk", "rally/ingest"])
        {
            LoadCase($"public/{sampleSet}");
            foreach (var each in ClusterDeclarations.Read(Lab.Settings))
            {
                using var body = new StringContent(each.Body.ToJsonString(), null, "application/json");
                (await http.PutAsync(each.Id.Path, body)).EnsureSuccessStatusCode();
                createdIds.Push(each.Id);
            }
        }
        LoadCase(null);

        Assert.DoesNotContain((await ExportAsync()).Facts, fact => fact.Value.Contains("user eve", StringComparison.Ordinal));

        Assert.Empty(Directory.GetFiles(Lab.PathOf(ClusterFolder.Name), "users.*"));
        var plan = (await PlanAsync()).TrimEnd().Split('\n');
        var secondExport = await ExportAsync();
        foreach (var id in createdIds) (await http.DeleteAsync(id.Path)).EnsureSuccessStatusCode();
        Assert.All(plan, line => Assert.StartsWith("adopt ", line));
        // Export omits the seven rally pipelines, because they are marked as managed by Fleet.
        Assert.Equal((createdIds.Count - 7, StageResult.Unchanged), (plan.Length, secondExport.Result));

        Task<StageOutcome> ExportAsync() => Lab.OutcomeOfAsync("Export");
    }

    [Fact]
    public async Task Deploy_OfWhatSimulatedNodesOnlyStore_Warns()
    {
        LoadCase(null, ("index-templates/kept.yml", "index_patterns: kept\ntemplate: {settings: {requests.cache.enable: true}}"));

        var warning = Assert.Single((await ApplyAsync()).Facts, fact => fact.Key == StageOutcome.Warning);

        Assert.Equal("simulated nodes store the setting index.requests.cache.enable, but neither check it nor act on it", warning.Value);
    }

    [Fact]
    public void Plan_SinceAnEarlierOne_ShowsValuesButNoSecret()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var (before, after) = (Declare("30d", "hunter1"), Declare("3d", "hunter2"));

        Assert.Contains("min_age: 30d → 3d", after.ChangesSince(before.Hashes, before.Values).Text);
        Assert.DoesNotContain("hunter", after.ChangesSince(before.Hashes, before.Values).Text + string.Concat(after.Values!.Values));

        ClusterDeclarations Declare(string age, string password)
        {
            LoadCase(
                null,
                ("ilm/month.yml", $"policy:\n phases:\n  delete:\n   min_age: {age}\n   actions: {{delete: {{}} }}"),
                ("ingest/a.yml", $"processors:\n- set: {{field: password, value: {password} }}"));
            return new(context);
        }
    }

    [Fact]
    public async Task Document_ForABuiltInTemplate_CreatesADataStream()
    {
        using var http = await Lab.HttpAsync();
        using var body = new StringContent("{}", null, "application/json");

        (await http.PostAsync("/logs-shop-eu/_doc?refresh=true", body)).EnsureSuccessStatusCode();

        Assert.Contains(".ds-logs-shop-eu-", await http.GetStringAsync("/_data_stream/logs-shop-eu"));
        Assert.Contains("\"count\":1", await http.GetStringAsync("/logs-shop-eu/_count"));
        (await http.DeleteAsync("/_data_stream/logs-shop-eu")).EnsureSuccessStatusCode();
    }

    private static Case Applies(params string[] expectedText) => new(IsRefused: false, expectedText);

    private static Case Refused(params string[] expectedText) => new(IsRefused: true, expectedText);

    private static bool IsPublic(string name) => name.StartsWith("public", StringComparison.Ordinal);

    private static string FolderOf(string name) =>
        Path.GetFullPath(Path.Combine(ProcessRun.Repository, IsPublic(name) ? PublicSamples : OwnSamples));

    private static void SkipIfSamplesMissing(string name) => Assert.SkipWhen(
        IsPublic(name) && !Directory.Exists(FolderOf(name)), $"other projects' files are kept outside the repository, in {PublicSamples}");

    private static IEnumerable<string> FilesOf(string name) => Directory.EnumerateFiles(FolderOf(name), "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(FolderOf(name), file).Replace('\\', '/'))
        .Where(file => file == name || file.StartsWith($"{name}/", StringComparison.Ordinal));

    /// <summary>Replaces the content of <c>cluster/</c> with a case. A file from public/settings is saved as settings.json.</summary>
    private void LoadCase(string? name, params (string Path, string Text)[] extraFiles)
    {
        Directory.Delete(Directory.CreateDirectory(Lab.PathOf(ClusterFolder.Name)).FullName, recursive: true);
        if (name is not null) Assert.NotEmpty(FilesOf(name));
        foreach (var file in name is null ? [] : FilesOf(name))
        {
            var path = file.StartsWith("public/settings/", StringComparison.Ordinal) ? "settings.json" : file.Split('/', 3)[2];
            var text = File.ReadAllText(Path.Combine(FolderOf(file), file));
            if (PastedNames.TryGetValue(file, out var pasted))
                text = new Regex(pasted).Replace(text, Path.GetFileNameWithoutExtension(file), count: 1);
            Lab.Copy.Write($"cluster/{path}", text);
        }
        foreach (var (path, text) in extraFiles) Lab.Copy.Write($"cluster/{path}", text);
    }

    private async Task<string> PlanAsync(string access = "direct") => (await Lab.OnClusterAsync(
        (context, cluster) => new ClusterDeclarations(context).PlanAsync(cluster, default), Lab.Settings with { Access = access })).Text;

    private Task<StageOutcome> ApplyAsync() => Lab.OnClusterAsync((context, cluster) =>
        new ClusterDeclarations(context).ApplyAsync(cluster, StageOutcome.Unchanged("RollService", "rolled"), Lab.SilentProgress, default));

    private async Task<bool> CanLogInAsync(string? login)
    {
        var (user, password) = (login!.Split(':')[0], login.Split(':')[1]);
        var admin = await Lab.LoginAsync(Quorum.Base.Cluster.Security.ClusterUse.Admin);
        using var labClient = await Lab.HttpAsync();
        using var http = new HttpClient(Quorum.Base.Clients.Access.DirectAccess.Create(admin!.CaPem, new(user, password), new Redaction()));
        using var answer = await http.GetAsync(labClient.BaseAddress);
        return answer.IsSuccessStatusCode;
    }

    /// <param name="ExpectedPatterns">Patterns that the plan, or its refusal, must match.</param>
    private sealed record Case(bool IsRefused, string[] ExpectedPatterns)
    {
        /// <summary>A case that is applied first.</summary>
        public string? Prerequisite { get; init; }

        /// <summary>Additional files that the case depends on.</summary>
        public (string Path, string Text)[] ExtraFiles { get; init; } = [];

        /// <summary>How the plan reaches the cluster.</summary>
        public string Access { get; init; } = "direct";

        /// <summary>A path to GET after the case is applied, and a pattern that the response must match.</summary>
        public (string Path, string Pattern)? ExpectedStored { get; init; }
    }
}
