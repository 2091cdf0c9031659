using System.Text;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Kibana;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images;

/// <summary>Tests that Kibana's image folder gets the same kinds of checks as Elasticsearch's image folder.</summary>
public sealed class KibanaFolderTests : IDisposable
{
    private const string Yml = "kibana.yml", FromLines = "ARG BASE_IMAGE\nFROM ${BASE_IMAGE}\n";
    private const string ProvidersSetting = "xpack.security.authc.providers";

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void SecretInUrl_OfTheCase_IsReportedWithItsPlaceInSsmAndNotQuoted()
    {
        _folder.CopyCase("kibana-secret-in-url");

        var warnings = Read().Warnings;

        Assert.Collection(
            warnings,
            line => Assert.Matches("line 1: .*in clear.* → .* /quorum/CLUSTER/kibana/keystore/xpack.actions.proxyUrl,", line),
            line => Assert.Matches("line 2: .*in clear.* → .* /quorum/CLUSTER/kibana/keystore/xpack.fleet.registryProxyUrl,", line),
            line => Assert.Contains("line 3: the comment with elasticsearch.password", line));
        Assert.DoesNotContain("MadeUp", string.Concat(warnings));
    }

    [Theory]
    [InlineData("SETTINGS", "xpack.a.url: https://me:hunter2@a.test")]
    [InlineData("SETTINGS", "xpack.a.urls: [https://a.test, 'https://me:hunter2@a.test']")]
    [InlineData("SETTINGS", "xpack.a:\n  secret_key: hunter2")]
    [InlineData("SETTINGS", "xpack.a.key: |\n  -----BEGIN PRIVATE KEY-----\n  hunter2")]
    [InlineData("SETTINGS", "# xpack.a.password: hunter2")]
    [InlineData("SETTINGS", "# was http://me:hunter2@proxy.test:3128 until May")]
    [InlineData("config/client.pem", "-----BEGIN RSA PRIVATE KEY-----\nhunter2")]
    [InlineData("config/PRODUCT.keystore", "hunter2")]
    [InlineData("Dockerfile", $"{FromLines}ENV MAIL_PASSWORD=hunter2")]
    [InlineData("Dockerfile", $"{FromLines}ENV HTTPS_PROXY=http://me:hunter2@proxy.test")]
    [InlineData("Dockerfile", $"{FromLines}RUN echo hunter2 | bin/PRODUCT-keystore add -x a.b")]
    public void Secret_InEitherFolder_IsReportedAndNotQuoted(string file, string text)
    {
        foreach (var product in (string[])["elasticsearch", "kibana"])
        {
            var path = file.Replace("SETTINGS", "config/PRODUCT.yml").Replace("PRODUCT", product);
            _folder.Write($"../{product}/{path}", text.Replace("PRODUCT", product));

            var message = WarningsOrRefusal(product == "kibana" ? Read : _folder.Read);

            Assert.Matches($"images/{product}/{path}.*(in clear|in a layer)", message);
            Assert.DoesNotContain("hunter2", message);
        }
    }

    [Theory]
    [InlineData("a: 1 # a.password: hunter2", "line 1: the comment with a.password")]
    [InlineData("xpack.fleet.outputs:\n- id: a\n  password: hunter2", "keystore/xpack.fleet.outputs.0.password,")]
    [InlineData("a: &word hunter2\nb.password: *word", "b.password")]
    [InlineData("a: &ours { port: 80 }\nserver: { <<: *ours }", "server.port")]
    [InlineData("a: &a [*a]", "line 1")]
    [InlineData("xpack.security: { encryptionKey: }", "cannot be set here, because Kibana gets this key from SSM")]
    public void Yaml_ThatOnlyKibanaReads_IsChecked(string text, string expectedText) =>
        Assert.Contains(expectedText, WarningsOrRefusal(WithFile(Yml, text).Read));

    [Fact]
    public void FilesIgnored_OfTheCase_AreAllUsed()
    {
        var before = Tag();
        _folder.CopyCase("kibana-files-ignored");

        Assert.Empty(Read().Warnings);
        Assert.NotEqual(before, Tag());
        Assert.Contains("idleTimeout: 15m", SentContent(Yml));
        Assert.StartsWith("-----BEGIN CERTIFICATE", SentContent("office-ca.crt"));
        Assert.Matches(@"(?s)ENV NODE_EXTRA_CA_CERTS.*\nENTRYPOINT \[.*quorum-kibana", SentContent("Dockerfile"));
    }

    [Theory]
    [InlineData("kibana.yaml")]
    [InlineData("kibana.prod.yml")]
    [InlineData("config/kibana.yml")]
    [InlineData("config/kibana.yaml")]
    [InlineData("config/quorum.yml")]
    [InlineData("quorum-kibana.sh")]
    [InlineData("plugins.txt")]
    [InlineData("node.options")]
    [InlineData("office-ca.crt")]
    [InlineData("dockerfile.txt")]
    public void File_ThatKibanaWouldNotRead_IsRefusedByName(string file) =>
        Assert.StartsWith($"images/kibana/{file}: ", WithFile(Yml, "a: 1").WithFile(file, "b: 2").Refusal());

    [Fact]
    public void Link_ThatNothingCopies_IsRefusedByName()
    {
        WithFile(Yml, "a: 1")._folder.Link("../kibana/office-ca.crt", "../elasticsearch/plugins.txt");

        Assert.StartsWith("images/kibana/office-ca.crt: ", Refusal());
    }

    [Fact]
    public void Dockerfile_ThatCopiesTheSettingsItself_IsAccepted() => Assert.Empty(
        WithFile(Yml, "a: 1").WithFile("a.crt", "").WithFile("Dockerfile", $"{FromLines}COPY {Yml} a.crt config/").Read().Warnings);

    [Fact]
    public void Files_InConfigAreCopied_AndNotesChangeNothing()
    {
        var before = Tag();
        Assert.Equal(before, WithFile("README.md", "ours").WithFile(".DS_Store", "").WithFile("kibana.yml~", "").Tag());

        Assert.NotEqual(before, WithFile("config/office-ca.crt", "ours").Tag());
        Assert.Contains("COPY --chown=1000:0 config/ /usr/share/kibana/config/", SentContent("Dockerfile"));
    }

    [Theory]
    [InlineData("FROM docker.elastic.co/kibana/kibana:8.1.0", "line 1: FROM has version 8.1.0")]
    [InlineData($"{FromLines}USER root", "line 3: the image would run as root")]
    [InlineData($"{FromLines}COPY none /", "line 3: none: no such file")]
    [InlineData($"{FromLines}CMD [\"bin/kibana\"]", "line 3: Quorum starts Kibana")]
    [InlineData($"{FromLines}RUN echo 'b: 2' >>config/kibana.yml", "line 3: Quorum copies kibana.yml last")]
    [InlineData($"{FromLines}COPY a.md config/kibana.yml", "line 3: Quorum copies kibana.yml last")]
    [InlineData($"{FromLines}ENV SERVER_BASEPATH=/kibana", "line 3: server.basePath")]
    [InlineData($"{FromLines}ENV XPACK_SECURITY_SECURECOOKIES=true", "line 3: xpack.security.secureCookies")]
    [InlineData($"{FromLines}ENV LOGGING_DEST=stdout", "line 3: logging.dest")]
    [InlineData($"{FromLines}ENV NODE_OPTIONS=--max-old-space-size=4096", "line 3: a heap of 4096 MiB does not fit")]
    public void Dockerfile_WithWhichKibanaWouldNotWork_IsRefusedWithItsLine(string text, string expectedText) =>
        Assert.Contains($"images/kibana/Dockerfile {expectedText}", WithFile("a.md", "").WithFile("Dockerfile", text).Refusal());

    [Fact]
    public void Heap_InTheOptionsFile_MustFitTheTask() => Assert.Contains(
        "node.options line 2: a heap of 4096 MiB does not fit",
        WithFile("config/node.options", "#--max-old-space-size=8192\n--max-old-space-size=4096").Refusal());

    [Fact]
    public void NoLogin_OfTheCase_IsRefusedUnlessKibanaIsReachedByHttps()
    {
        _folder.CopyCase("kibana-no-login");
        Assert.Matches("line 2: xpack.security.secureCookies .*disables the login form.* → .*# reached by HTTPS", Refusal());

        File.AppendAllText(_folder[$"../kibana/{Yml}"], "# reached by HTTPS\n");
        Assert.Contains("disables the login form", Assert.Single(Read().Warnings));
    }

    [Theory]
    [InlineData("xpack:\n  security: { secureCookies: 'true' }")]
    [InlineData("xpack.security.sameSiteCookies: None")]
    [InlineData($"{ProvidersSetting}.basic.basic1: {{ order: 0, enabled: false }}")]
    [InlineData($"{ProvidersSetting}:\n  saml.staff: {{ order: 0, realm: staff }}")]
    [InlineData($"{ProvidersSetting}: [saml]")]
    [InlineData("server.publicBaseUrl: https://shop.test/kibana")]
    public void Setting_ThatLocksPeopleOut_IsRefused(string text) =>
        Assert.StartsWith("images/kibana/kibana.yml line ", WithFile(Yml, text).Refusal());

    [Theory]
    [InlineData("xpack.security.secureCookies: false")]
    [InlineData($"{ProvidersSetting}:\n  saml.staff: {{ order: 0, realm: staff }}\n  basic.ours.order: 1")]
    [InlineData($"{ProvidersSetting}: [saml, basic]")]
    [InlineData("server.publicBaseUrl: https://kibana.shop.test/\nxpack.security.session.lifespan:")]
    [InlineData("logging: { root: { level: info }, appenders: {} }\nxpack.actions.allowedHosts: []")]
    [InlineData("a: &both { b: 1, c: 2 }\nd: { <<: *both, c: 3 }\ne: [[1], { f: 1 }, { f: 2 }]")]
    public void Setting_ThatKibanaTakes_ReachesTheImageAsItIs(string text)
    {
        Assert.Empty(WithFile(Yml, text).Read().Warnings);
        Assert.Equal(text, SentContent(Yml));
    }

    [Fact]
    public void OwnKey_OfTheCase_IsRefusedWithTheWayToStoreIt()
    {
        _folder.CopyCase("kibana-own-key");

        Assert.Matches("→ store .* /quorum/CLUSTER/kibana/keystore/xpack.encryptedSavedObjects.encryptionKey.*Docs keystore", Refusal());
        Assert.DoesNotContain("0123456789", Refusal());
    }

    [Fact]
    public void SettingsOf7_OfTheCase_AreReportedOn7AndRefusedBeforeTheUpgrade()
    {
        _folder.CopyCase("kibana-8-settings");

        Assert.Equal(2, OnVersion("7.17.29").Read().Warnings.Count(line => line.Contains("Kibana 8")));
        Assert.Matches("(?s)line 1: logging.dest .*line 2: xpack.security.enabled ", OnVersion("8.19.21").Refusal());
    }

    [Theory]
    [InlineData("logging:\n  rotate: { enabled: true }", "7.17.29", "8.19.21")]
    [InlineData("kibana.index: .ours", "7.17.29", "9.5.3")]
    [InlineData("xpack.actions.whitelistedHosts: []", "8.19.21", "9.5.3")]
    [InlineData("xpack.actions.customHostSettings:\n- ssl: { rejectUnauthorized: false }", "8.19.21", "9.5.3")]
    public void RemovedSetting_IsAWarningBefore_AndRefusedAfter(string text, string oldVersion, string newVersion)
    {
        Assert.Contains("prevents that version from starting", Assert.Single(WithFile(Yml, text).OnVersion(oldVersion).Read().Warnings));
        Assert.Contains("prevents that version from starting", OnVersion(newVersion).Refusal());
    }

    private static string WarningsOrRefusal(Func<ImageSource> read)
    {
        try
        {
            return string.Join('\n', read().Warnings);
        }
        catch (StageException refusal)
        {
            return refusal.Message;
        }
    }

    private KibanaFolderTests WithFile(string file, string text)
    {
        _folder.Write($"../kibana/{file}", text);
        return this;
    }

    private KibanaFolderTests OnVersion(string version)
    {
        _folder.Settings = _folder.Settings with { ElasticsearchVersion = version };
        return this;
    }

    private ImageSource Read() => KibanaSource.Read(_folder.Settings.OfKibana);

    private string Refusal() => Assert.Throws<StageException>(Read).Message;

    private string Tag() => ContentTag.Compute(Read().Context, new Dictionary<string, string>(), null, "linux/amd64");

    private string SentContent(string file)
    {
        var context = Read().Context;
        var entry = context.Entries.Concat(context.ControlFiles).Single(each => each.Path == file);
        return Encoding.UTF8.GetString(entry.Content.Head(int.MaxValue));
    }
}
