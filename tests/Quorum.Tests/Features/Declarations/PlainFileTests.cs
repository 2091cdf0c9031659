using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Known;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

/// <summary>Tests plain-text files for synonyms and search templates, and file name suffixes that resemble a profile name.</summary>
public sealed class PlainFileTests : IDisposable
{
    private static readonly string Cases = Path.Combine(Repository.Root, "tests", "cases", "plan-cases");
    private static readonly ProfileNames StagingProfile = new(["local", "prod", "staging"], ["staging"]);

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Synonyms_OneRuleALine_AreASetWithoutTheComments()
    {
        var set = Assert.Single(Read(Path.Combine(Cases, "plain-synonyms")));

        Assert.Equal("synonym set shop", $"{set.Id}");
        Assert.Equal(["couch, sofa", "tee shirt => t-shirt"], RulesOf(set));
    }

    [Theory]
    [InlineData("shop.txt", "", "television number @, tv @", "\r\n", "")]
    [InlineData("shop.json", """{"synonyms_set":[""", """{ "id": "rule-@", "synonyms": "television number @, tv @" }""", ",\n", "]}")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Synonyms_UpToTenThousand_FitInEitherForm(string file, string start, string rule, string separator, string end)
    {
        Write(10_000);
        Assert.Equal(10_000, RulesOf(Assert.Single(Read())).Count());

        Write(10_001);
        Assert.Contains("more than 10000 rules", Refusal());

        void Write(int count)
        {
            var rules = Enumerable.Range(0, count).Select(number => rule.Replace("@", $"{number}"));
            _root.Write($"cluster/synonyms/{file}", start + string.Join(separator, rules) + end);
        }
    }

    [Theory]
    [InlineData("synonyms/a.txt", "\uFEFF# a\r\n\r\na => b => c", "a.txt line 3: the rule has a blank term")]
    [InlineData("synonyms/a.txt", " \n", "a.txt line 1: ")]
    [InlineData("ilm/a.txt", "a, b", "if it is a synonym set, move it to synonyms/")]
    [InlineData("scripts/a.mustache", "{{#a}}{{/a}}\n\n{{#a}}", "a.mustache line 3: {{#a}} is never closed")]
    [InlineData("scripts/a.mustache", "{{#a}}\n{{/b}}", "line 2: {{/b}} does not close {{#a}}")]
    [InlineData("scripts/a.mustache", "\n{{words}\n{{#a}}{{/a}}", "line 2: the tag {{words is never closed")]
    [InlineData("scripts/a.mustache", "{{/b}}", "{{/b}} closes no section")]
    [InlineData("scripts/a.mustache", "{{a}}\n{{b", "line 2: a tag is never closed")]
    [InlineData("scripts/a.mustache", "{\"a\":{{{#b}}1{{/b}}}}", "three braces")]
    [InlineData("scripts/a.json", "{\"script\":{\"lang\":\"mustache\",\"source\":{\n\"a\":\n\"{{#b}}\"}}}", "a.json line 3: {{#b}}")]
    public void File_WithAFault_IsRefusedAtItsLine(string file, string text, string expectedText)
    {
        _root.Write($"cluster/{file}", text);

        Assert.Contains(expectedText, Refusal());
    }

    [Fact]
    public void Template_InYamlWithAnOpenSection_IsRefusedAtThatLine() => Assert.Contains(
        "find.yml line 5: {{#words}} is never closed",
        Assert.Throws<StageException>(() => Read(Path.Combine(Cases, "broken-template"))).Message);

    [Theory]
    [InlineData("""{"query":{{#toJson}}query{{/toJson}}}""")]
    [InlineData("""{"a":"{{#join delimiter='||'}}dates{{/join delimiter='||'}}","b":{"c":{{{raw}}}}}""")]
    [InlineData("""{"from":"{{from}}{{^from}}0{{/ from }}" {{! a note }} }""")]
    [InlineData("""{{=( )=}} {"a":"(b)", "c":"{{#d"}""")]
    public void Template_ThatCompiles_HasNoFault(string template) => Assert.Null(MustacheSyntax.Check(template));

    /// <summary>
    /// Correctly nested Mustache sections pass the check. If any section tag is removed, the check fails and points to a tag in the text.
    /// </summary>
    [Fact]
    public void Templates_Generated_FailExactlyWhenASectionsTagIsMissing()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var parts = Section(depth: 3).ToList();
            Assert.Null(MustacheSyntax.Check(string.Concat(parts)));

            var tags = parts.Index().Where(part => part.Item is ['{', '{', '#' or '^' or '/', ..]).ToArray();
            parts.RemoveAt(random.GetItems(tags, 1)[0].Index);
            var broken = string.Concat(parts);
            var syntaxError = MustacheSyntax.Check(broken);
            Assert.NotNull(syntaxError);
            Assert.StartsWith(syntaxError.Tag, broken[syntaxError.Offset..]);
        }

        IEnumerable<string> Section(int depth)
        {
            var name = $"n{random.Next(3)}";
            var inner = Enumerable.Range(0, random.Next(depth + 1)).SelectMany(_ => Section(depth - 1));
            return ["{{" + "#^"[random.Next(2)] + name + "}}", "{ \"a\": {{b}}}", .. inner, "{{/" + name + "}}"];
        }
    }

    [Theory]
    [InlineData("scripts/a.mustache")]
    [InlineData("synonyms/a.txt")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void File_OfAnySigns_IsReadOrRefused(string file)
    {
        string[] fragments = ["{{", "}}", "{", "}", "#", "/", "^", "=", "=>", ",", "a", " ", "\n", "\r", "\0", "ä"];
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var text = string.Concat(random.GetItems(fragments, random.Next(12)));
            _root.Write($"cluster/{file}", text);

            var failure = Record.Exception(() => Assert.Single(Read()));
            Assert.True(failure is null or StageException, $"{text}: {failure}");
        }
    }

    [Theory]
    [InlineData("keep.production", "applies to all profiles, and its definition is named keep.production → did you mean prod?")]
    [InlineData("keep.stage", "did you mean staging?")]
    [InlineData("keep.dev", "the profiles are local, prod, staging")]
    [InlineData("keep.products", null)]
    public void Name_ThatEndsLikeAProfile_IsRefused(string name, string? expectedText)
    {
        _root.Write($"cluster/ilm/{name}.json", """{"policy":{"phases":{}}}""");

        if (expectedText is null) Assert.Equal(name, Assert.Single(Read()).Id.Name);
        else Assert.Contains(expectedText, Assert.Throws<StageException>(() => Read()).Message);
    }

    private static IEnumerable<string> RulesOf(Definition set) =>
        set.Body["synonyms_set"]!.AsArray().Select(rule => $"{rule!["synonyms"]}");

    private IReadOnlyList<Definition> Read(string? root = null) =>
        ClusterFolder.Read(root ?? _root.Path, new(8, 19, 21), StagingProfile);

    private string Refusal() => Assert.Throws<StageException>(() => Read()).Message;
}
