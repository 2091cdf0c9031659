using System.Diagnostics;
using Quorum.Features.Certificates;
using Quorum.Features.Images.Content;

namespace Quorum.Tests.Features.Images;

/// <summary>
/// Runs the real entry point in bash, with folders instead of /proc and the image's home, and a stub instead of tini and Elasticsearch.
/// </summary>
public sealed class EntrypointTests : IDisposable
{
    private readonly TempFolder folder;
    private readonly Dictionary<string, string?> environment;

    public EntrypointTests()
    {
        LinuxOnly.ForContainers();
        folder = new();
        foreach (var file in (string[])[EntryPointFiles.Script, "NodeLock.java"]) folder.Write(file, EntryPointFiles.Read(file));
        Directory.CreateDirectory(folder["home/config"]);
        Directory.CreateDirectory(folder["home/data"]);
        folder.Write("proc/self/mountinfo", $"1 0 8:1 / / rw - ext4 /dev/a rw\n2 1 8:2 / {folder["home/data"]} rw - ext4 /dev/b rw\n")
            .Write("proc/sys/vm/max_map_count", "1048576\n")
            .Write("proc/locks", "")
            .Write("home/config/elasticsearch.yml", "path.data: /data\nxpack.security.enabled: false\n")
            // Keeps what it was called with, and the values of the files that it was given.
            .Write(
                "home/bin/elasticsearch-keystore",
                "#!/bin/bash\necho \"$*\" >\"$QUORUM_ES_HOME/called\"; shift 2\n"
                + "while (( $# )); do printf %s= \"$1\"; cat \"$2\"; echo; shift 2; done >\"$QUORUM_ES_HOME/keystore\"\n",
                executable: true)
            .Write("tini", "#!/bin/bash\necho \"argv: $*\"\nenv -0 | tr '\\n\\0' '~\\n' | sort\n", executable: true);
        environment = new()
        {
            ["QUORUM_ES_HOME"] = folder["home"],
            ["QUORUM_PROC"] = folder["proc"],
            ["QUORUM_TINI"] = folder["tini"],
            ["QUORUM_OFFICIAL_ENTRYPOINT"] = "/official",
            ["QUORUM_SLOT"] = "es-a1",
            ["node.name"] = "es-a1",
            ["cluster.name"] = "q",
            ["network.host"] = "127.1.0.11",
        };
    }

    public void Dispose() => folder.Dispose();

    private sealed record Answer(int Code, IReadOnlyList<string> Output, string Errors)
    {
        public string? this[string name] =>
            Output.FirstOrDefault(line => line.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
    }

    private async Task<Answer> Run(params string[] arguments)
    {
        var start = new ProcessStartInfo("/bin/bash") { RedirectStandardOutput = true, RedirectStandardError = true };
        // A container does not have the user's locale. In a Turkish one, I is not the capital of i.
        start.Environment["LC_ALL"] = "C";
        start.ArgumentList.Add(folder[EntryPointFiles.Script]);
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("QUORUM_", StringComparison.Ordinal)).ToList())
            start.Environment.Remove(name);
        foreach (var (name, value) in environment.Where(pair => pair.Value is not null)) start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return new(process.ExitCode, output.Split('\n', StringSplitOptions.RemoveEmptyEntries), await errors);
    }

    private async Task Refuses(int code, string says)
    {
        var answer = await Run("eswrapper");
        Assert.Contains(says, answer.Errors);
        Assert.Equal(code, answer.Code);
        Assert.Empty(answer.Output);
    }

    private const string Pem = "-----BEGIN X-----";

    /// <summary>Variables as <c>name=value</c>; one without a value is not set.</summary>
    [Theory]
    [InlineData(65, "path.data is /tmp/elsewhere, which is not the slot's volume", "path.data=/tmp/elsewhere")]
    [InlineData(65, "ES_SETTING_PATH_DATA is /tmp/elsewhere, which is not the slot's volume", "ES_SETTING_PATH_DATA=/tmp/elsewhere")]
    [InlineData(64, "node.name", "node.name")]
    [InlineData(64, "cluster.name", "cluster.name")]
    [InlineData(64, "QUORUM_INITIAL_MASTER_NODES", "cluster.initial_master_nodes=es-a1")]
    [InlineData(64, "QUORUM_LOCK_WAIT", "QUORUM_LOCK_WAIT=soon")]
    [InlineData(64, "QUORUM_TLS_KEY missing", $"QUORUM_TLS_CA={Pem}", $"QUORUM_TLS_CERT={Pem}")]
    [InlineData(64, "QUORUM_TLS_CA is not PEM", "QUORUM_TLS_CA=c2VjcmV0", "QUORUM_TLS_CERT=c2VjcmV0", "QUORUM_TLS_KEY=c2VjcmV0")]
    [InlineData(64, "no TLS material", "network.host=10.0.0.4")]
    [InlineData(78, "does not resolve", "QUORUM_PUBLISH_HOST=no-such-slot.invalid")]
    public Task Start_VariableThatCannotBe_RefusesByItsName(int code, string says, params string[] variables)
    {
        foreach (var variable in variables.Select(variable => variable.Split('=', 2)))
            environment[variable[0]] = variable.Length == 1 ? null : variable[1];
        return Refuses(code, says);
    }

    [Theory]
    [InlineData("", "", "500mb")]
    [InlineData("# node.bandwidth.recovery.network: 9mb", "", "500mb")]
    [InlineData("node.bandwidth.recovery.network: 9mb", "", null)]
    [InlineData("node:\n  bandwidth:\n    recovery.network: 9mb", "", null)]
    [InlineData("", "node.bandwidth.recovery.network", null)]
    [InlineData("", "ES_SETTING_NODE_BANDWIDTH_RECOVERY_NETWORK", null)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Bandwidth_OfTheSlot_IsSetUnlessTheTeamSetsOne(string line, string variable, string? expected)
    {
        environment["QUORUM_BANDWIDTH"] = "500mb";
        if (variable is not "") environment[variable] = "9mb";
        folder.Write("home/config/elasticsearch.yml", $"xpack.security.enabled: false\n{line}\n");

        var answer = await Run("eswrapper");

        Assert.Equal(0, answer.Code);
        Assert.Equal(expected, answer["node.bandwidth.recovery.disk.write"]);
    }

    [Theory]
    [InlineData("", "true")]
    [InlineData("http.compression: false", null)]
    public async Task Compression_WithTls_IsOnUnlessTheTeamDecides(string line, string? expected)
    {
        environment["QUORUM_TLS_CA"] = environment["QUORUM_TLS_CERT"] = environment["QUORUM_TLS_KEY"] = Pem;
        folder.Write("home/config/elasticsearch.yml", $"{line}\n");

        var answer = await Run("eswrapper");

        Assert.Equal(0, answer.Code);
        Assert.Equal(expected, answer["http.compression"]);
    }

    /// <summary>The message proves that the script has a handler. Without one, a container's first process never gets SIGTERM.</summary>
    [Fact]
    public Task Stop_WhileTheKeystoreIsFilled_StartsNoNode()
    {
        environment["ELASTIC_PASSWORD"] = "a password";
        folder.Write("home/bin/elasticsearch-keystore", "#!/bin/bash\nkill -TERM $PPID\n", executable: true);

        return Refuses(143, "stopped before Elasticsearch was started");
    }

    [Fact]
    public async Task Start_EverythingInOrder_BecomesTheOfficialEntryPoint()
    {
        var answer = await Run("eswrapper");

        Assert.Equal("", answer.Code == 0 ? "" : answer.Errors);
        Assert.Equal(
            "argv: -- /official eswrapper", Assert.Single(answer.Output, line => line.StartsWith("argv:", StringComparison.Ordinal)));
        Assert.Equal("es-a1", answer["node.name"]);
        Assert.Equal("127.1.0.11", answer["network.publish_host"]);
        Assert.Equal("es-a1\n", File.ReadAllText(folder["home/data/.quorum-slot"]));
    }

    [Fact]
    public async Task Start_AnotherCommand_RunsItWithoutChecks()
    {
        environment["node.name"] = null;

        var answer = await Run("bash", "-c", "true");

        Assert.Contains("argv: -- /official bash -c true", answer.Output);
    }

    [Fact]
    public Task Start_DataPathIsNotAMount_Refuses()
    {
        folder.Write("proc/self/mountinfo", "1 0 8:1 / / rw - ext4 /dev/a rw\n");
        return Refuses(65, "is not a mounted volume");
    }

    [Fact]
    public Task Start_VolumeOfAnotherSlot_Refuses()
    {
        folder.Write("home/data/.quorum-slot", "es-b1\n");
        return Refuses(65, "belongs to slot es-b1, not to es-a1");
    }

    // One line in elasticsearch.yml put the data of all nodes into their containers, and the next restart would have lost it.
    [Fact]
    public async Task DataPath_WhateverTheConfigurationSays_IsTheVolume()
    {
        folder.Write("home/config/elasticsearch.yml", "path.data: /tmp/elsewhere\n");
        Assert.Equal(folder["home/data"], (await Run("eswrapper"))["path.data"]);
    }

    [Fact]
    public async Task Roles_None_GoIntoTheFileInThePlaceOfItsOwn()
    {
        environment["node.roles"] = "[]";
        folder.Write("home/config/elasticsearch.yml", "node.roles:\n- master\n- data\n");

        var run = await Run("eswrapper");

        Assert.NotNull(run["node.name"]);
        Assert.Null(run["node.roles"]);
        Assert.Equal("node.roles: []", File.ReadLines(folder["home/config/elasticsearch.yml"]).First());
    }

    [Theory]
    [InlineData("")]
    [InlineData("none")]
    public async Task Bootstrap_EmptyDataAndNoFlag_PassesTheVoters(string flag)
    {
        environment["QUORUM_INITIAL_MASTER_NODES"] = "es-a1,es-b1,es-c1";
        environment["QUORUM_BOOTSTRAPPED"] = flag;
        Directory.CreateDirectory(folder["home/data/lost+found"]);
        folder.Write("home/data/node.lock", "");

        Assert.Equal("es-a1,es-b1,es-c1", (await Run("eswrapper"))["cluster.initial_master_nodes"]);
    }

    [Theory]
    [InlineData("uuid-of-the-cluster", false)]
    [InlineData("", true)]
    [InlineData("none", true)]
    [InlineData("uuid-of-the-cluster", true)]
    public async Task Bootstrap_FlagSetOrDataThere_PassesNothing(string flag, bool data)
    {
        environment["QUORUM_INITIAL_MASTER_NODES"] = "es-a1,es-b1,es-c1";
        environment["QUORUM_BOOTSTRAPPED"] = flag;
        if (data) Directory.CreateDirectory(folder["home/data/_state"]);

        var answer = await Run("eswrapper");

        Assert.Equal(0, answer.Code);
        Assert.Null(answer["cluster.initial_master_nodes"]);
    }

    [Fact]
    public async Task Bootstrap_HiddenFileInTheData_CountsAsData()
    {
        environment["QUORUM_INITIAL_MASTER_NODES"] = "es-a1";
        folder.Write("home/data/.something", "x");

        Assert.Null((await Run("eswrapper"))["cluster.initial_master_nodes"]);
    }

    [Fact]
    public Task MapCount_TooSmallOnARealAddress_RefusesAndNamesTheRemedy()
    {
        folder.Write("proc/sys/vm/max_map_count", "65530\n");
        environment["network.host"] = "10.0.0.4";
        return Refuses(78, "sysctl -w vm.max_map_count=1048576");
    }

    [Fact]
    public async Task MapCount_TooSmallOnLoopback_WarnsAsElasticsearchDoes()
    {
        folder.Write("proc/sys/vm/max_map_count", "65530\n");

        var answer = await Run("eswrapper");

        Assert.Equal(0, answer.Code);
        Assert.Contains("vm.max_map_count is 65530", answer.Errors);
    }

    [Fact]
    public async Task Lock_HeldByAnotherContainerPastTheLimit_Refuses()
    {
        if (!File.Exists("/usr/bin/flock")) Assert.Skip("flock (util-linux) is not installed");
        environment["QUORUM_LOCK_WAIT"] = "1";
        using var holder = Hold("exec 9>>\"$1\"; flock 9; echo held; read -r _");

        await Refuses(75, "still in use after 1s");
    }

    [Fact]
    public async Task Lock_FreedWhileWaiting_Starts()
    {
        if (!File.Exists("/usr/bin/flock")) Assert.Skip("flock (util-linux) is not installed");
        environment["QUORUM_LOCK_WAIT"] = "300";
        using var holder = Hold("exec 9>>\"$1\"; flock 9; echo held; read -r _");
        var run = Run("eswrapper");

        await holder.StandardInput.WriteLineAsync("let go");

        Assert.Equal(0, (await run).Code);
    }

    [Fact]
    public async Task Lock_TakenByTheWrapper_IsInheritedByWhatItBecomes()
    {
        if (!File.Exists("/usr/bin/flock")) Assert.Skip("flock (util-linux) is not installed");
        folder.Write(
            "tini",
            "#!/bin/bash\nflock --nonblock \"$QUORUM_ES_HOME/data/.quorum-lock\" true && echo free || echo held\n",
            executable: true);

        Assert.Equal(["held"], (await Run("eswrapper")).Output);
    }

    /// <summary>The lock that Elasticsearch takes, held by a process that the kernel's table does not show.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Lock_ImageWithoutFlock_AsksForNodeLockItself()
    {
        if (!OperatingSystem.IsLinux()) return;
        if (!File.Exists("/usr/bin/javac")) Assert.Skip("no JDK is installed");
        folder.Write("home/data/node.lock", "");
        environment["QUORUM_JAVA"] = "/usr/bin/java";
        environment["PATH"] = folder["few"];
        environment["QUORUM_LOCK_WAIT"] = "0";
        Directory.CreateDirectory(folder["few"]);
        foreach (var tool in (string[])["cat", "chmod", "env", "grep", "id", "mkdir", "rm", "sort", "stat", "tr"])
            File.CreateSymbolicLink(folder[$"few/{tool}"], $"/usr/bin/{tool}");

        var free = await Run("eswrapper");
        Assert.Equal(0, free.Code);
        Assert.Contains("no flock", free.Errors);

        using var held = new FileStream(folder["home/data/node.lock"], FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        held.Lock(0, 0);
        await Refuses(75, "still in use after 0s");
    }

    [Fact]
    public Task Lock_NodeLockInTheKernelsTable_Refuses()
    {
        environment["QUORUM_LOCK_WAIT"] = "0";
        folder.Write("home/data/node.lock", "");
        using var stat = Process.Start(
            new ProcessStartInfo("stat", ["-c", "%i", folder["home/data/node.lock"]]) { RedirectStandardOutput = true }
        )!;
        var inode = stat.StandardOutput.ReadToEnd().Trim();
        folder.Write("proc/locks", $"1: POSIX  ADVISORY  WRITE 77 08:02:{inode} 0 EOF\n");
        return Refuses(75, "another Elasticsearch runs on this volume");
    }

    /// <summary>Twice, as a container that is restarted.</summary>
    [Fact]
    public async Task Tls_Given_FilesOnlyTheOwnerReadsAndSettingsThatElasticsearchsToolsRead()
    {
        environment["QUORUM_TLS_CA"] = "-----BEGIN CERTIFICATE-----\nca\n-----END CERTIFICATE-----\n";
        environment["QUORUM_TLS_CERT"] = "-----BEGIN CERTIFICATE-----\ncert\n-----END CERTIFICATE-----\n";
        environment["QUORUM_TLS_KEY"] = "-----BEGIN PRIVATE KEY-----\nkey\n-----END PRIVATE KEY-----\n";

        await Run("eswrapper");
        var answer = await Run("eswrapper");

        Assert.Equal(0, answer.Code);
        Assert.DoesNotContain(answer.Output, line => line.StartsWith("QUORUM_TLS", StringComparison.Ordinal));
        Assert.DoesNotContain("key", answer.Errors);
        Assert.Equal(environment["QUORUM_TLS_KEY"], File.ReadAllText(folder["home/config/quorum/node.key"]));
        Assert.All(Directory.GetFiles(folder["home/config/quorum"]), file => Assert.Equal(UnixFileMode.UserRead, TempFolder.Mode(file)));
        var settings = File.ReadAllLines(folder["home/config/elasticsearch.yml"]);
        Assert.Distinct(settings.Select(line => line.Split(':')[0]));
        Assert.Contains("path.data: /data", settings);
        Assert.Contains("xpack.security.enabled: true", settings);
        Assert.Contains($"xpack.security.http.ssl.certificate_authorities: {folder["home/config/quorum/ca.crt"]}", settings);
    }

    [Fact]
    public async Task Tls_WithTheTeamsCertificate_UsesItAndItsCaForHttpsOnly()
    {
        environment["QUORUM_TLS_CERT"] = environment["QUORUM_TLS_KEY"] = Pem;
        environment["QUORUM_TLS_CA"] = new TrustBundle($"{Pem}ours\n", "theirs").ToText();
        (environment["QUORUM_HTTPS_CERT"], environment["QUORUM_HTTPS_KEY"]) = ($"{Pem}chain", $"{Pem}key");

        var answer = await Run("eswrapper");

        Assert.DoesNotContain(answer.Output, line => line.StartsWith("QUORUM_HTTPS", StringComparison.Ordinal));
        Assert.Equal([Pem, Pem, $"{Pem}ours\n"], Files("transport"));
        Assert.Equal([$"{Pem}key", $"{Pem}chain", "theirs"], Files("http"));

        IEnumerable<string> Files(string layer) => File.ReadLines(folder["home/config/elasticsearch.yml"])
            .Where(line => line.StartsWith($"xpack.security.{layer}.", StringComparison.Ordinal) && line.Contains('/'))
            .Select(line => File.ReadAllText(line.Split(": ")[1]));
    }

    [Fact]
    public async Task Tls_ListBelowAKeyThatIsReplaced_GoesWithItsKey()
    {
        environment["QUORUM_TLS_CA"] = environment["QUORUM_TLS_CERT"] = environment["QUORUM_TLS_KEY"] = Pem;
        const string kept = "node.attr.a: b # not xpack.security.enabled: false";
        folder.Write(
            "home/config/elasticsearch.yml",
            $"{kept}\nxpack.security.http.ssl.certificate_authorities:\n  - a.crt\n\n  - b.crt\npath.repo:\n- /a");

        await Run("eswrapper");

        Assert.Equal(
            [kept, "path.repo:", "- /a", "xpack.security.enabled: true"], File.ReadLines(folder["home/config/elasticsearch.yml"]).Take(4));
    }

    [Fact]
    public async Task Keystore_ValuesStoredFromFiles_LoseTheLineEndOfASingleLine()
    {
        (string Setting, string Stored, string Kept)[] cases =
        [
            ("s3.client.a.secret_key", "a* b \n", "a* b "), ("s3.client.b.secret_key", "windows\r\n\r\n", "windows"),
            ("gcs.client.a.credentials_file", "{\n}\n", "{\n}\n"), ("cluster.state.encryption.password.a", "in use\n", "in use\n"),
        ];
        foreach (var (setting, stored, _) in cases) environment[$"QUORUM_KEYSTORE_{setting}"] = stored;

        await Run("eswrapper");

        var keystore = File.ReadAllText(folder["home/keystore"]);
        Assert.All(cases, each => Assert.Contains($"{each.Setting}={each.Kept}\n", keystore));
        Assert.Equal(cases.Sum(each => $"{each.Setting}={each.Kept}\n".Length), keystore.Length);
    }

    [Fact]
    public async Task Keystore_JavaOptions_ReachOnlyItsToolAndKeepThoseOfTheTeam()
    {
        environment["ELASTIC_PASSWORD"] = "a password";
        environment["CLI_JAVA_OPTS"] = "-Xmx128m";
        folder.Write("home/bin/elasticsearch-keystore", "#!/bin/bash\necho \"$CLI_JAVA_OPTS\"\n", executable: true);

        var answer = await Run("eswrapper");

        Assert.Contains("-XX:MaxInlineLevel=0 -Xmx128m", answer.Errors);
        Assert.Contains("CLI_JAVA_OPTS=-Xmx128m", answer.Output);
    }

    [Fact]
    public async Task Keystore_SecureSettings_AreInItAndNowhereElse()
    {
        environment["ELASTIC_PASSWORD"] = "pass word'\"$";
        environment["QUORUM_KEYSTORE_s3.client.default.secret_key"] = "first\nsecond";

        var answer = await Run("eswrapper");

        Assert.Equal(0, answer.Code);
        var kept = File.ReadAllText(folder["home/keystore"]);
        Assert.Contains("bootstrap.password=pass word'\"$\n", kept);
        Assert.Contains("s3.client.default.secret_key=first\nsecond\n", kept);
        var elsewhere = string.Join('\n', answer.Output) + answer.Errors + File.ReadAllText(folder["home/called"]);
        Assert.DoesNotMatch("pass word|first|ELASTIC_PASSWORD|QUORUM_KEYSTORE", elsewhere);
        Assert.Empty(Directory.GetFileSystemEntries(folder["home/config/quorum"]));
    }

    [Fact]
    public async Task RescueUsers_OfARotation_JoinTheTeamsAndReplaceThoseOfAnEarlierStart()
    {
        string[] lines = ["quorum-rescue-2:{PBKDF2}10000$a+/=$b=", "quorum-rescue-3:{PBKDF2}10000$c=$d="];
        (environment["QUORUM_RESCUE_USER"], environment["QUORUM_NEXT_RESCUE_USER"]) = (lines[0], lines[1]);
        folder.Write("home/config/users", "quorum-rescue-1:old\nann:hash");

        Assert.DoesNotContain((await Run("eswrapper")).Output, line => line.Contains("PBKDF2"));

        Assert.Equal(["ann:hash", .. lines], File.ReadAllLines(folder["home/config/users"]));
        Assert.Equal(["superuser:quorum-rescue-2", "superuser:quorum-rescue-3"], File.ReadAllLines(folder["home/config/users_roles"]));
        environment["QUORUM_RESCUE_USER"] = "quorum-rescue-2:plain";
        await Refuses(64, "not a user with a PBKDF2 hash");
    }

    [Fact]
    public async Task FileSettings_AskedFor_AreMadeUnlessTheImageHasItsOwn()
    {
        const string file = "home/config/operator/settings.json";
        environment["QUORUM_FILE_SETTINGS"] = "empty";
        await Run("eswrapper");
        Assert.Equal("{}", System.Text.Json.Nodes.JsonNode.Parse(File.ReadAllText(folder[file]))!["state"]!.ToJsonString());

        folder.Write(file, "own");
        await Run("eswrapper");
        Assert.Equal("own", File.ReadAllText(folder[file]));
    }

    [Fact]
    public async Task Tls_NoneButSecuritySwitchedOffByName_Starts()
    {
        environment["network.host"] = "10.0.0.4";
        environment["xpack.security.enabled"] = "false";

        Assert.Equal("10.0.0.4", (await Run("eswrapper"))["network.publish_host"]);
    }

    [Fact]
    public async Task PublishHost_AName_IsResolved()
    {
        environment["QUORUM_PUBLISH_HOST"] = "localhost";

        Assert.Contains((await Run("eswrapper"))["network.publish_host"], new[] { "127.0.0.1", "::1" });
    }

    [Fact]
    public async Task PublishHost_AnyAddress_AsksTheInstance()
    {
        environment["network.host"] = "0.0.0.0";
        environment["xpack.security.enabled"] = "false";
        environment["PATH"] = folder["bin"] + ":" + Environment.GetEnvironmentVariable("PATH");
        folder.Write(
            "bin/curl",
            "#!/bin/bash\ncase \"$*\" in *api/token*) printf tok ;; *tok*local-ipv4*) printf 10.9.8.7 ;; *) exit 22 ;; esac\n",
            executable: true);

        Assert.Equal("10.9.8.7", (await Run("eswrapper"))["network.publish_host"]);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Shellcheck_TheWrapper_FindsNothing()
    {
        if (!File.Exists("/usr/bin/shellcheck")) Assert.Skip("shellcheck is not installed");
        using var process = Process.Start(
            new ProcessStartInfo("/usr/bin/shellcheck", [folder[EntryPointFiles.Script]])
            {
                RedirectStandardOutput = true,
            }
        )!;
        var findings = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal("", findings);
        Assert.Equal(0, process.ExitCode);
    }

    private HeldProcess Hold(string script)
    {
        var start = new ProcessStartInfo("/bin/bash", ["-c", script, "hold", folder["home/data/.quorum-lock"]])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        var process = Process.Start(start)!;
        Assert.Equal("held", process.StandardOutput.ReadLine());
        return new(process);
    }

    private sealed record HeldProcess(Process Process) : IDisposable
    {
        public StreamWriter StandardInput => Process.StandardInput;

        public void Dispose()
        {
            if (!Process.HasExited) Process.Kill();
            Process.Dispose();
        }
    }
}
