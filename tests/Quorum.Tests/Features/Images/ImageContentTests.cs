using static Quorum.Tests.Features.Images.TeamFolder;

namespace Quorum.Tests.Features.Images;

/// <summary>
/// Tests that files are checked according to their destination in the image, regardless of their name in the source folder.
/// </summary>
public sealed class ImageContentTests : IDisposable
{
    private const string Config = "/usr/share/elasticsearch/config", EntryPointPath = "/usr/local/bin/quorum-entrypoint.sh";
    private const string ForbiddenSetting = "discovery.type: single-node";

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("prod.yml", $"COPY prod.yml {Config}/elasticsearch.yml")]
    [InlineData("config/prod.yml", "COPY config/prod.yml config/elasticsearch.yml")]
    [InlineData("elasticsearch.yml", $"COPY elasticsearch.yml {Config}")]
    [InlineData("elasticsearch.yml", "WORKDIR config\nADD [\"./*.yml\", \".\"]")]
    [InlineData("prod/elasticsearch.yml", $"ARG FOR=prod\nENV TO {Config}\nCOPY $FOR ${{TO}}")]
    [InlineData("root/usr/share/elasticsearch/config/elasticsearch.yml", "COPY root/ /")]
    [InlineData("prod.yml", "FROM ${BASE_IMAGE} AS ours\nCOPY prod.yml config/elasticsearch.yml\nFROM ours")]
    public void Settings_CopiedFromElsewhere_AreChecked(string file, string steps) =>
        Assert.StartsWith(
            $"{Prefix}{file} line 1: {ForbiddenSetting} would",
            _folder.Write(file, ForbiddenSetting).AppendSteps(steps).Refusal());

    [Fact]
    public void Settings_CopiedOverThoseInConfig_AreRewrittenAndBothAreNamed()
    {
        _folder.Write("prod.yml", "node:\n  attr.a: b\n").AppendSteps("COPY prod.yml config/elasticsearch.yml");

        Assert.Equal("node.attr.a: b\n", _folder.SentContent("prod.yml"));
        Assert.Contains($"{Yml}: the Dockerfile replaces this file with prod.yml", Assert.Single(_folder.Read().Warnings));
    }

    [Fact]
    public void Settings_CopiedToWhereNoNodeReadsThem_AreLeftAlone() =>
        Assert.Empty(_folder.Write("elasticsearch.yml", ForbiddenSetting).AppendSteps("COPY elasticsearch.yml /opt/").Read().Warnings);

    [Theory]
    [InlineData("heap", "-Xms99g\n-Xmx99g", "COPY heap config/jvm.options.d/heap.options", "does not fit")]
    [InlineData("store", "bytes", "COPY store config/elasticsearch.keystore", "replaces its keystore")]
    [InlineData("a.md", "", "ENV A=\"b c\" discovery.type=single-node", "ENV discovery.type would keep a node from joining")]
    [InlineData("a.md", "", "ENV ES_SETTING_CLUSTER_INITIAL__MASTER__NODES a", "second cluster")]
    public void Harm_ByAnotherWay_IsRefused(string file, string text, string steps, string expectedText) =>
        Assert.Contains(expectedText, _folder.Write(file, text).AppendSteps(steps).Refusal());

    [Theory]
    [InlineData("RUN echo 'a: b' >> config/elasticsearch.yml")]
    [InlineData("COPY --from=ours:1 /a.yml config/elasticsearch.yml")]
    public void Settings_ThatAStepCreates_AreNamedAsNotChecked(string step) =>
        Assert.Contains("cannot check this step's changes", Assert.Single(_folder.AppendSteps(step).Read().Warnings));

    [Theory]
    [InlineData("../../../shared/analysis")]
    [InlineData("../../../shared/analysis/synonyms.txt")]
    [InlineData("ROOT/shared/analysis")]
    [InlineData("../beside")]
    [InlineData("analysis")]
    public void Link_ToFilesThatTheImageLacks_IsRefused(string target)
    {
        _folder.Write("../../shared/analysis/synonyms.txt", "a, b").Write("beside/synonyms.txt", "a, b");

        Assert.Matches(
            $"^{Prefix}config/analysis: the link to .* does not point to a file",
            _folder.Link("config/analysis", target.Replace("ROOT", _folder.Settings.Root)).Refusal());
    }

    [Fact]
    public void Link_ThatACopySpecifies_IsFollowedWithinTheFolderOnly()
    {
        _folder.Write("prod/elasticsearch.yml", ForbiddenSetting)
            .Link("now", "prod")
            .Link("away", "../..")
            .AppendSteps("COPY now config\nCOPY away /a");

        Assert.Contains("prod/elasticsearch.yml line 1", _folder.Refusal());
        Assert.Contains("away: the link to ../.. does not point to a file in the build context", _folder.Refusal());
    }

    [Theory]
    [InlineData("jvm.options.d", 0)]
    [InlineData($"{Config}/jvm.options.d/quorum.options", 0)]
    [InlineData("../jdk/lib/security/cacerts", 1)]
    [InlineData("/etc", 1)]
    public void Link_ThatMayWorkInTheImage_IsAWarningAtMost(string target, int warnings) =>
        Assert.Equal(warnings, _folder.Link("config/link", target).Read().Warnings.Count);

    [Theory]
    [InlineData("ENTRYPOINT [\"/bin/tini\", \"--\", \"/usr/local/bin/docker-entrypoint.sh\"]", "does not run quorum-entrypoint.sh")]
    [InlineData("CMD [\"elasticsearch\"]", "a command other than eswrapper")]
    public void Start_PastOurEntryPoint_IsRefused(string step, string expectedText) =>
        Assert.Contains(expectedText, _folder.AppendSteps(step).Refusal());

    [Fact]
    public void Start_ByAnOwnScriptAlone_IsRefused() => Assert.Contains(
        "Dockerfile line 3: this ENTRYPOINT does not run",
        _folder.Write("run", "#!/bin/sh\nelasticsearch").Write("Dockerfile", "FROM a:1\nCOPY run /\nENTRYPOINT [\"/run\"]").Refusal());

    [Theory]
    [InlineData($"ENTRYPOINT [\"/bin/tini\", \"--\", \"{EntryPointPath}\"]", 0)]
    [InlineData($"ENTRYPOINT {EntryPointPath}\nCMD ignored", 0)]
    [InlineData("COPY quorum-entrypoint.sh /start\nENTRYPOINT [\"/start\"]", 0)]
    [InlineData("ENTRYPOINT [\"/wrapper\"]", 0)]
    [InlineData("ENTRYPOINT [\"/of-the-base-image\"]", 1)]
    public void Start_ThatMayReachOurEntryPoint_IsAWarningAtMost(string steps, int warnings)
    {
        _folder.Write("wrapper", $"#!/bin/sh\nexec {EntryPointPath} \"$@\"").AppendSteps($"COPY wrapper /\n{steps}");

        Assert.Equal(warnings, _folder.Read().Warnings.Count);
    }

    [Theory]
    [InlineData(Yml, "discovery.ec2.secret_key: hunter2")]
    [InlineData(Yml, "azure.client.default:\n  key: hunter2")]
    [InlineData(Yml, "xpack.security.authc.realms.oidc.a.rp.client_secret: hunter2")]
    [InlineData(Yml, "xpack.security.authc.realms.ldap.a.secure_bind_password: hunter2")]
    [InlineData(Yml, "reindex.ssl.key_passphrase: ${hunter2}x")]
    [InlineData("Dockerfile", "FROM a:1\nENV s3.client.default.secret_key=hunter2")]
    [InlineData("Dockerfile", "FROM a:1\nRUN [\"elasticsearch-keystore\", \"-v\", \"add-file\", \"a\", \"hunter2\"]")]
    public void Secret_ThatBelongsInTheKeystore_IsRefusedAndNotQuoted(string file, string text)
    {
        var refusal = _folder.Write(file, text).Refusal();

        Assert.Matches($@"^{Prefix}{file} line \d: .*SSM", refusal);
        Assert.DoesNotContain("hunter2", refusal);
    }

    [Theory]
    [InlineData(Yml, "xpack.monitoring.exporters.a.host: https://me:hunter2@a.test")]
    [InlineData(Yml, "# s3.client.default.secret_key: hunter2")]
    [InlineData("config/jvm.options.d/a.options", "-Dhttps.proxyPassword=hunter2")]
    [InlineData("config/saml.key", "-----BEGIN PRIVATE KEY-----\nhunter2")]
    [InlineData("Dockerfile", "ENV ELASTIC_PASSWORD=hunter2")]
    public void Secret_WithoutASecureSetting_IsAWarningAndNotQuoted(string file, string text)
    {
        var warning = Assert.Single((file == "Dockerfile" ? _folder.AppendSteps(text) : _folder.Write(file, text)).Read().Warnings);

        Assert.Contains("in clear", warning);
        Assert.DoesNotContain("hunter2", warning);
    }

    [Theory]
    [InlineData("xpack.security.authc.token.enabled: true")]
    [InlineData("xpack.security.authc.password_hashing.algorithm: pbkdf2")]
    [InlineData("xpack.security.authc.realms.ldap.secure_one.order: 1")]
    [InlineData("xpack.security.authc.realms.ldap.a.bind_password: ${HOSTNAME}")]
    [InlineData("# password: ask the platform team")]
    [InlineData("#elasticsearch.password: \"pass\"")]
    [InlineData("#elasticsearch.serviceAccountToken: \"my_token\"")]
    [InlineData("# s3.client.default.secret_key: <secret> # from SSM")]
    [InlineData("# bootstrap.password: ${PASSWORD}")]
    public void Setting_ThatOnlySoundsSecret_GetsNoWarning(string text) => Assert.Empty(_folder.Write(Yml, text).Read().Warnings);

    [Theory]
    [InlineData("#bootstrap.password: hunter2")]
    [InlineData("# bootstrap.password: pass-hunter2")]
    [InlineData("# bootstrap.password: hunter2 and more")]
    [InlineData("  # password: hunter2 # until May")]
    [InlineData("  # password: 'hunter2 and more'")]
    [InlineData("# xpack.notification.webhook.host_token_pairs: a.test:80=hunter2")]
    public void Secret_ThatIsCommentedOut_IsRefusedInANewImage(string text) =>
        Assert.DoesNotContain("hunter2", Assert.Single(_folder.Write(Yml, text).Read().NewImageRefusals));
}
