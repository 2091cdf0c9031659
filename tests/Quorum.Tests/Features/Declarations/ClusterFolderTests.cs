using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

public sealed class ClusterFolderTests
{
    [Theory]
    [InlineData("search.max_buckets", "70000", true)]
    [InlineData("logger.org.elasticsearch.discovery", "debug", true)]
    [InlineData("search.max_buckets", "many", false)]
    [InlineData("cluster.remote.shop.proxy_address", "${SHOP}", false)]
    [InlineData("http.max_content_length", "50mb", false)]
    [InlineData("xpack.ml.max_model_memory_limit.of.a.plugin", "1gb", false)]
    [InlineData("logger.level", "debug", false)]
    [InlineData("index.refresh_interval", "5s", false)]
    [InlineData("cluster.routing.allocation.awareness.attributes", "zone", false)]
    [InlineData("cluster.blocks.read_only", "false", false)]
    public void NodeSetting_ThatIsDynamicAndNotRefused_CanBeDeclared(string name, string value, bool expected) =>
        Assert.Equal(expected, SettingReview.CanDeclare(name, value, new(8, 19, 1)));

    [Theory]
    [InlineData("ingest/a.json", "{\n\"processors\": [],\n,}", " line 3: not valid JSON")]
    [InlineData("ingest/a.json", "", " line 1: the file is empty")]
    [InlineData("ingest/a.json", "{}\n{}", " line 2: not valid JSON")]
    [InlineData("ingest/a.json", "{\"a\": thunter2}", " line 1: not valid JSON")]
    [InlineData("ingest/a.yml", "processors: []\nprocessors: []", " line 2: processors is given twice")]
    [InlineData("ingest/a.yml", "processors: []\n---\na: b", " line 2: a second YAML document")]
    [InlineData("ingest/a.yml", "a: &a [*a]", " line 1: YAML aliases")]
    [InlineData("ingest/a.yml", "processors:\n- set: {value: 'ssm:secrets/a'}", " line 2: processors[0].set.value refers to a secret")]
    [InlineData("index_templates/a.json", "{}", ": Quorum does not recognize this file's name or location")]
    [InlineData("index-templates/a.yml", "index_patterns: a\nsettings: {}", " line 1: this is a legacy template")]
    [InlineData("index-templates/a.yml", "index_patterns: '*'", " line 1: the pattern also matches")]
    [InlineData("component-templates/a.yml", "template:\n mappings: {properties: {a: {type: txt}}}", " line 2: txt is not a field type")]
    [InlineData("component-templates/a.yml", "template:\n mappings: {properties: {a: text}}", " line 2: the field a is not an object")]
    [InlineData("indices/a.yml", "mappings:\n properties: {a: {type: txt}}", " line 2: txt is not a field type")]
    [InlineData("indices/a.yml", "settings:\n index.lifecycle.name: logs", " line 2: index.lifecycle.name cannot be declared")]
    [InlineData("indices/a.yml", "settings:\n index: {blocks: {write: true}}", " line 2: index.blocks.write cannot be declared")]
    [InlineData("indices/a.yml", "settings:\n hidden: false", " line 2: hidden cannot be declared")]
    [InlineData("indices/a.yml", "aliases:\n b: {}", " line 2: the alias b cannot be declared")]
    [InlineData("indices/Books.json", "{}", " line 1: the name must be in lower case")]
    [InlineData("indices/quorum-books.json", "{}", " line 1: names that begin with quorum")]
    [InlineData("ilm/a.yml", "policy:\n phases:\n  hot: {actions: {delete: {}}}", " line 3: delete is unknown in the phase hot")]
    [InlineData("ilm/a.yml", "policy:\n phases:\n  hot: {min_age: 30, actions: {}}", " line 3: 30 is not a time span")]
    [InlineData("roles/quorum_deploy.json", "{}", " line 1: names that begin with quorum")]
    [InlineData("settings.yml", "cluster.routing:\n allocation.enable: none", " line 2: cluster.routing.allocation.enable is managed")]
    [InlineData("settings.yml", "transient: {search.max_buckets: 1}", " line 1: transient.search.max_buckets would be lost")]
    [InlineData("settings.yml", "search.max_bucket: 1", " line 1: search.max_bucket is not a setting")]
    [InlineData("settings.yml", "xpack.a.password: hunter2", " line 1: xpack.a.password is a secret")]
    [InlineData("users.yml", "ada:\n roles: [a]\n password: hunter2", " line 3: a password must not")]
    [InlineData("users.yml", "ada:\n roles: [a]\n initial_password: hunter2", " line 3: initial_password is not a reference")]
    [InlineData("users.yml", "ada:\n read: [a]\n rights: narrow", " line 3: the field \"rights\" is only for an application")]
    [InlineData("users.yml", "shop:\n application: true\n rights: wide", " line 3: wide is not a valid value for the field \"rights\"")]
    [InlineData("users.yml", "shop:\n application: true\n api_key: hunter2", " line 3: api_key has an invalid value (Quorum generates the")]
    [InlineData("users.yml", "shop:\n application: true\n append: [logs]", " line 3: the field append cannot be combined with")]
    [InlineData("users.yml", "shop: {application: true, api_key: }", " line 1: api_key of the user shop has no value")]
    [InlineData("users.yml", "shop: {application: true, rights: ~}", " line 1: rights of the user shop has no value")]
    [InlineData("users.yml", "shop: {application: , roles: [a]}", " line 1: application of the user shop has no value")]
    [InlineData("users.yml", "beat: {append: []}", " line 1: user beat has no permissions")]
    [InlineData("users.yml", "ada: {}", " line 1: user ada has no permissions")]
    public void File_Wrong_IsRefusedWithItsPlace(string path, string text, string problem)
    {
        var refused = Assert.Throws<StageException>(() => Read((path, text), ("slm/other.json", "[]")));

        Assert.Contains($"cluster/{path}{problem}", refused.Message);
        Assert.Contains("cluster/slm/other.json line 1", refused.Message);
        Assert.DoesNotContain("hunter2", refused.Message);
    }

    [Theory]
    [InlineData("ingest/a.json")]
    [InlineData("ingest/a.yml")]
    public void File_PastALimit_IsRefused(string path)
    {
        Assert.Contains("levels deep", Refusal(new string('[', 99) + new string(']', 99)));
        Assert.Contains("larger than 256 KiB", Refusal(new string(' ', 300_000)));

        string Refusal(string text) => Assert.Throws<StageException>(() => Read((path, text))).Message;
    }

    [Fact]
    public void Folder_WithTooManyDefinitions_IsRefused()
    {
        var users = string.Concat(Enumerable.Range(0, ClusterFolder.MaxDefinitions + 1).Select(number => $"u{number}: {{roles: [a]}}\n"));

        Assert.Contains("more than 500 definitions", Assert.Throws<StageException>(() => Read(("users.yml", users))).Message);
    }

    [Fact]
    public void File_PastedFromTheDocumentation_MeansTheSameAsItsYaml()
    {
        const string pasted = """"
            PUT _ingest/pipeline/a
            { "version": 1, // a remark
              "processors": [{ "script": { "source": """a
            "b";""" } }] }
            """";

        var read = Read(("ingest/a.json", pasted), ("ingest/b.yml", "processors:\n- script: {source: \"a\\n\\\"b\\\";\"}\nversion: 1"));

        Assert.Equal(read[0].Hash, read[1].Hash);
    }

    [Theory]
    [InlineData("index-templates/a.json", """{"index_patterns":["a"],"priority":1,"template":{"settings":{"a":1},"mappings":{}}}""")]
    [InlineData("indices/a.json", """{"settings":{"a":1},"aliases":{"a":{}},"mappings":{"properties":{"b":{"fields":{"c":{}}}}}}""")]
    [InlineData("ilm/a.yml", "policy:\n  phases:\n    hot:\n      min_age: 1d\n      actions: {}\n")]
    [InlineData("users.yml", "a:\n  read: [b]\n  roles:\n  - c\nd:\n  application: true\n")]
    [InlineData("settings.yml", "persistent:\n  search:\n    max_buckets: 1\n")]
    public void File_Damaged_IsReadOrRefused(string path, string text)
    {
        string[] pieces = ["", "{", "}", "[", "]", "null", "\"", ":", "\n", "- ", "? ", "*a", "&a ", "!", "\\ud800", "[]", "#"];
        var random = new Random(1);
        for (var round = 0; round < 150; round++)
        {
            var (position, cutLength, insertion) = (random.Next(text.Length), random.Next(10), pieces[random.Next(pieces.Length)]);
            var damaged = text[..position] + insertion + text[Math.Min(position + cutLength, text.Length)..];
            var error = Record.Exception(() => ChangeSet.Between(new(), Read((path, damaged))));
            Assert.True(error is null or StageException, $"{damaged}\n{error}");
        }
    }

    internal static IReadOnlyList<Definition> Read(params (string Path, string Text)[] files)
    {
        using var root = new TempFolder();
        foreach (var (path, text) in files) root.Write($"cluster/{path}", text);
        return ClusterFolder.Read(root.Path, new(8, 17, 2));
    }
}
