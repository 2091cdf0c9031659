using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Governing;
using Quorum.Tests.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Features.Declarations.Governing;

/// <summary>A finding must name each write that shortens a retention, because only those writes wait for its consent.</summary>
public sealed class GoverningChangesTests
{
    private const string PlainIndex = "events-1", Stream = "events-live", BackingIndex = ".ds-events-live-000001";

    private static readonly Definition Year = Policy("year", "365d"), Week = Policy("week", "7d");

    private string? _policyOfTheIndex;
    private object? _lifecycleOfTheStream;

    [Fact]
    public async Task Policy_ThatAnIndexUses_IsAskedForOnceAndUnderItsOwnName()
    {
        _policyOfTheIndex = "year";
        var edited = Template("events", Uses("year"), priority: 201);

        var findings = await FindAsync([Year, Template("events", Uses("year"))], [Policy("year", "7d"), edited]);

        Assert.Equal(["ilm-year: year"], findings);
    }

    [Fact]
    public async Task Policy_ThatOnlyTheNextIndexWouldUse_WaitsForTheConsentOfItsTemplate()
    {
        var findings = await FindAsync([Year, Template("events", Uses("year"))], [Policy("year", "7d")]);

        Assert.Equal(["template-events: year"], findings);
    }

    [Fact]
    public async Task Template_SwitchedToAShorterPolicyThatIsInUse_NeedsAConsent()
    {
        _policyOfTheIndex = "week";

        var findings = await FindAsync([Year, Week, Template("events", Uses("year"))], [Template("events", Uses("week"))]);

        Assert.Equal(["template-events: events"], findings);
    }

    [Fact]
    public async Task Template_SwitchedToANewPolicy_DoesNotHoldUpThatPolicy()
    {
        var findings = await FindAsync([Year, Template("events", Uses("year"))], [Week, Template("events", Uses("week"))]);

        Assert.Equal(["template-events: events"], findings);
    }

    [Fact]
    public async Task Cut_DeployedWithASnapshotPolicy_StillNeedsAConsent()
    {
        var nightly = Define(Kind.Slm, "nightly", "{'repository':'quorum'}");

        var findings = await FindAsync([Year, Week, Template("events", Uses("year"))], [nightly, Template("events", Uses("week"))]);

        Assert.Equal(["template-events: events"], findings);
    }

    [Fact]
    public async Task Component_ThatIsChangedOrNewlyListed_IsACauseBesideItsTemplate()
    {
        Definition[] stored = [Year, Week, Component("old", Uses("year")), Component("next", "{}"), Template("events", "{}", "old")];

        var findings = await FindAsync(stored, [Component("old", "{}"), Component("next", Uses("week")), Template("events", "{}", "next")]);

        Assert.Equal(["template-events: old next events"], findings);
    }

    [Fact]
    public async Task NewWinningTemplate_IsTheOnlyCause_SoItsComponentCanBeWritten()
    {
        Definition[] wanted = [Component("short", Uses("week")), Template("newer", "{}", "short", priority: 300)];

        var findings = await FindAsync([Year, Week, Template("events", Uses("year"))], wanted);

        Assert.Equal(["template-newer: newer"], findings);
    }

    [Theory]
    [InlineData(nameof(Verb.Remove), true)]
    [InlineData(nameof(Verb.Release), false)]
    [InlineData(nameof(Verb.Leave), false)]
    public async Task Template_ThatHidesAShorterOne_NeedsAConsentOnlyToBeRemoved(string verb, bool isAsked)
    {
        var winner = Template("events", Uses("year"));
        Definition[] stored = [Year, Week, winner, Template("fallback", Uses("week"), priority: 1)];

        var findings = await FindChangesAsync(stored, [new(Enum.Parse<Verb>(verb), winner.Id, Wanted: null, winner, LastApplied: null)]);

        Assert.Equal(isAsked ? ["template-fallback: events"] : [], findings);
    }

    [Theory]
    [InlineData("{'index.lifecycle.name':'year','index.lifecycle.rollover_alias':'events'}", false)]
    [InlineData("{'index.lifecycle.name':'year','index.lifecycle.parse_origination_date':true}", true)]
    public async Task LifecycleSetting_AddedBesideAPolicyThatDeletes_NeedsAConsentUnlessItIsTheAlias(string settings, bool isAsked)
    {
        var findings = await FindAsync([Year, Template("events", Uses("year"))], [Template("events", settings)]);

        Assert.Equal(isAsked ? ["template-events: events"] : [], findings);
    }

    /// <summary>Without ILM's policy, the stream's own lifecycle takes the next index, and may delete it sooner.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Policy_RemovedFromATemplate_NeedsAConsentOnlyIfTheStreamHasALifecycle(bool hasLifecycle)
    {
        _lifecycleOfTheStream = hasLifecycle ? new { data_retention = "1d" } : null;

        var findings = await FindAsync([Year, Template("events", Uses("year"))], [Template("events", "{}")]);

        Assert.Equal(hasLifecycle ? ["template-events: events"] : [], findings);
    }

    private static string Uses(string policy) => $"{{'index.lifecycle.name':'{policy}'}}";

    private static Definition Policy(string name, string age) =>
        Define(Kind.Ilm, name, $$"""{'policy':{'phases':{'delete':{'min_age':'{{age}}','actions':{'delete':{} } } } } }""");

    private static Definition Component(string name, string settings) =>
        Define(Kind.Component, name, $$"""{'template':{'settings':{{settings}} } }""");

    private static Definition Template(string name, string settings, string? component = null, int priority = 200)
    {
        var fields = $"'index_patterns':['events-*'],'priority':{priority},'composed_of':[{(component is null ? "" : $"'{component}'")}]";
        return Define(Kind.Template, name, $$"""{ {{fields}},'template':{'settings':{{settings}} } }""");
    }

    private static Definition Define(Kind kind, string name, string json) => new(new(kind, name), JsonNode.Parse(json.Replace('\'', '"'))!);

    private Task<List<string>> FindAsync(Definition[] stored, Definition[] wanted) => FindChangesAsync(
        stored, [.. wanted.Select(each => new Change(Verb.Update, each.Id, each, stored.FirstOrDefault(old => old.Id == each.Id), null))]);

    /// <returns>For each finding, the beginning of its consent's name, and the names of its causes.</returns>
    private async Task<List<string>> FindChangesAsync(Definition[] stored, Change[] changes)
    {
        using var node = new ScriptedNode(request => new(200, JsonSerializer.Serialize(ResponseTo(request.Path.Split('?')[0]))));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var data = new ExistingData(new ElasticsearchClient(http, [node.Address]), default);

        var findings = await new GoverningChanges(data, stored.ToDictionary(each => each.Id), changes).FindAsync([]);

        return findings.ConvertAll(each => $"{each.Change.Id}: {string.Join(' ', each.Causes.Select(cause => cause.Id.Name))}");
    }

    private object ResponseTo(string path) => path switch
    {
        "/*,-.*/_settings" => Named(PlainIndex, new { settings = Named("index.lifecycle.name", _policyOfTheIndex ?? "") }),
        "/_cluster/state/metadata" =>
            new { metadata = new { data_stream = new { data_stream = Named(Stream, new { lifecycle = _lifecycleOfTheStream }) } } },
        "/_cluster/state/metadata/.*" => new { },
        _ => new
        {
            aliases = Array.Empty<object>(),
            data_streams = new[] { new { name = Stream, backing_indices = new[] { BackingIndex } } },
        },
    };

    private static Dictionary<string, object> Named(string name, object value) => new() { [name] = value };
}
