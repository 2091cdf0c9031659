using System.Text.Json.Nodes;
using CsCheck;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Known;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

/// <summary>Text from another format or another tool is read as its author means it, or is refused with its real cause.</summary>
public sealed class MisreadTextTests : IDisposable
{
    private const string Pipeline = """{ "processors": [] }""", Index = """{ "mappings": { "properties": {} } }""";
    private const string Script = """{ "script": { "lang": "painless", "source": "1" } }""";
    private const string Policy = "name: daily\nrepository: quorum\n", Nightly = $"{Policy}schedule: 0 30 1 * * ?\n";
    private const string Role = "indices:\n- privileges: [read]\n  names: ";

    private readonly TempFolder _root = new();

    private Version _version = new(8, 19, 21);

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("scripts/notes-search.mustache", "{}", 1)]
    [InlineData("scripts/notes.mustache", "{}", 1)]
    [InlineData("synonyms/licenses.txt", "a, b", 1)]
    [InlineData("synonyms/Todo-words.txt", "a, b", 1)]
    [InlineData("synonyms/notes.txt", "a, b", 0)]
    [InlineData("synonyms/Readme", "a, b", 0)]
    [InlineData("synonyms/LICENSE-MIT.txt", "a, b", 0)]
    [InlineData("synonyms/notes-of-ada.MD", "a, b", 0)]
    public void File_NamedLikeANote_IsOneOnlyWithTheBareWordOrInCapitals(string file, string text, int definitions) =>
        Assert.Equal(definitions, ReadAll(file, text).Count);

    [Theory]
    [InlineData("{\n  # ours, with {{#a}}\n  \"size\": {{size}} # too\n}", "{\n  \n  \"size\": {{size}} \n}")]
    [InlineData("""{ "a": [1, 2,], "b": "{{b}}", }""", """{ "a": [1, 2], "b": "{{b}}" }""")]
    [InlineData("{ \"a\": 1, // one\n # two\n}", "{ \"a\": 1 // one\n \n}")]
    [InlineData("{ \"a\": \"\"\"say \"{{&b}}\"\n\\d\"\"\" }", "{ \"a\": \"say \\\"{{&b}}\\\"\\n\\\\d\" }")]
    [InlineData("# ours\n{\u00A0\"a\": \"b\u00A0c\" }", "\n{ \"a\": \"b\u00A0c\" }")]
    public void SearchTemplate_InConsolesSyntax_IsStoredAsJson(string pasted, string stored)
    {
        var inYaml = $"script:\n  lang: mustache\n  source: |-\n    {pasted.Replace("\n", "\n    ")}";

        Assert.Equal(stored, SourceOf("scripts/a.mustache", pasted));
        Assert.Equal(stored, SourceOf("scripts/a.yml", inYaml));
    }

    [Theory]
    [InlineData("""{ "a": "#1, ] // {{b}}", "c": [{{#d}}"{{.}}"{{^last}},{{/last}}{{/d}}] /* # */ }""")]
    [InlineData("""{ "a": "{{#join delimiter='"#'}}b{{/join delimiter='"#'}}", "b": "" }""")]
    [InlineData("""{ {{=( )=}} (#a)"b": 1(/a) }""")]
    [InlineData("{{name}} has error #3, ]")]
    public void SearchTemplate_ThatWorksAsItIs_KeepsItsText(string template) =>
        Assert.Equal(template, SourceOf("scripts/a.mustache", template));

    [Fact]
    public void SearchTemplate_WithConsolesSyntaxAnywhere_RendersTheSameJson()
    {
        var gap = Gen.OneOf<string>("", " ", "\n", "\u00A0", " # \"\"\" {{/a}} ,]\n").Array[0, 3].Select(string.Concat);
        var text = Gen.OneOf<string>("a", "#", "//", "\" ", "\\", "\n", ",]", "ä", "{{x}}", "'").Array[0, 5].Select(string.Concat);

        Gen.Select(gap.Array[9], text).Seeded().Sample(
            (gaps, value) =>
            {
                string[] tokens = ["{", "\"a\"", ":", "[", $"\"\"\"{value}\"\"\"", ",", "]", ",", " }"];
                var source = SourceOf("scripts/a.mustache", string.Concat(tokens.Zip(gaps, (token, after) => token + after)));
                return $"{JsonNode.Parse(source)!["a"]!.AsArray().Single()}" == value && MustacheSyntax.Check(source) is null;
            },
            iter: 200,
            threads: 1);
    }

    [Theory]
    [InlineData("// ours\n{ \"description\": \"a\", \"processors\": [] }")]
    [InlineData("/* ours */ { \"description\": \"a\", \"processors\": [], }")]
    [InlineData("{ // ours\n \"description\": \"\"\"a\"\"\", \"processors\": [] }")]
    [InlineData("description: a\n\t\nprocessors: []")]
    [InlineData("description: a\n\t# ours\nprocessors: []\n \t")]
    public void YamlFile_WithConsolesJsonOrHarmlessTabs_IsRead(string text) =>
        Assert.Equal(Read("ingest/a.yml", "description: a\nprocessors: []"), Read("ingest/a.yml", text));

    [Theory]
    [InlineData("synonyms/a.txt", "a, b\n// couch, sofa", "#", "a, b\n# couch, sofa")]
    [InlineData("synonyms/a.txt", "a, b\n/* couch, sofa */", "#", "a, b\n# couch, sofa")]
    [InlineData("synonyms/a.txt", "a, b\n-- couch, sofa", "#", "a, b\n# couch, sofa")]
    [InlineData("synonyms/a.txt", "a, b\ncouch, sofa //ours", "line of its own", "a, b\n# ours\ncouch, sofa")]
    [InlineData("synonyms/a.txt", "\n```text\na, b\n```", "Markdown", "a, b")]
    [InlineData("synonyms/a.yml", "synonyms_set:\n- synonyms: '// couch, sofa'", "#", "synonyms_set: []\n# - synonyms: couch, sofa")]
    [InlineData("scripts/a.mustache", "\n```json\n{}\n```", "Markdown", "{}")]
    [InlineData("users.yml", "ada:\n  read: shop-* // ours", "#", "ada:\n  read: shop-* # ours")]
    [InlineData("settings.yml", "\naction.auto_create_index: a* // ours", "#", "action.auto_create_index: a* # ours")]
    [InlineData("ingest/a.yml", "\n// ours\nprocessors: []", "#", "# ours\nprocessors: []")]
    public void CommentOrFence_OfAnotherFormat_IsRefusedAtItsLine(string file, string wrong, string advice, string right)
    {
        Assert.Matches($"line 2: .*{advice}", Refusal(file, wrong));
        Read(file, right);
    }

    [Fact]
    public void Slashes_InAScriptOrAnAddress_AreNoYamlComment() =>
        Read("ingest/a.yml", "description: see https://example.org\nprocessors:\n- script:\n    source: ctx.a = 1 // ours");

    [Theory]
    [InlineData("users.yml", "ada:\n  read: ")]
    [InlineData("users.yml", "beats:\n  append: ")]
    [InlineData("roles/a.yml", Role)]
    [InlineData("index-templates/a.yml", "priority: 500\nindex_patterns: ")]
    [InlineData("slm/a.yml", $"{Nightly}config:\n  indices: ")]
    public void Patterns_OnLinesAreItems_AndWithAnotherSeparatorAreRefused(string file, string start)
    {
        var line = start.Count('\n') + 1;

        Assert.Equal(Read(file, $"{start}[shop-*, logs-*]"), Read(file, $"{start}|\n    shop-*\n\n    logs-*\n"));
        Assert.All(
            (string[])["shop-*+logs-*", "shop-*;logs-*", "books+films"],
            list => Assert.Matches($"line {line}: .* → .*separate list item", Refusal(file, start + list)));
        Assert.Contains("docs", Read(file, $"{start}c++docs"));
    }

    [Fact]
    public void Name_WithASeparatorInARole_IsAcceptedAsTheAdvisedExpression()
    {
        Assert.EndsWith("/a[+]b/", Refusal("users.yml", "ada:\n  read: a+b"));
        Read("users.yml", "ada:\n  read: /a[+]b/");
    }

    [Theory]
    [InlineData("users.yml", "ada:\n  roles: ", "[viewer, editor]")]
    [InlineData("roles/a.yml", "run_as: ", "[viewer, editor]")]
    [InlineData("index-templates/a.yml", "index_patterns: a\ncomposed_of: ", "[viewer, editor]")]
    [InlineData("settings.yml", "action.auto_create_index: ", "viewer,editor")]
    public void Names_OnLines_AreItems(string file, string start, string list) =>
        Assert.Equal(Read(file, start + list), Read(file, $"{start}|\n    viewer\n    editor\n"));

    [Theory]
    [InlineData("roles/a.json", """{ "indices": [{ "privileges": ["read"], "names": ["@"] }] }""", @"a-*\tb-*", "a-*")]
    [InlineData("indices/a.json", """{ "mappings": { "properties": { "a": { "type": "@" } } } }""", "TEXT", "text")]
    [InlineData("indices/a.json", """{ "mappings": { "properties": { "a": { "type": "@" } } } }""", " text ", "text")]
    public void Name_AsASpreadsheetLeavesIt_IsRefused(string file, string text, string wrong, string right)
    {
        Assert.Matches("line 1: .* → (type it again|did you mean text)", Refusal(file, text.Replace("@", wrong)));
        Read(file, text.Replace("@", right));
    }

    [Fact]
    public void AutoCreatePatterns_WithAnotherSeparator_AreRefused()
    {
        Assert.Contains("commas", Refusal("settings.yml", "action.auto_create_index: +shop-*;-logs-*"));
        Read("settings.yml", "action.auto_create_index: +shop-*,-logs-*, +books");
    }

    [Theory]
    [InlineData("ingest", $"PUT _ingest/pipeline/web-access\n{Pipeline}")]
    [InlineData("ingest", $"put /_ingest/pipeline/web-access?pretty\n{Pipeline}")]
    [InlineData("ingest", $$"""{ "web-access": {{Pipeline}} }""")]
    [InlineData("scripts", $"POST _scripts/web-access/score\n{Script}")]
    [InlineData("scripts", """{ "_id": "web-access", "found": true, "script": { "lang": "painless", "source": "1" } }""")]
    [InlineData("component-templates", """{"component_templates":[{ "name": "web-access", "component_template": {"template":{}} }]}""")]
    [InlineData("roles", """{ "web-access": { "cluster": [] } }""")]
    [InlineData("indices", $"PUT /web-access\n{Index}")]
    [InlineData("indices", $$"""{ "web-access": {{Index}} }""")]
    public void PastedName_ThatIsNotTheFiles_IsRefusedWithBoth(string folder, string text)
    {
        Assert.All(
            (string[])["json", "yml"],
            extension => Assert.Matches("line 1: .*web-access.* web ", Refusal($"{folder}/web.{extension}", text)));
        Assert.Equal(Read($"{folder}/web-access.json", text), Read($"{folder}/web.json", text.Replace("web-access", "web")));
    }

    [Theory]
    [InlineData("ingest/a@b.json", $"PUT _ingest/pipeline/a%40b\n{Pipeline}")]
    [InlineData("ingest/web.json", $$"""GET _ingest/pipeline/w*{{"\n"}}{ "web": {{Pipeline}} }""")]
    [InlineData("indices/books.json", $"PUT books-1\n{Index}")]
    [InlineData("indices/books.yml", $$"""GET /books{{"\n"}}{ "books-2": {{Index}} }""")]
    public void PastedName_ThatMeansTheFiles_IsAccepted(string file, string text) => Read(file, text);

    [Theory]
    [InlineData("action.auto_create_index: yes", "true")]
    [InlineData("action.auto_create_index: Off", "false")]
    [InlineData("action.auto_create_index: 'yes'", "yes")]
    [InlineData("action.destructive_requires_name: on", "true")]
    [InlineData("logger.org.elasticsearch.discovery: off", "off")]
    public void Setting_WithAnOldBoolean_MeansWhatItMeansInElasticsearchYml(string text, string value) =>
        Assert.Equal(value, Read("settings.yml", text));

    [Theory]
    [InlineData("synonyms/a.txt", "tee@shirt,@top")]
    [InlineData("synonyms/a.json", """{ "synonyms_set": [{ "synonyms": "tee@shirt,@top" }] }""")]
    public void Synonym_WithANoBreakSpace_HasASpace(string file, string text) =>
        Assert.Equal(Read(file, text.Replace('@', ' ')), Read(file, text.Replace('@', '\u00A0')));

    [Fact]
    public void SnapshotPolicy_ThatNamesASystemIndex_IsRefusedFromVersion8()
    {
        const string config = $"{Nightly}config:\n  indices: ";

        Assert.Matches(@"line 5: \.security-7 .* → .*feature_states", Refusal("slm/a.yml", $"{config}[books, .security-7]"));
        Assert.Contains(".kibana_8.19.0_001", Refusal("slm/a.yml", $"{config}books,.kibana_8.19.0_001"));
        Read("slm/a.yml", $"{config}[books, .security-*, .kibana-event-log-1]\n  feature_states: [security]");
        _version = new(7, 17, 29);
        Read("slm/a.yml", $"{config}[books, .security-7]");
    }

    [Theory]
    [InlineData("0 0/50 * * * ?", true)]
    [InlineData("0 0,55 0,23 * * ?", true)]
    [InlineData("0 0/45 * * * ?", false)]
    public void Schedule_WithUnevenGaps_IsJudgedByTheShortest(string schedule, bool isRefused)
    {
        var refusals = new DefinitionValidator(new(), ReadAll("slm/a.yml", $"{Policy}schedule: {schedule}")).Refusals;

        Assert.Equal(isRefused, refusals.Exists(refusal => refusal.Contains("less than 15m apart")));
    }

    [Fact]
    public void Schedule_AsAnInterval_NeedsVersion816()
    {
        _version = new(8, 15, 5);
        Assert.Matches(@"line 3: .*8\.16.* → .*0 0 0/6 \* \* \?", Refusal("slm/a.yml", $"{Policy}schedule: 6h"));
        Read("slm/a.yml", $"{Policy}schedule: 0 0 0/6 * * ?");

        _version = new(8, 16, 0);
        Read("slm/a.yml", $"{Policy}schedule: 6h");
    }

    [Theory]
    [InlineData("False", "False.*false", "false")]
    [InlineData("None", "None.*null", "null")]
    [InlineData("NaN", "NaN.*quotes", "\"NaN\"")]
    [InlineData("-Infinity", "-Infinity.*quotes", "\"-Infinity\"")]
    [InlineData("012345678901", "012345678901.*quotes", "\"012345678901\"")]
    [InlineData("0815", "begins with 0.*quotes", "815")]
    [InlineData("hunter2", "a word.*quotes", "\"hunter2\"")]
    public void Word_ThatJsonLacks_IsNamedUnlessItMayBeASecret(string wrong, string cause, string right)
    {
        var refusal = Refusal("ingest/a.json", PipelineWith(wrong));

        Assert.Matches($"line 2: .*{cause}", refusal);
        Assert.DoesNotMatch("hunter2|0815", refusal);
        Read("ingest/a.json", PipelineWith(right));

        static string PipelineWith(string value) => $$"""{ "processors": [],{{"\n"}}"_meta": { "a": {{value}} } }""";
    }

    [Theory]
    [InlineData("ingest/a.json", $"PUT /_ingest/pipeline/a HTTP/1.1\n{Pipeline}")]
    [InlineData("ingest/a.yml", $"PUT /_ingest/pipeline/a HTTP/1.1\n{Pipeline}")]
    [InlineData("scripts/a.mustache", $"PUT /_scripts/a HTTP/1.1\n{Script}")]
    public void RequestLine_WithItsProtocol_IsRefusedForThatWord(string file, string text)
    {
        Assert.Matches("line 1: .*HTTP/1.1.*delete", Refusal(file, text));
        Read(file, text.Replace("HTTP/1.1", ""));
    }

    [Theory]
    [InlineData(Index)]
    [InlineData($"PUT books\n{Index}")]
    [InlineData($$"""{ "books": {{Index}} }""")]
    public void Index_AmongTheTemplates_IsSentToItsFolder(string text)
    {
        var refusal = Refusal("index-templates/books.json", text);

        Assert.Contains("cluster/indices/", refusal);
        Assert.DoesNotContain("legacy", refusal);
        Read("indices/books.json", text);
    }

    private IReadOnlyList<Definition> ReadAll(string file, string text)
    {
        _root.Write($"cluster/{file}", text);
        try
        {
            return ClusterFolder.Read(_root.Path, new(_version.Major, _version.Minor, _version.Build));
        }
        finally
        {
            File.Delete(_root[$"cluster/{file}"]);
        }
    }

    private string Read(string file, string text) => $"{Assert.Single(ReadAll(file, text)).Body}";

    private string SourceOf(string file, string text) => $"{Assert.Single(ReadAll(file, text)).Body["script"]!["source"]}";

    private string Refusal(string file, string text) => Assert.Throws<StageException>(() => ReadAll(file, text)).Message;
}
