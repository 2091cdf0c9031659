using System.Text;
using static Quorum.Tests.Features.Images.TeamFolder;

namespace Quorum.Tests.Features.Images;

/// <summary>
/// Tests the checks of elasticsearch.yml. The settings loader of Elasticsearch 7.17.29 and 8.17.2 refused or misread each file that these
/// tests call unreadable.
/// </summary>
public sealed class SettingsFileTests : IDisposable
{
    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void IndexSetting_InTheFile_IsRefusedUnlessANodeMayAcceptIt()
    {
        using var folder = new TeamFolder();

        Assert.Contains("is an index setting", folder.Write(TeamFolder.Yml, "index.number_of_shards: 3").Refusal());
        Assert.Empty(folder.Write(TeamFolder.Yml, "index.codec: best_compression").Read().Warnings);
        Assert.DoesNotContain("reindex", Assert.Single(folder.Write(TeamFolder.Yml, "index.of_a_plugin: 3").Read().Warnings));
    }

    [Theory]
    [InlineData("node.roles: [ data_hot, data_content ]", 1, "without a master")]
    [InlineData("node:\n  roles:\n    - data", 2, "\"dedicatedMasters\": true")]
    [InlineData("node.roles: []", 1, "without a master")]
    [InlineData("node.roles.0: data", 1, "without a master")]
    [InlineData("node.roles: master, data, voting_only", 1, "without a master")]
    [InlineData("node.roles: [master]", 1, "data role")]
    [InlineData("node.roles: [master, data, injest]", 1, "unknown role injest")]
    [InlineData("node.master: false", 1, "node.master: false")]
    [InlineData("cluster:\n  initial_master_nodes: [a]", 2, "second cluster")]
    [InlineData("discovery.type: single-node", 1, "discovery.type: single-node")]
    [InlineData("transport.host: localhost", 1, "unreachable")]
    [InlineData("transport.port: 9301", 1, "9300")]
    [InlineData("xpack.security.http.ssl:\n  keystore.path: certs/http.p12", 2, "Docs https-certificate")]
    [InlineData("xpack.security.http.ssl.client_authentication: required", 1, "lock out")]
    [InlineData("path.logs: /var/log/elasticsearch", 1, "cannot write")]
    public void Setting_ThatWouldHarm_IsRefusedWithItsLine(string text, int line, string expectedText) =>
        AssertRefused(text, line, expectedText);

    [Theory]
    [InlineData("node.attr.a: 1\n---\nnode.attr.b: 2", 2, "second document")]
    [InlineData("node.attr.a: 1\nnode.attr.b:\n", 2, "node.attr.b has no value")]
    [InlineData("node.attr.a: ~", 1, "has no value")]
    [InlineData("path.repo: [a, null]", 1, "has no value")]
    [InlineData("path.repo:\n  - a: b", 2, "plain values")]
    [InlineData("node.attr.a: 1\nnode.attr.a: 2", 2, "line 1")]
    [InlineData("node.attr.a: &x 1\nnode.attr.b: *x", 2, "alias")]
    [InlineData("# ours\nnode.attr.a=1", 2, "name: value")]
    [InlineData("node.attr.a: 1\nnode.attr.b:2\n\nnode.attr.c: 3\n", 2, "name: value")]
    [InlineData("node.attr.a: 1\nnode.attr.b:2\n", 2, "name: value")]
    [InlineData("node:\n\tattr.a: 1", 2, "not valid YAML")]
    [InlineData("# ours\nnode.attr.a:\u00A01\nnode.attr.b: 2", 2, "non-breaking space")]
    [InlineData("http.cors.allow-origin: *", 1, "not valid YAML")]
    [InlineData("\u00A0node.attr.a: 1", 1, "<U+00A0>")]
    [InlineData("node.attr.a: 1\n# \u001B", 2, "<U+001B>")]
    public void File_Unreadable_IsRefusedWithItsLine(string text, int line, string expectedText) => AssertRefused(text, line, expectedText);

    [Theory]
    [InlineData("utf-16")]
    [InlineData("latin1")]
    public void File_LineInAnotherEncoding_IsRefusedWithItsLine(string encoding)
    {
        _folder.Write(Yml, [.. "node.attr.a: 1\n"u8, .. Encoding.GetEncoding(encoding).GetBytes("# für uns\n")]);

        Assert.Matches("line 2: .*not UTF-8.* → save the file as UTF-8", _folder.Refusal());
    }

    [Theory]
    [InlineData("OFF")]
    [InlineData("off")]
    public void LogLevel_ThatYamlReadsAsFalse_IsRefusedUntilItHasQuotes(string level)
    {
        Assert.EndsWith($"→ write \"{level}\" in quotes", _folder.Write(Yml, $"logger.org.elasticsearch.http: {level}").Refusal());
        Assert.Empty(_folder.Write(Yml, $"logger.org.elasticsearch.http: \"{level}\"").Read().Warnings);
    }

    [Fact]
    public void Flag_ThatIsOn_IsAcceptedOnlyWithoutQuotes()
    {
        Assert.Empty(_folder.Write(Yml, "http.compression: on").Read().Warnings);
        Assert.Contains("no node starts", _folder.Write(Yml, "http.compression: 'on'").Refusal());
    }

    [Theory]
    [InlineData("discovery.zen.hosts_provider")]
    [InlineData("discovery.zen.minimum_master_nodes")]
    [InlineData("discovery.zen.ping.multicast.enabled")]
    public void RemovedSetting_NearAModulesPrefix_GetsNoInventedName(string name)
    {
        var warnings = _folder.Write(Yml, $"{name}: 2").Read().Warnings;

        Assert.NotEmpty(warnings);
        Assert.All(warnings, warning => Assert.Contains("→ delete it", warning));
    }

    [Fact]
    public void Pattern_InCurlyQuotes_IsRefusedUntilTheyAreStraight()
    {
        Assert.Contains("plain quotes", _folder.Write(Yml, "action.auto_create_index: “shop-*”").Refusal());
        Assert.Empty(_folder.Write(Yml, "action.auto_create_index: \"shop-*\"").Read().Warnings);
    }

    [Fact]
    public void File_PastALimit_IsRefused()
    {
        Assert.Contains("larger than 256 KiB", _folder.Write(Yml, new string('#', 300_000)).Refusal());
        AssertRefused(string.Concat(Enumerable.Repeat("{a: ", 40)) + "1" + new string('}', 40), 1, "nested");
    }

    [Theory]
    [InlineData("node.name: node-1", "slot")]
    [InlineData("cluster: {name: mine}", "--cluster-name")]
    [InlineData("network.host: 0.0.0.0", "--vpc-cidr")]
    [InlineData("http.host: 0.0.0.0", "--vpc-cidr")]
    [InlineData("path.data: /var/lib/elasticsearch", "the slot's volume")]
    [InlineData("discovery.seed_hosts:\n  - a\n  - b", "master-eligible")]
    [InlineData("xpack.security.enabled: false", "--cluster-security")]
    [InlineData("xpack.security.http.ssl.certificate_authorities:\n  - ca.crt", "Docs https-certificate")]
    public void Setting_ThatThePipelineOverrides_IsAWarningAndLeftOut(string text, string expectedText)
    {
        _folder.Write(Yml, $"node.attr.a: b\n{text}\n");

        Assert.Matches($"^{Prefix}{Yml} line 2: .* is ignored.*{expectedText}", Assert.Single(_folder.Read().Warnings));
        Assert.Equal("node.attr.a: b\n", _folder.SentContent(Yml));
    }

    [Fact]
    public void Roles_EverySlotHasItsOwn_AreOnlyAWarning()
    {
        _folder.Settings = _folder.Settings.WithInfraOptions("dedicatedMasters=true");

        Assert.Contains("is ignored", Assert.Single(_folder.Write(Yml, "node.roles: [data]").Read().Warnings));
    }

    [Theory]
    [InlineData("node.roles: [master, data, ingest]", "master-eligible slots only")]
    [InlineData("discovery.find_peers_interval: 2s", "find each other")]
    [InlineData("xpack.security.http.ssl.supported_protocols: TLSv1.3", "TLS")]
    [InlineData("indices.recovery.max_byte_per_sec: 1mb", "did you mean indices.recovery.max_bytes_per_sec?")]
    [InlineData("cluster.remote.east.seed: a", "did you mean cluster.remote.east.seeds?")]
    [InlineData("xpak.ml.enabled: false", "did you mean xpack.ml.enabled?")]
    [InlineData("bootstrap.system_call_filter: false", "Elasticsearch 8.17")]
    [InlineData("no.such.setting: true", "plugin")]
    [InlineData("node.attr.rack: ${RACK}", "${RACK}")]
    [InlineData("node.attr.rack: “a”", "pasted")]
    public void Setting_Doubtful_IsAWarningAndKept(string text, string expectedText)
    {
        Assert.Contains(expectedText, Assert.Single(_folder.Write(Yml, text).Read().Warnings));
        Assert.Equal(text + "\n", _folder.SentContent(Yml));
    }

    [Theory]
    [InlineData("indexing_pressure:\n  memory:\n    limit: 15% # more", "indexing_pressure.memory.limit: 15%")]
    [InlineData("\uFEFF---\r\n# ours\r\nthread_pool.write.queue_size:\t500\r\n...", "# ours\nthread_pool.write.queue_size: 500")]
    [InlineData("reindex.remote.whitelist:\n- a:9200\n- b", "reindex.remote.whitelist: [\"a:9200\", b]")]
    [InlineData("node.attr: {a: yes, b: 'yes', c: ''}", "node.attr.a: yes\nnode.attr.b: \"yes\"\nnode.attr.c: \"\"")]
    [InlineData("node.attr.a: |\n  x\n  y\n", "node.attr.a: \"x\\u000Ay\\u000A\"")]
    [InlineData("path.repo: [\n\"a\",\nb, # the last\n]", "path.repo: [\"a\", b]")]
    [InlineData("path.repo: [@a, b?]", "path.repo: [\"@a\", \"b?\"]")]
    [InlineData("path.repo: [${HOSTNAME}]", "path.repo: [${HOSTNAME}]")]
    [InlineData("xpack.security.authc.realms.ldap.a:\n  ssl.key: k", "xpack.security.authc.realms.ldap.a.ssl.key: k")]
    public void File_Correct_IsSentWithOneSettingOnEachLine(string text, string sent)
    {
        Assert.Empty(_folder.Write(Yml, text).Read().Warnings);
        Assert.Equal(sent + "\n", _folder.SentContent(Yml));
    }

    [Fact]
    public void Setting_DottedAndNested_IsRefused() =>
        Assert.Contains("is also set on line 1", _folder.Write(Yml, "node.attr.a: 1\nnode:\n  attr.a: 2").Refusal());

    [Fact]
    public void Setting_OfXPack_IsReportedAsNotChecked() => Assert.Equal(
        [KeyValuePair.Create("name not checked", "xpack.ml.max_open_jobs")],
        _folder.Write(Yml, "xpack.ml.max_open_jobs: 9\nhttp.compression: true").Read().Facts);

    [Fact]
    public void Refusal_OfAPassword_DoesNotShowIt() =>
        Assert.DoesNotContain("hunter2", _folder.Write(Yml, "xpack.security.http.ssl.keystore.password: hunter2").Refusal());

    private void AssertRefused(string text, int line, string expectedText)
    {
        var refusal = _folder.Write(Yml, text).Refusal();

        Assert.StartsWith($"{Prefix}{Yml} line {line}: ", refusal);
        Assert.Contains(expectedText, refusal);
    }
}
