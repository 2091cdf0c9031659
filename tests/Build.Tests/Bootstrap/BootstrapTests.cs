namespace Build.Tests.Bootstrap;

/// <summary>What build.sh and build.ps1 do alike.</summary>
public sealed class BootstrapTests
{
    private const int Unusable = 69;
    private const int Misused = 64;

    /// <summary>One id is unknown to the feed; of the other it has only earlier versions.</summary>
    private const string LacksPackages = """
        /x/Quorum.csproj : error NU1101: Unable to find package AWSSDK.ECS. No packages exist with this id in source(s): some
        /x/Infra.csproj : error NU1102: Unable to find package Pulumi with version (>= 3.112.1)
        /x/Infra.csproj : error NU1102:   - Found 2 version(s) in some [ Nearest version: 3.60.0 ]

        """;

    private const string LacksNuke = "/x/_build.csproj : error NU1102: Unable to find package Nuke.Common with version (= 10.1.0)\n";

    /// <summary>PowerShell takes seconds to start, so most of its rows are scheduled.</summary>
    public static TheoryDataRow<string>[] Scripts =>
    [
        new TheoryDataRow<string>("build.sh").WithTrait(Tier.Name, Tier.Ci),
        new TheoryDataRow<string>("build.ps1").WithTrait(Tier.Name, Tier.Scheduled),
    ];

    /// <summary>One change of a file after the other, and whether the next run compiles.</summary>
    private static readonly (string File, bool IsInput)[] Changes =
    [
        ("src/Some/Code.cs", true), ("build/Build.cs", true), ("workshop/standins/Pulumi/Pulumi.csproj", true), ("global.json", true),
        ("src/Some/Added.cs", true), ("src/Some/obj/Generated.cs", false), ("src/Some/bin/Debug/Some.dll", false),
        ("src/Some/README.md", false), ("infra/Pulumi.dev.yaml", false), ("tests/Some/Test.cs", false),
    ];

    [Theory, MemberData(nameof(Scripts))]
    public async Task Runs_OneAfterTheOther_CompileWhenAnInputChanged(string script)
    {
        using var tree = Tree(script);
        // So that the folders are there from the beginning.
        foreach (var (file, _) in Changes) Directory.CreateDirectory(Path.GetDirectoryName(tree.At("repository/" + file))!);
        tree.Write("fake/exit", "42");

        var first = await tree.RunAsync("Deploy", "--name", "two words", "a*b", "$HOME", "--flag");

        Assert.Equal(42, first.ExitCode);
        Assert.Equal(["restore real", "build real"], tree.Calls);
        var program = Path.Combine(tree.Repository, "build", "bin", "Debug", "_build.dll");
        Assert.Contains($"run [{program}] [Deploy] [--name] [two words] [a*b] [$HOME] [--flag]", first.Lines);
        Assert.Contains("telemetry 111", first.Lines);
        Assert.Contains($"root {tree.Repository}", first.Lines);
        Assert.Equal("real\n", File.ReadAllText(tree.At("repository/.nuke/temp/packages")));

        var second = await tree.RunAsync("Curl", "/_cat/nodes?v", "--flag");

        Assert.Equal("", second.Error);
        Assert.StartsWith($"run [{program}] [Curl] [/_cat/nodes?v] [--flag]\n", second.Output.ReplaceLineEndings("\n"));
        foreach (var (file, isInput) in Changes)
        {
            var before = tree.Calls.Count;
            File.AppendAllText(tree.At("repository/" + file), " ");
            tree.Touch("repository/" + file);
            await tree.RunAsync();
            Assert.True(tree.Calls.Count - before == (isInput ? 1 : 0), $"{file}: {string.Join(", ", tree.Calls.Skip(before))}");
        }
        File.Delete(tree.At("repository/src/Some/Added.cs"));
        await tree.RunAsync();
        Assert.Equal(2 + Changes.Count(change => change.IsInput) + 1, tree.Calls.Count);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Feed_WithoutSomePackages_LeadsToStandInsOnceAndForAll(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/restore.txt", LacksPackages);

        var first = await tree.RunAsync("Deploy");
        var second = await tree.RunAsync("Deploy");

        Assert.Equal(["restore real", "build standins"], tree.Calls);
        Assert.Equal("standins\n", File.ReadAllText(tree.At("repository/.nuke/temp/packages")));
        Assert.Matches("^First run: fetching packages(?s:.*)Using the included stand-ins .*\n  AWSSDK.ECS\n  Pulumi\n", first.Error);
        Assert.Equal("", second.Error);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Feed_WithoutOurNuke_LeadsToStandIns(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/restore.txt", LacksNuke);

        var result = await tree.RunAsync("Deploy");

        Assert.True(result.ExitCode == 0, result.All);
        Assert.Equal(["restore real", "build standins"], tree.Calls);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Feed_OfATeamWithoutOurNuke_NamesTheProperty(string script)
    {
        using var tree = Tree(script);
        Directory.Delete(tree.At("repository/workshop"), recursive: true);
        tree.Write("fake/compile.txt", LacksNuke);

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(Unusable, result.ExitCode);
        Assert.Contains("set NukeVersion in Directory.Build.props", result.Error, StringComparison.Ordinal);
    }

    /// <summary>A package manager has replaced the SDK and its runtime with the next major version, at the same path.</summary>
    [Theory, MemberData(nameof(Scripts))]
    public async Task Runtime_ThatIsGoneSinceTheLastCompile_StartsTheSearchForAnSdk(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/shared/42.0.0/runtime", "");
        await tree.RunAsync("Deploy");
        Assert.Equal("", (await tree.RunAsync("Deploy")).Error);
        Directory.Move(tree.At("fake/shared/42.0.0"), tree.At("fake/shared/43.0.0"));
        tree.Write("fake/no-sdk", "43.0.100");

        var withoutSdk = await tree.RunAsync("Deploy");
        tree.InstallFake("repository/.nuke/temp/dotnet-unix");
        var withOwnSdk = await tree.RunAsync("Deploy");

        Assert.Equal((Unusable, ""), (withoutSdk.ExitCode, withoutSdk.Output));
        Assert.Contains("The .NET SDK 42.0.100 or a later 42.0 (global.json) is needed.", withoutSdk.Error, StringComparison.Ordinal);
        Assert.True(withOwnSdk.ExitCode == 0, withOwnSdk.All);
        Assert.True(File.Exists(tree.At("repository/.nuke/temp/dotnet-unix/_build.dll.env")));
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Feed_ThatDoesNotAnswer_IsNoReasonForStandIns(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/restore.txt", "error NU1301: Unable to load the service index.\n" + LacksPackages);

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(Unusable, result.ExitCode);
        Assert.Contains("Is the package feed reachable?", result.Error, StringComparison.Ordinal);
        Assert.Contains("NU1301", result.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(tree.At("repository/.nuke/temp/packages")));
        Assert.Equal(["restore real"], tree.Calls);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Feed_WithoutAVersionThatHasNoStandIn_IsNamed(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/restore.txt", "error NU1102: Unable to find package Some.Thing with version (>= 2.0.0)\n");

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(Unusable, result.ExitCode);
        Assert.Contains("with version (>= 2.0.0)", result.Error, StringComparison.Ordinal);
        Assert.Contains("lacks Some.Thing, which has no stand-in", result.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task PackagesOverride_ByTheEnvironment_CompilesAndIsNotRemembered(string script)
    {
        using var tree = Tree(script);
        await tree.RunAsync();

        await tree.RunAsync(new Dictionary<string, string?> { ["QUORUM_PACKAGES"] = "standins" });
        await tree.RunAsync(new Dictionary<string, string?> { ["QUORUM_PACKAGES"] = "standins" });
        Assert.Equal(["restore real", "build real", "build standins"], tree.Calls);

        Assert.Equal("real\n", File.ReadAllText(tree.At("repository/.nuke/temp/packages")));
        var wrong = await tree.RunAsync(new Dictionary<string, string?> { ["QUORUM_PACKAGES"] = "fake" });
        Assert.Equal(Misused, wrong.ExitCode);
        Assert.Contains("'real' or 'standins'", wrong.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task CompileErrors_AreShownOnceAndTheBuildIsNotRun(string script)
    {
        using var tree = Tree(script);
        var line = Path.Combine(
            tree.Repository,
            "src",
            "Some",
            "Code.cs") + "(1,2): error CS1002: ; expected [" + Path.Combine(tree.Repository, "x.csproj") + "]\n";
        tree.Write("fake/compile.txt", line + "  " + line + "Build FAILED.\n");
        var earlierResult = tree.Write("repository/artifacts/run.json", """{"succeeded":true}""");

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(1, result.ExitCode);
        Assert.DoesNotContain("run [", result.Output, StringComparison.Ordinal);
        var shown = Assert.Single(result.Error.Split('\n'), x => x.Contains("CS1002", StringComparison.Ordinal));
        Assert.Equal(Path.Combine("src", "Some", "Code.cs") + "(1,2): error CS1002: ; expected", shown.Trim());
        Assert.False(File.Exists(earlierResult));

        File.Delete(tree.At("fake/compile.txt"));
        var mended = await tree.RunAsync("Deploy");
        Assert.Equal(0, mended.ExitCode);
    }

    /// <summary>NuGet has other words for it when the team's feed has another version of Quorum.</summary>
    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("build.sh", false)]
    [InlineData("build.sh", true)]
    [InlineData("build.ps1", false)]
    [InlineData("build.ps1", true)]
    public async Task SourceMapping_OfAParentFolder_IsNamedWithWhatToAdd(string script, bool feedHasAnotherVersion)
    {
        using var tree = Tree(script);
        var parents = tree.Write("NuGet.config", "");
        tree.Write(
            "fake/compile.txt",
            feedHasAnotherVersion
                ? "error NU1102: Unable to find package Quorum.Build with version (= 1.0.1)\n"
                    + "error NU1102:   - Versions from /x/.nuke/packages were not considered\n"
                : "error NU1101: Unable to find package Quorum.Build. "
                    + "PackageSourceMapping is enabled, not considered: /x/.nuke/packages.\n");

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(Unusable, result.ExitCode);
        Assert.Contains($"also applies: {parents}", result.Error, StringComparison.Ordinal);
        Assert.Contains("<packageSourceMapping>", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("put its packages into", result.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Sdk_ThatIsMissing_IsAskedForWithTheRemedy(string script)
    {
        using var tree = Tree(script);
        tree.PathPrefix = "";

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(Unusable, result.ExitCode);
        Assert.Contains(
            "The .NET SDK 42.0.100 or a later 42.0 (global.json) is needed. Found: none.", result.Error, StringComparison.Ordinal);
        Assert.Contains("Install it from", result.Error, StringComparison.Ordinal);
    }

    /// <summary>PowerShell needs libicu itself, so only <c>build.sh</c> can meet this.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Sdk_WithoutLibicu_IsUsedInEveryRun()
    {
        using var tree = Tree("build.sh");
        tree.Write("fake/crash.txt", "Process terminated. Couldn't find a valid ICU package installed on the system.");

        ProcessResult[] runs = [await tree.RunAsync("Deploy"), await tree.RunAsync("Deploy")];

        Assert.All(runs, run => Assert.True(run.ExitCode == 0, run.All));
        Assert.Equal(["restore real", "build real"], tree.Calls);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Sdk_ThatCrashes_ShowsItsErrorWithoutAPassword(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/crash.txt", "libstdc++.so.6 is missing, and http://ada:hunter2000@proxy is down");

        var result = await tree.RunAsync("Deploy");

        Assert.Equal(Unusable, result.ExitCode);
        Assert.Contains("libstdc++.so.6 is missing, and http://[redacted]@proxy is down", result.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task RealPackages_ThatDoNotCompile_LeadToAdviceForTheStandIns(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/compile.txt", "/x/A.cs(1,1): error CS0117: no such member");

        var failed = await tree.RunAsync("Deploy");
        tree.Write("repository/.nuke/temp/packages", "standins\n");
        var withStandIns = await tree.RunAsync("Deploy");

        Assert.Matches("stand-ins(?s:.*)standins.*packages", failed.Error);
        Assert.Equal(["restore real", "build real", "build standins"], tree.Calls);
        Assert.DoesNotContain("stand-ins", withStandIns.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Sdk_ThatIsTooOld_IsPassedOverForOneInTheRepositorysOwnFolder(string script)
    {
        using var tree = Tree(script);
        tree.Write("fake/no-sdk", "8.0.404");
        var refused = await tree.RunAsync("Deploy");
        Assert.Equal(Unusable, refused.ExitCode);
        Assert.Contains(Path.Combine(tree.At("fake"), "dotnet"), refused.Error, StringComparison.Ordinal);

        tree.InstallFake("repository/.nuke/temp/dotnet-unix");
        var result = await tree.RunAsync("Deploy");

        Assert.True(result.ExitCode == 0, result.All);
        Assert.Equal(["restore real", "build real"], tree.CallsOf("repository/.nuke/temp/dotnet-unix"));
        Assert.Empty(tree.Calls);
    }

    /// <summary>curl is played: it "downloads" an installer that copies the recording dotnet to where it is told.</summary>
    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("build.sh", true)]
    [InlineData("build.sh", false)]
    [InlineData("build.ps1", true)]
    [InlineData("build.ps1", false)]
    public async Task Sdk_ThatIsMissing_IsInstalledIntoTheRepositorysOwnFolder(string script, bool reachable)
    {
        using var tree = Tree(script);
        tree.PathPrefix = "net";
        tree.Write("installer", $"mkdir -p \"$4\" && cp '{tree.At("fake/dotnet")}' \"$4\" && echo \"$@\" >'{tree.At("net/told")}'");
        tree.WriteProgram("net/curl", reachable ? $"cp '{tree.At("installer")}' \"$5\"" : "echo 'could not resolve host' >&2; exit 6");

        var result = await tree.RunAsync("Deploy");

        var folder = tree.At("repository/.nuke/temp/dotnet-unix");
        Assert.Contains("There is no .NET SDK 42.0.100: installing it into .nuke/temp/dotnet-unix", result.Error, StringComparison.Ordinal);
        Assert.Equal(reachable ? 0 : Unusable, result.ExitCode);
        if (reachable) Assert.Equal($"--version 42.0.100 --install-dir {folder} --no-path\n", File.ReadAllText(tree.At("net/told")));
        else Assert.Contains("That failed: could not resolve host", result.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Analyzers_OnlyWhenSwitchedOn_Run(string script)
    {
        using var tree = Tree(script);

        await tree.RunAsync("Deploy");
        Assert.Contains("RunAnalyzers=false", File.ReadAllLines(tree.At("fake/build.env")));
        Assert.Empty(File.ReadAllLines(tree.At("fake/_build.dll.env")).Intersect(["RunAnalyzers=false", "DOTNET_gcConcurrent=0"]));

        await tree.RunAsync("Test");
        Assert.Equal(["restore real", "build real"], tree.Calls);

        tree.Write("repository/.nuke/temp/analyzers", "");
        await tree.RunAsync("Test");
        Assert.Contains("RunAnalyzers=true", File.ReadAllLines(tree.At("fake/build.env")));

        await tree.RunAsync("Deploy");
        Assert.Equal(["restore real", "build real", "build real"], tree.Calls);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Machine_WithCompilerVariablesAndNoHome_GetsAnEnvironmentOfOurOwn(string script)
    {
        using var tree = Tree(script);

        // Below a file, so that root cannot write there either. PowerShell needs folders of its own to start.
        var result = await tree.RunAsync(new Dictionary<string, string?>
        {
            ["PLATFORM"] = "linux/amd64",
            ["version"] = "v2",
            ["FEED_USER"] = "me",
            ["HOME"] = tree.At("home/nothing/home"),
            ["XDG_CACHE_HOME"] = tree.At("home"),
            ["XDG_CONFIG_HOME"] = tree.At("home"),
            ["XDG_DATA_HOME"] = tree.At("home"),
        });

        Assert.True(result.ExitCode == 0, result.All);
        Assert.All(["restore", "build", "_build.dll"], call =>
        {
            var variables = File.ReadAllLines(tree.At($"fake/{call}.env"));
            string[] wanted = ["NUKE_PLATFORM=linux/amd64", "FEED_USER=me", $"DOTNET_CLI_HOME={tree.At("repository/.nuke/temp/home")}"];
            Assert.Empty(variables.Intersect(["PLATFORM=linux/amd64", "version=v2"]));
            Assert.Empty(wanted.Except(variables));
        });
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Compiler_ThatWritesElsewhere_DoesNotLetOldCodeRun(string script)
    {
        using var tree = Tree(script);
        tree.Write("repository/build/bin/Debug/_build.dll", "old");
        tree.Write("fake/elsewhere", "");

        var result = await tree.RunAsync("Deploy");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains("The compiler did not write", result.Error, StringComparison.Ordinal);
    }

    /// <summary>The compiler goes on until its progress has been shown.</summary>
    [Theory, MemberData(nameof(Scripts))]
    public async Task Compile_ThatTakesLong_SaysHowFarItIs(string script)
    {
        using var tree = Tree(script);
        var hold = tree.Write("fake/progress.txt", $"  Restored a\na.cs(1,1): warning CS0168\n  a -> {tree.Repository}/a.dll\n");
        var start = tree.Start(Path.Combine(tree.Repository, script), tree.Repository, null);
        string[] errorsOnly = ["-c", "exec \"$@\" 2>&1 >/dev/null", "sh", start.FileName];
        foreach (var (at, word) in errorsOnly.Index()) start.ArgumentList.Insert(at, word);
        start.FileName = "/bin/sh";

        var result = await ProcessRun.RunAsync(start, ("a.dll", _ => Task.Run(() => File.Delete(hold))));

        Assert.True(result.ExitCode == 0, result.All);
        Assert.Contains("\n  Restored a\n  a -> a.dll\n", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task PowerShellSession_AfterARun_HasItsVariablesAsBefore()
    {
        using var tree = Tree("build.ps1");
        var session = tree.Write("session.ps1", """$env:VERSION = 'v2'; ./build.ps1; "after [$env:VERSION] [$env:NUKE_ROOT]" """);

        Assert.Contains("after [v2] []", (await tree.RunScriptAsync(session, tree.Repository, null)).Lines);
    }

    internal static BootstrapTree Tree(string script)
    {
        if (script.EndsWith(".ps1", StringComparison.Ordinal)) Assert.SkipWhen(ProcessRun.OnPath("pwsh") == null, "pwsh is not on PATH.");
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The recording dotnet is a shell script.");
        return new BootstrapTree(script);
    }
}
