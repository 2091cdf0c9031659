using CsCheck;
using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

/// <summary>What people type or paste into <c>cluster/</c> has the effect that they mean, or is refused with advice that works.</summary>
public sealed class TypedFileTests : IDisposable
{
    private const string Script = """{ "script": { "lang": "mustache", "source": "{ \"size\": {{size}} }" } }""";
    private const string SynonymSet = "{\n  \"synonyms_set\": [\n    { \"synonyms\": \"couch, sofa\" }, // ours\n  ]\n}";
    private const string Pipeline = "{\n  \"processors\": [{ \"script\": { \"source\": \"\"\"\n ctx.a = 1 \"\"\" } }]\n}";
    private const string Policy = "name: daily\nschedule: 0 30 1 * * ?\nrepository: quorum\nconfig:\n  ";

    private readonly TempFolder _root = new();

    public static TheoryData<string, string, string> WrongRules => new()
    {
        { "couch;sofa", "commas", "couch, sofa" },
        { "couch; sofa, settee", "commas", "couch, sofa, settee" },
        { "tl;dr, summary", @"\;", @"tl\;dr, summary" },
        { "couch\tsofa", "commas", "couch, sofa" },
        { "couch | sofa", "commas", "couch, sofa" },
        { "沙发，长椅", "commas", "沙发, 长椅" },
        { "tee shirt -> t-shirt", "=>", "tee shirt => t-shirt" },
        { "tee, tee shirt → t-shirt", "=>", "tee, tee shirt => t-shirt" },
        { "tee shirt = t-shirt", "=>", "tee shirt => t-shirt" },
        { "couch, sofa # furniture", "a line of its own", "# furniture\ncouch, sofa" },
        { "couch, sofa // furniture", "a line of its own", "# furniture\ncouch, sofa" },
    };

    public void Dispose() => _root.Dispose();

    [Theory, MemberData(nameof(WrongRules))]
    public void SynonymRule_WithoutItsEffect_IsRefusedWithTheRightForm(string wrong, string advice, string right)
    {
        const string imageFile = "config/analysis/synonyms.txt";
        using var image = new TeamFolder();
        string[] refusals =
        [
            Refusal("synonyms/a.txt", $"tv, television\n{wrong}"),
            Refusal("synonyms/a.yml", $"synonyms_set:\n- synonyms: '{wrong}'"),
            image.Write(imageFile, $"tv, television\n{wrong}").Refusal(),
        ];

        Assert.All(refusals, refusal => Assert.Contains(advice, refusal.Split(" line 2: ")[1].Split(" → ")[1]));
        Read("synonyms/a.txt", right);
        Assert.Empty(image.Write(imageFile, right).Read().Warnings);
    }

    [Theory]
    [InlineData("c#, c sharp\nhashtag, #tag\n# a; b -> c # d")]
    [InlineData("\tcouch,\tsofa\t\ntee\t=>\tt-shirt")]
    [InlineData("r&amp;d, research\n;), wink\n->, arrow\ne=mc2, relativity\na->b => pointer")]
    [InlineData("put up, post\ncurl, wave\nget _all, everything")]
    public void SynonymRule_WithSuchSignsInItsTerms_IsAccepted(string rules) => Read("synonyms/a.txt", rules);

    [Theory]
    [InlineData("scripts/a.mustache", "PUT _scripts/a\n", Script)]
    [InlineData("scripts/a.mustache", "", Script)]
    [InlineData("synonyms/a.txt", "# ours\n\nPUT /_synonyms/a\n", SynonymSet)]
    [InlineData("synonyms/a.txt", "", SynonymSet)]
    [InlineData("ingest/a.yml", "// ours\nput _ingest/pipeline/a\n", Pipeline)]
    public void ConsoleRequest_InAnyKindOfFile_IsReadAsInJson(string file, string requestLine, string body) =>
        Assert.Equal(Read(Path.ChangeExtension(file, "json"), body), Read(file, requestLine + body));

    [Theory]
    [InlineData("ingest/a.json", $"PUT _ingest/pipeline/a\n{Pipeline}\nPUT _ingest/pipeline/b\n{Pipeline}", "line 6: .*second request")]
    [InlineData("ingest/a.yml", $"DELETE _ingest/pipeline/a\nPUT _ingest/pipeline/a\n{Pipeline}", "line 2: .*second request")]
    [InlineData("ingest/a.json", $"PUT _ingest/pipeline/a\n{Pipeline}\nPOST books/_doc\n{{}}", "line 6: .*second request")]
    [InlineData("ingest/a.json", $"{Pipeline}\n{Pipeline}", "line 5: .*second")]
    [InlineData("ingest/a.json", $"curl -XPUT \"http://localhost:9200/_ingest/pipeline/a\" -d'\n{Pipeline}'", "line 1: .*curl command")]
    [InlineData("scripts/a.mustache", $"curl -X PUT localhost:9200/_scripts/a -d'{Script}'", "line 1: .*curl command")]
    [InlineData("synonyms/a.txt", $"curl \"localhost:9200/_synonyms/a\" -d'{SynonymSet}'", "line 1: .*curl command")]
    [InlineData("scripts/a.mustache", "GET shop/_search\n{ \"query\": {} }", "line 1: .*request")]
    [InlineData("ingest/a.json", $"```json\n{Pipeline}\n```", "line 1: .*Markdown")]
    [InlineData("ingest/a.yml", "```yaml\nprocessors: []\n```", "line 1: .*Markdown")]
    public void Paste_OfMoreThanOneBody_IsRefusedWithItsCause(string file, string text, string cause) =>
        Assert.Matches(cause, Refusal(file, text));

    [Theory]
    [InlineData("a.json", @"C:\Program Files", "backslash", @"C:\\Program Files")]
    [InlineData("a.json", @"C:\users", "backslash", @"C:\\users")]
    [InlineData("a.json", @"C:\Übung", "backslash", @"C:\\Übung")]
    [InlineData("a.yml", @"C:\Dokumente", "backslash", @"C:\\Dokumente")]
    [InlineData("a.json", "two\nlines", "triple quotes", "\"\"two\nlines\"\"")]
    public void String_ThatIsNotEscaped_IsRefusedWithItsCause(string file, string wrong, string cause, string right)
    {
        Assert.Contains(cause, Refusal($"ingest/{file}", PipelineWith(wrong)));
        Read($"ingest/{file}", PipelineWith(right));

        static string PipelineWith(string description) => $$"""{ "description": "{{description}}", "processors": [] }""";
    }

    [Theory]
    [InlineData("users.yml", "anna:\n  read: [“shop-*”]")]
    [InlineData("users.yml", "anna:\n  read: [“shop-*, orders-*”]")]
    [InlineData("users.yml", "beats:\n  append: ‘logs-*’")]
    [InlineData("users.yml", "anna:\n  read: [shop–*]")]
    [InlineData("users.yml", "anna:\n  read: [shop-\u200B*]")]
    [InlineData("users.yml", "anna:\n  roles: [“viewer”]")]
    [InlineData("roles/a.yml", "indices:\n- { privileges: [read], names: [“a-*, b-*”] }")]
    [InlineData("roles/a.yml", "indices:\n- { privileges: [read], names: a, field_security: { grant: '*', except: [“b, c”] } }")]
    [InlineData("index-templates/a.yml", "priority: 500\nindex_patterns: [“shop-*, orders-*”]")]
    [InlineData("index-templates/a.json", "{ \"priority\": 500,\n\"index_patterns\": [\"shop–*\"] }")]
    [InlineData("settings.yml", "# ours\naction.auto_create_index: “shop-*”")]
    [InlineData("settings.json", "{\n\"action.auto_create_index\": \"shop–*\" }")]
    [InlineData("slm/a.yml", $"{Policy}indices: [„shop-*, orders-*“]")]
    public void Pattern_WithAPastedCharacter_IsRefusedUntilItIsTypedAgain(string file, string text)
    {
        Assert.Matches(@"line [25]: .*(curly|pasted).* → .*(straight|type)", Refusal(file, text));

        var typed = string.Concat(text.Select(ch => ch switch { '–' => "-", '\u200B' => "", > '~' => "'", _ => $"{ch}" }));
        Read(file, typed.Replace(", orders", "', 'orders").Replace(", b-", "', 'b-"));
    }

    [Fact]
    public void CurlyQuotes_ThatAreMeantAsText_AreAccepted() =>
        Read("ingest/a.yml", "description: '“ours”'\nprocessors:\n- set: { field: a, value: “Fast” delivery }");

    [Theory]
    [InlineData("indicies: [shop-*]", "indicies is unknown.*indices", "indices: [shop-*]")]
    [InlineData("include_global_sate: false", "include_global_state", "include_global_state: false")]
    [InlineData("indices: shop-*, orders-*", "space.*separate list item", "indices: [shop-*, orders-*]")]
    [InlineData("indices: shop-* orders-*", "space", "indices: shop-*,orders-*,-shop-old")]
    [InlineData("indices: ['shop-*,orders-*']", "comma.*separate list item", "indices: [shop-*, orders-*]")]
    [InlineData("partial: perhaps", "true or false", "partial: true")]
    [InlineData("feature_states: none", "not a list", "feature_states: [none]")]
    public void SnapshotConfig_WithoutItsEffect_IsRefused(string wrong, string refusal, string right)
    {
        Assert.Matches($"line 5: .*{refusal}", Refusal("slm/a.yml", Policy + wrong));
        Read("slm/a.yml", Policy + right);
    }

    [Theory]
    [InlineData("read: shop-*", "read: [shop-*]")]
    [InlineData("read: shop-*, orders-*", "read: [shop-*, orders-*]")]
    [InlineData("append: logs-*", "append: [logs-*]")]
    [InlineData("roles: viewer", "roles: [viewer]")]
    [InlineData("application: yes", "application: true")]
    [InlineData("monitoring: On", "monitoring: true")]
    [InlineData("read: [a]\n  monitoring: no", "read: [a]")]
    [InlineData("read: [a]\n  own_password: yes", "read: [a]\n  own_password: true")]
    [InlineData("read: [a]\n  api_key: on", "read: [a]\n  api_key: true")]
    public void User_InAnotherSpelling_IsTheSame(string typed, string clean) =>
        Assert.Equal(Read("users.yml", $"anna:\n  {clean}"), Read("users.yml", $"anna:\n  {typed}"));

    [Theory]
    [InlineData("")]
    [InlineData("# nobody yet\n")]
    [InlineData("anna:\n  read:\n")]
    [InlineData("anna:\n  read: { shop: all }\n")]
    [InlineData("anna:\n  application: no\n")]
    public void Users_WithoutAClearMeaning_AreRefused(string text) => Refusal("users.yml", text);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Paste_OfAnyPieces_IsReadOrRefused()
    {
        var files = Gen.OneOf<string>("scripts/a.mustache", "synonyms/a.txt", "ingest/a.yml", "ingest/a.json");
        var pieces = Gen.OneOf<string>(
            "PUT _a", "GET a/_b", "curl -X", "{", "}", "\"", "\"\"\"", "\\", "\\u", "\n", "#", "/*", "“", "”", Script);

        Gen.Select(files, pieces.Array[0, 8]).Seeded().Sample(
            (file, parts) => Record.Exception(() => Read(file, string.Concat(parts))) is null or StageException, iter: 1000, threads: 1);
    }

    private string Read(string file, string text)
    {
        _root.Write($"cluster/{file}", text);
        try
        {
            return $"{Assert.Single(ClusterFolder.Read(_root.Path, new(8, 19, 21))).Body}";
        }
        finally
        {
            File.Delete(_root[$"cluster/{file}"]);
        }
    }

    private string Refusal(string file, string text) => Assert.Throws<StageException>(() => Read(file, text)).Message;
}
