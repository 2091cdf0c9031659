using System.Diagnostics;
using System.Text;
using CsCheck;
using Quorum.Base.Input.Settings;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Kibana;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Docker;
using YamlDotNet.Serialization;

namespace Quorum.Tests.Features.Images;

public sealed class KibanaImageTests : IDisposable
{
    private readonly TempFolder _root = new();

    private QuorumSettings Settings => EngineFinderTests.Settings(_root.Path).OfKibana;

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("server.port: 80", "line 1: server.port cannot be set: Quorum's tunnel")]
    [InlineData("# ours\nelasticsearch:\n  hosts: [http://old:9200]", "line 3: elasticsearch.hosts cannot be set")]
    [InlineData("xpack.actions.preconfigured.mail.secrets.user: hunter2", "is a secret")]
    [InlineData("monitoring.ui.elasticsearch: { password: hunter2 }", "monitoring.ui.elasticsearch.password is a secret")]
    [InlineData("server.name: ${HOST}", "has no variable ${HOST}")]
    [InlineData("a: 1\na: 2", "line 2: not valid YAML (Duplicate key")]
    [InlineData("a: 1\n---\nb: 2", "a second document")]
    [InlineData("telemetry.optIn=false", "this is not a setting")]
    [InlineData("a: [1", "not valid YAML")]
    public void File_WithWhichKibanaWouldNotWork_IsRefusedWithItsLine(string text, string problem)
    {
        var refusal = Assert.Throws<StageException>(() => Read(text)).Message;

        Assert.StartsWith("images/kibana/kibana.yml line ", refusal);
        Assert.Contains(problem, refusal);
        Assert.DoesNotContain("hunter2", refusal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing yet\n")]
    [InlineData("---\nlogging.loggers:\n  - name: plugins\n    level: debug\nserver.name: ${NAME:search}\n")]
    public void File_AsWindowsSavesIt_ReachesTheImageAsPlainText(string text) => Assert.Equal(
        text, Encoding.UTF8.GetString(Read($"\uFEFF{text.ReplaceLineEndings("\r\n")}").Context.Entries[0].Content.Head(int.MaxValue)));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void File_OfAnyPieces_IsReadOrRefused() => ConfigurationPropertyTests.ForSeeds(
        2000,
        Gen.OneOf("a", "server", ": ", " ", "\n", "\n  ", "- ", "[", "]", "{", "}", ",", "? ", "&x ", "*x", "!", "---", "${A}", "'", "<<: ")
            .Array[0, 12],
        pieces => Assert.IsType<StageException>(Record.Exception(() => Read(string.Concat(pieces))) ?? new StageException("read", "")));

    [Fact]
    public async Task EntryPoint_WithSecrets_PutsThemIntoAFileOfItsOwnAndNowhereElse()
    {
        var written = await RunEntryPointAsync();

        Assert.Equal("hunter2+TOKEN/", written["elasticsearch.serviceAccountToken"]);
        Assert.Equal("hunter2+SAVED_OBJECTS_KEY/", written["xpack.encryptedSavedObjects.encryptionKey"]);
        Assert.Equal(["https://a:9200"], (List<object>)written["elasticsearch.hosts"]);
        var authorities = Assert.Single((List<object>)written["elasticsearch.ssl.certificateAuthorities"]);
        Assert.Equal("one\ntwo\n", await File.ReadAllTextAsync($"{authorities}"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, TempFolder.Mode(_root["quorum.yml"]));
        // Every setting that the entry point writes is refused in the team's kibana.yml.
        Assert.All(written.Keys, name => Assert.Throws<StageException>(() => Read($"{name}: x")));
    }

    [Theory]
    [InlineData("hunter2\n", "hunter2")]
    [InlineData("hunter2 \"a\" \\n 'b' #c: & *\t$d é", null)]
    [InlineData("hunter2\r\nsecond line\n", null)]
    [InlineData("[hunter2]", null)]
    [InlineData("hunter2${HOME}", "hunter2${QUORUM_DOLLAR}{HOME}")]
    public async Task EntryPoint_WithATeamsSecret_WritesItAsItIs(string stored, string? expected)
    {
        var written = await RunEntryPointAsync(("xpack.actions.proxyUrl", stored));

        Assert.Equal(expected ?? stored, written["xpack.actions.proxyUrl"]);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("hunter2-a\r\nhunter2-b\n", "hunter2-a hunter2-b ")]
    [InlineData("[\"hunter2-a\", \"hunter2-b\"]", "hunter2-a hunter2-b ")]
    public async Task EntryPoint_WithATeamsKey_UsesItAndStillDecryptsWithQuorums(string formerKeys, string expectedKeys)
    {
        const string keySetting = "xpack.encryptedSavedObjects.encryptionKey";
        const string formerKeysSetting = "xpack.encryptedSavedObjects.keyRotation.decryptionOnlyKeys";

        var written = await RunEntryPointAsync((keySetting, "hunter2-ours"), (formerKeysSetting, formerKeys));

        Assert.Equal("hunter2-ours", written[keySetting]);
        Assert.Equal($"{expectedKeys}hunter2+SAVED_OBJECTS_KEY/", string.Join(' ', (List<object>)written[formerKeysSetting]));
    }

    /// <returns>The settings that the entry point wrote.</returns>
    private async Task<Dictionary<string, object>> RunEntryPointAsync(params (string Setting, string Value)[] secrets)
    {
        LinuxOnly.ForContainers();
        _root.Write(KibanaSource.Script, EntryPointFiles.Read($"Kibana.{KibanaSource.Script}"))
            .Write("tini", "#!/bin/bash\necho \"$*\"\nenv\n", executable: true);
        var start = new ProcessStartInfo("bash", [_root[KibanaSource.Script], "kibana-docker"]) { RedirectStandardOutput = true };
        foreach (var name in (string[])["TOKEN", "SESSION_KEY", "REPORTING_KEY", "SAVED_OBJECTS_KEY"])
            start.Environment[$"QUORUM_{name}"] = $"hunter2+{name}/";
        (start.Environment["QUORUM_HOSTS"], start.Environment["QUORUM_TLS_CA"]) = ("""["https://a:9200"]""", "one\ntwo");
        (start.Environment["KBN_PATH_CONF"], start.Environment["PATH"]) = (_root.Path, $"{_root.Path}:{start.Environment["PATH"]}");
        foreach (var (setting, value) in secrets) start.Environment[$"QUORUM_KEYSTORE_{setting}"] = value;

        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();

        Assert.StartsWith($"-- kibana-docker --config {_root["kibana.yml"]} --config {_root["quorum.yml"]}\n", output);
        Assert.DoesNotContain("hunter2", output);
        var written = await File.ReadAllTextAsync(_root["quorum.yml"]);
        return new Deserializer().Deserialize<Dictionary<string, object>>(written);
    }

    private ImageSource Read(string text)
    {
        _root.Write("images/kibana/kibana.yml", text);
        return KibanaSource.Read(Settings);
    }
}
