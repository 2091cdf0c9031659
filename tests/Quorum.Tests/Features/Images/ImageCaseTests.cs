namespace Quorum.Tests.Features.Images;

/// <summary>Tests the realistic image folders in <c>tests/cases/image-files</c>.</summary>
public sealed class ImageCaseTests : IDisposable
{
    private static readonly string Cases = Path.Combine(Repository.Root, "tests", "cases", "image-files");

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void OwnEntrypoint_WithoutOurs_GetsItWithAWarning()
    {
        var builtInEntryPoint = _folder.SentContent("quorum-entrypoint.sh");

        Assert.Contains("entry point is added", Assert.Single(CopyCase("own-entrypoint").Read().Warnings));
        Assert.EndsWith(
            "\nCOPY quorum-entrypoint.sh NodeLock.java /usr/local/bin/\nENTRYPOINT [\"/usr/local/bin/quorum-entrypoint.sh\"]\n",
            _folder.SentContent("Dockerfile"));
        Assert.Equal(builtInEntryPoint, _folder.SentContent("quorum-entrypoint.sh"));
    }

    [Fact]
    public void YmlBeside_WithSingleNode_IsRefusedUnderItsOwnName() => Assert.StartsWith(
        $"{TeamFolder.Prefix}elasticsearch.yml line 2: discovery.type: single-node would keep a node from joining",
        CopyCase("yml-beside").Refusal());

    [Fact]
    public void Secrets_InTheSettings_AreNamedWithTheirPlaceAndNotQuoted()
    {
        var refusal = CopyCase("secrets").Refusal();

        Assert.Collection(
            refusal.Split(Environment.NewLine),
            line => Assert.Matches("^images.*only from its keystore → .*keystore/s3.client.other.access_key, .*Docs keystore", line),
            line => Assert.Matches("^images.*only from its keystore → .*keystore/s3.client.other.secret_key", line),
            line => Assert.Matches("^images.*in clear.* → .*keystore/xpack.*.ldap.staff.secure_bind_password", line));
        Assert.DoesNotMatch("(?i)not-?a-?real", refusal);
    }

    [Fact]
    public void KeystoreStep_InTheDockerfile_IsRefusedAndNotQuoted()
    {
        var refusal = CopyCase("keystore-step").Refusal();

        Assert.Matches(@"Dockerfile line \d+: elasticsearch-keystore add leaves its secrets in a layer.*Docs keystore", refusal);
        Assert.DoesNotContain("not-a-real", refusal);
    }

    [Fact]
    public void PluginVersion_AnotherOneAndTheVariable_GetAWarningAndOurs()
    {
        _folder.Settings = _folder.Settings with { ElasticsearchVersion = "8.19.4", BaseImage = "registry.test/es:8.19.4" };

        Assert.Contains("line 1: the plugin seems to be for 8.17.2", Assert.Single(CopyCase("plugin-version").Read().Warnings));
        Assert.Contains("/other-8.19.4.zip\"]", _folder.SentContent("Dockerfile"));
    }

    [Fact]
    public void TwoPluginLists_ThatDiffer_AreRefused() => Assert.Contains(
        "elasticsearch-plugins.yml: at startup, a node removes the plugins that this file does not list: analysis-icu",
        CopyCase("two-plugin-lists").Refusal());

    /// <summary>Copies a test case's files into the image folder. A file NAME.lines contains lines to add to the file NAME.</summary>
    private TeamFolder CopyCase(string name)
    {
        var folder = Path.Combine(Cases, name);
        foreach (var file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
        {
            var (path, text) = (Path.GetRelativePath(folder, file), File.ReadAllText(file));
            if (path == "Dockerfile.lines") _folder.Write("Dockerfile", TextOf("Dockerfile").Replace("\nUSER", $"\n{text}USER"));
            else if (path == "elasticsearch.yml.lines") _folder.Write(TeamFolder.Yml, TextOf(TeamFolder.Yml) + text);
            else _folder.Write(path, text);
        }

        return _folder;

        string TextOf(string file) => File.ReadAllText(_folder[file]);
    }
}
