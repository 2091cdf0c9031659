using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Declarations;

/// <summary>
/// Tests synonym sets against a fake node. The node stores every set, but one of its shards fails to load a set that contains the word
/// "broken".
/// </summary>
public sealed class SynonymSetTests
{
    private static readonly Id SetId = new(Kind.Synonyms, "words");

    private string _stored = "";

    /// <summary>The expected results come from a real Elasticsearch 8.19.21 node.</summary>
    [Theory]
    [InlineData(true, "a|a,b|a=>|=>b|a,,b|a,|,|a=>b,,c")]
    [InlineData(false, "| |a, |a, =>b|a=>b=>c")]
    public void Rule_OfAnyForm_IsJudgedAsByANode(bool isValid, string rules) =>
        Assert.All(rules.Split('|'), rule => Assert.Equal(isValid, SynonymRules.IsValid(rule)));

    [Fact]
    public async Task Set_ThatAShardCannotLoad_IsReverted()
    {
        var client = new ElasticsearchClient(
            new(new StubHandler(RespondAsync)), [new("http://127.0.0.1:1")], new() { RoundPause = TimeSpan.Zero });
        var change = new Change(Verb.Update, SetId, SetOf("tv, broken"), SetOf("tv, television"), LastApplied: null);
        var applier = new Applier(client, client, new(null!, null!, client));

        var refused = await Assert.ThrowsAsync<StageException>(() => applier.ApplyAsync(new([change], []), default));

        Assert.Contains("synonym set words: 1 of 2 shards failed to load the synonyms", refused.Message);
        Assert.Contains("television", _stored);
    }

    [Theory]
    [InlineData("synonyms", """{"count":@,"synonyms_set":[{"id":@,"synonyms":@}]}""")]
    [InlineData("synonyms", """{"synonyms_set":@}""")]
    [InlineData("scripts", """{"found":@,"script":{"lang":@,"source":@}}""")]
    [InlineData("scripts", """{"script":{"lang":"mustache","source":@,"options":@,"params":@}}""")]
    public void File_WithAnyValues_IsReadOrRefused(string folder, string template)
    {
        string[] values = ["null", "1", "true", "\"\"", "\"a, b\"", "\"a, b\"", "[]", "[null]", "{}", "{}", """{"a":[1]}"""];
        var random = new Random(1);
        var root = Directory.CreateTempSubdirectory("quorum-fuzz-");
        var path = Path.Combine(root.CreateSubdirectory($"cluster/{folder}").FullName, "a.json");
        for (var round = 0; round < 300; round++)
        {
            var text = string.Concat(template.Select(symbol => symbol == '@' ? values[random.Next(values.Length)] : $"{symbol}"));
            File.WriteAllText(path, text);

            var failure = Record.Exception(() => Assert.Single(ClusterFolder.Read(root.FullName, new(8, 19, 21))));
            Assert.True(failure is null or StageException, $"{text}: {failure}");
        }

        root.Delete(recursive: true);
    }

    private async Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri!.AbsolutePath != SetId.Path) return new() { Content = new StringContent("{}") };

        _stored = await request.Content!.ReadAsStringAsync(cancellationToken);
        var failed = _stored.Contains("broken") ? 1 : 0;
        return new() { Content = new StringContent($$"""{"reload_analyzers_details":{"_shards":{"total":2,"failed":{{failed}} } } }""") };
    }

    private static Definition SetOf(string rule) => new(SetId, JsonNode.Parse($$"""{"synonyms_set":[{"synonyms":"{{rule}}"}]}""")!);
}
