using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>Generates ingest pipelines, and pairs of a component template and an index template that uses it.</summary>
internal sealed class TemplateSamples(RandomChoices random)
{
    /// <summary>
    /// Generates a component template that defines an analyzer, and an index template that uses the analyzer. Either may contain a
    /// deliberate mistake.
    /// </summary>
    public (JsonObject Component, JsonObject Template) ComponentAndTemplate(string name)
    {
        var analyzer = random.Pick(["titles", "headings"]);
        var definition = random.Value("{'tokenizer': 'standard'}", "{'tokenizer': 'standart'} | {'type': 'nothing'}");
        var settings = random.Object(("number_of_shards", 40, () => random.Value("1 | '2'", "0 | 'two'")));
        settings[$"analysis.analyzer.{analyzer}"] = definition;

        var component = new JsonObject { ["settings"] = settings, ["mappings"] = Mappings(analyzer) };
        var template = random.Object(
            ("mappings", 90, () => Mappings(analyzer)),
            ("settings", 30, () => random.Value("{'index': {'number_of_shards': 3}}", "{'refresh_interval': 5}")),
            ("aliases", 20, () => random.Value($"{{'{name}-all': {{}}}}", "{'_all': {}}")));
        return (new() { ["template"] = component }, new()
        {
            ["index_patterns"] = new JsonArray($"{name}-x*"),
            ["composed_of"] = new JsonArray(name),
            ["template"] = template,
        });
    }

    // The samples contain no valid processor, because the test nodes have no ingest processors and would reject it.
    public JsonObject Pipeline() => random.Object(
        ("processors", 95, () => random.Value("[]", "[{'nothing': {}}] | ['set'] | {}")),
        ("description", 50, () => random.Value("'tidies'", "5 | ['a']")),
        ("version", 40, () => random.Value("1", "'one'")),
        ("on_failure", 10, () => random.Value("[]", "[{'nothing': {}}]")));

    private JsonObject Mappings(string analyzer) => new()
    {
        ["properties"] = random.Object(
            ("title", 70, () => random.Value(
                $"{{'type': 'text', 'analyzer': '{analyzer}'}}",
                "{'type': 'text', 'analyzer': 'other'} | {'type': 'string'}")),
            ("shelf", 50, () => random.Value(
                "{'type': 'keyword', 'ignore_above': 100} | {'type': 'integer'} "
                + "| {'properties': {'row': {'type': 'byte'}}} "
                + "| {'properties': {'room': {'type': 'keyword'}}}",
                "{'type': 'keyword', 'ignore_abov': 100} | {'type': 'integer', 'analyzer': 'standard'} | 'keyword'"))),
    };
}
