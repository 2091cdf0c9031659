using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Text;
using Quorum.Features.Declarations;
using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Declarations;

public sealed class SourceFileTests
{
    private readonly Findings _findings = new("cluster");

    [Theory]
    [InlineData("[True, FALSE, Null, ~, yes, 'true']", """[true,false,null,null,"yes","true"]""")]
    [InlineData("[1e3, +5, .5, 1.0, 0x1F, 0o17, 1_000, 1.2.3]", """[1000,5,0.5,1.0,31,15,"1_000","1.2.3"]""")]
    [InlineData("[!!str 5, !!int '5', !!map {}]", """["5",5,{}]""")]
    [InlineData("1\n---\n# the end", "1")]
    [InlineData("!ctx.done", null)]
    [InlineData("!!int five", null)]
    [InlineData(".inf", null)]
    [InlineData("1e999", null)]
    public void Yaml_Value_MeansWhatTheCoreSchemaSaysOrIsRefused(string yaml, string? json) =>
        Assert.Equal(json, Read("a.yml", $"a: {yaml}")?["a"]!.ToJsonString());

    [Theory]
    [InlineData("a.yml", "")]
    [InlineData("a.yml", "---\n# shop:\n#   application: true\n")]
    [InlineData("a.json", "// {}")]
    public void File_WithNothingButComments_IsRefused(string path, string text)
    {
        Assert.Null(Read(path, text));
        Assert.Contains("the file is empty", Refusal());
    }

    [Theory]
    [InlineData("a.yml", "[")]
    [InlineData("a.yml", "[\n")]
    [InlineData("a.yml", "- ")]
    [InlineData("a.yml", "{a: ")]
    [InlineData("a.json", "[")]
    [InlineData(SettingsFile.Path, "[")]
    public void File_NestedWithoutEnd_IsRefusedAtTheLimit(string path, string opening)
    {
        var text = string.Concat(Enumerable.Repeat(opening, 120_000));

        if (path == SettingsFile.Path) Assert.Empty(SettingsFile.Read(new(path, text), _findings));
        else Assert.Null(Read(path, text));

        // The parser must stop at the nesting limit. If it read the entire file, it would report the unclosed brackets instead.
        Assert.Contains("nested more than 48 levels deep", Refusal());
    }

    [Fact]
    public void Json_WithCommentsAndCommasAnywhere_MeansTheSame()
    {
        string[] separators = ["", "", " ", "\n", "\r\n", "# \"\"\" }\n", "// /* \"\n", "/* # \n // \" */"];
        string[] stringFragments = ["a", "#", "//", "/*", "*/", "\"", "\\", "\nPUT _a", ",]", "ä"];
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var (name, text) = (RandomText(stringFragments), RandomText(stringFragments));
            string[] tokens = ["{", Quote(name), ":", "[", Quote(text), ",", "1", ",", "]", ",", "}"];
            var json = $"{RandomText(separators)}\nPUT _a/b*\n{string.Concat(tokens.Select(token => token + RandomText(separators)))}";

            var read = new JsonText(json);

            Assert.Null(read.Problem);
            var pair = Assert.Single(read.Root.EnumerateObject());
            Assert.Equal((name, text, 2), (pair.Name, pair.Value[0].GetString(), pair.Value.GetArrayLength()));
            Assert.Equal(json.AsSpan(0, json.LastIndexOf('1')).Count('\n') + 1, read.LineOf(pair.Value[1]));
        }

        string RandomText(string[] pieces) => string.Concat(random.GetItems(pieces, random.Next(4)));

        static string Quote(string text) =>
            $"\"{JsonEncodedText.Encode(text, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    [Theory]
    [InlineData("a.json")]
    [InlineData("a.yml")]
    public void File_OfAnyPieces_IsReadOrRefusedWithALineOfIt(string path)
    {
        string[] pieces =
        [
            "{", "}", "[", "]", "\"", "\"a\"", "\"\"\"", ":", ": ", ",", "\n", "\n  ", "- ", "---\n", "...\n", "#", "/*", "*/", "//", "1",
            "0x", "e9", "null", "!", "!!int ", "&a ", "*a", "|", "'", "\\ud800", "“", "PUT _a", "a",
        ];
        var random = new Random(1);
        for (var round = 0; round < 3000; round++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(9)));
            var findings = new Findings();
            JsonObject? read = null;

            var crash = Record.Exception(() => read = new SourceFile(new(path, text), findings).Read());

            Assert.True(crash is null, $"{text}\n{crash}");
            var refusal = Record.Exception(findings.ThrowIfErrors);
            Assert.True(read is null == refusal is not null, text);
            Assert.InRange(new JsonText(text).Problem?.Line ?? 1, 1, text.Count('\n') + 1);
        }
    }

    [Theory]
    [InlineData("ilm", """{"a":{"version":1,"modified_date":1,"policy":BODY,"in_use_by":{}}}""", """{"phases":{}}""")]
    [InlineData("ilm", """{"version":1,"modified_date":1,"policy":BODY,"in_use_by":{}}""", """{"phases":{}}""")]
    [InlineData("ingest", """{"a":BODY}""", """{"processors":[]}""")]
    [InlineData("roles", """{"a":BODY}""", """{"cluster":["monitor"]}""")]
    [InlineData("roles", "BODY", """{"metadata":{"cluster":["a"]}}""")]
    [InlineData("slm", """{"a":{"policy":BODY,"stats":{}}}""", """{"name":"a","schedule":"0 0 1 * * ?","repository":"quorum"}""")]
    [InlineData("index-templates", """{"index_templates":[{"name":"a","index_template":BODY}]}""", """{"index_patterns":["a"]}""")]
    [InlineData("component-templates", """{"name":"a","component_template":BODY}""", """{"template":{}}""")]
    public void Response_OfAGet_MeansItsDefinition(string folder, string answer, string body)
    {
        var read = Assert.Single(ClusterFolderTests.Read(($"{folder}/a.json", answer.Replace("BODY", body))));

        Assert.Equal(folder == "ilm" ? $$"""{"policy":{{body}}}""" : body, read.Body.ToJsonString());
    }

    [Fact]
    public void Response_WithSeveralDefinitions_IsRefusedAsOne() => Assert.Contains(
        "a GET response with 2 definitions",
        Assert.Throws<StageException>(() => ClusterFolderTests.Read(("roles/a.yml", "a: {cluster: []}\nb: {cluster: []}"))).Message);

    private JsonObject? Read(string path, string text) => new SourceFile(new(path, text), _findings).Read();

    private string Refusal() => Assert.Throws<StageException>(_findings.ThrowIfErrors).Message;
}
