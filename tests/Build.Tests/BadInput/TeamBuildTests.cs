namespace Build.Tests.BadInput;

/// <summary>Tests Quorum's input reader with the real Nuke engine, using the sample team build in tests/Shared/TeamBuild.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class TeamBuildTests : IDisposable
{
    private const string EncryptedSecret = "v1:poPCIL3HO0RAoxOMdz3NbQ==", Password = "only-for-this-test";
    private readonly TemporaryFolder _root = new();

    [Fact]
    public async Task Parameters_OfAnyTypeAndSource_ReachTheBuild()
    {
        var run = await RunAsync(
            $$"""{ "Readers": ["Ann Lee", "-bo"], "Notes": "notes.md", "Day": "friday ", "Hook": "{{EncryptedSecret}}" }""",
            "--offset -5 --chat-loud Announce Idle",
            new() { ["PORTS"] = "80, 443", ["DAY"] = "", ["HOST"] = "desk", ["PARAMS_KEY"] = Password });

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Contains("offset -5, Friday, loud True, readers Ann Lee|-bo, ports 80|443", run.Lines);
        Assert.Contains($"notes {_root.At("notes.md")}, hook open sesame, host desk", run.Lines);
    }

    [Theory]
    [InlineData("Announce", "NOTHING", "Redirected")]
    [InlineData("Announce", "GITHUB_ACTIONS", "GitHubActions")]
    [InlineData("Announce", "COMPANY_SERVER", "CompanyServer")]
    [InlineData("Announce --host Terminal", "COMPANY_SERVER", "Terminal")]
    public async Task Host_UnlessGiven_IsTheOneThatRuns(string line, string variable, string host) =>
        Assert.Contains($"runs on {host}", (await RunAsync("{}", line, new() { [variable] = "true" })).All);

    /// <summary>Nuke 10.1 uses the host's type converter to generate its schema, and crashes unless that converter is Nuke's own.</summary>
    [Fact]
    public async Task Host_OnceItIsFound_HasTheEnginesConverterAgain() =>
        Assert.Contains("hosts are converted by Nuke.Build", (await RunAsync("{}", "Announce", [])).Lines);

    [Fact]
    public async Task Parameters_ThatDoNotFitTheirType_AreAllRefused()
    {
        var run = await RunAsync("""{ "Day": 9 }""", "Announce --offset x --hook=sesame", new() { ["PORTS"] = "80,http" });

        BadInputProcessTests.Refused(run, "Offset = x: expected a whole number in digits (command line)");
        Assert.Contains("Ports = http: expected a whole number in digits (environment variable PORTS)", run.Error);
        Assert.Contains("Day = 9: expected one of sunday, monday,", run.Error);
        Assert.Contains("--hook=(secret)", run.Error);
        Assert.DoesNotContain("sesame", run.All);
    }

    [Fact]
    public async Task Secret_WithAWrongPassword_IsRefused() => BadInputProcessTests.Refused(
        await RunAsync($$"""{ "Hook": "{{EncryptedSecret}}" }""", "Announce", new() { ["PARAMS_KEY"] = "another" }), "Hook = (secret): ");

    public void Dispose() => _root.Dispose();

    private Task<ProcessResult> RunAsync(string file, string line, Dictionary<string, string?> environment)
    {
        _root.Write(".nuke/parameters.json", file);
        environment["NUKE_TELEMETRY_OPTOUT"] = "1";
        var program = Path.Combine(ProcessRun.Repository, "tests", "Shared", "TeamBuild", "bin", "Debug", "TeamBuild.dll");
        var subfolder = Directory.CreateDirectory(_root.At("below")).FullName;
        return ProcessRun.RunAsync(ProcessRun.Start(ProcessRun.OnPath("dotnet")!, subfolder, [program, .. line.Split(' ')], environment));
    }
}
