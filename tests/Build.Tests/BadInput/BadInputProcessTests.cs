using System.Net;
using System.Net.Sockets;

namespace Build.Tests.BadInput;

/// <summary>
/// The same through the real built program: a line on the screen, no stack trace, an exit code, nothing changed, nothing started.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class BadInputProcessTests
{
    [Fact]
    public async Task Shell_WithPathInTwoSpellings_RunsTheBuild()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has only one spelling of a variable.");
        await using var copy = new RepositoryCopy();

        var run = await copy.RunWithAsync(new Dictionary<string, string?> { ["Path"] = "/a", ["path"] = "/b" }, ["LocalDown"]);

        Assert.True(run.ExitCode == 0, run.All);
    }

    /// <summary>arguments | environment NAME=VALUE or empty | what is said</summary>
    [Theory]
    [InlineData("Deploy --zone-count 2", "", "ZoneCount = 2: expected 3")]
    [InlineData("Deploy --zone-count 2 --volume-size 1", "", "VolumeSize = 1: expected a whole number from 10")]
    [InlineData("Deploy --zone-count=3", "", "Argument = --zone-count=3: expected a space between name and value")]
    [InlineData("Deploy --local-port", "", "Argument = --local-port: expected a value after it")]
    [InlineData("Deploy --verbosity loud", "", "Verbosity = loud: expected one of verbose, normal, minimal, quiet")]
    [InlineData("Deploy --profile nosuch", "", "Profile = nosuch: no such profile: .nuke/parameters.nosuch.json does not exist")]
    [InlineData(
        "Deploy --skip Status",
        "",
        "Skip = Status: expected one of LocalUp, BuildImage, PushToEcr, ProvisionInfra, RollService, SmokeTestCluster")]
    [InlineData("Deploy", "NUKE_SKIP=SmokeTestCluster+Deploy", "Skip = Deploy: expected one of LocalUp,")]
    [InlineData("Deploy", "NUKE_HOST=foo", "Host = foo: expected one of ")]
    [InlineData("Deploi", "", "Argument = Deploi: not a target of this build; did you mean Deploy?")]
    [InlineData("Deploy --since .nuke/parameters.json", "", "this file is not a result of Smoke")]
    [InlineData(
        "Plan --skip-rules nosuch",
        "",
        "SkipRules = nosuch: not a rule that can be skipped; choose from: account, base-signature, bastion")]
    [InlineData("Deploy --infra-options nosuch=1", "", "nosuch")]
    [InlineData(
        "PinAmi --slot-instance-type q9.large --infra-options amiId=newest",
        "",
        "amiId=newest: expected an AMI id, e.g. ami-0123456789abcdef0, or nothing")]
    [InlineData("Deploy", "LOCAL_PORT=abc", "LocalPort = abc: expected a whole number in digits")]
    [InlineData("Deploy --cloud aws", "", "DeployAccount = 000000000000: expected the account to deploy into")]
    [InlineData("Deploy --profile staging", "", "DeployAccount = (empty)")]
    public async Task Input_Wrong_IsSaidAndNothingChanges(string arguments, string variable, string said)
    {
        await using var copy = new RepositoryCopy();
        var before = copy.Fingerprint();
        var environment = variable.Length == 0 ? null : new Dictionary<string, string?> { [variable.Split('=')[0]] = variable.Split('=', 2)[1] };

        Refused(await copy.RunWithAsync(environment, arguments.Split(' ')), said);

        Assert.Equal(before, copy.Fingerprint());
        Assert.Null(copy.CloudPid);
    }

    [Theory]
    [InlineData("{ \"Cloud\": ", ".nuke/parameters.json = (unreadable): expected a JSON object: ")]
    [InlineData("[]", ".nuke/parameters.json = (unreadable): expected a JSON object: it holds a JSON array")]
    [InlineData("", ".nuke/parameters.json = (unreadable): expected a JSON object: the file is empty")]
    [InlineData("{}", "ZoneCount = (empty): must be set with --zone-count or in .nuke/parameters.json")]
    [InlineData("{ \"Clowd\": \"local\" }", "JSON key = Clowd: not a parameter of this build; did you mean Cloud?")]
    public async Task ParametersFile_Corrupt_IsSaidAndNothingChanges(string text, string said)
    {
        await using var copy = new RepositoryCopy();
        copy.Write(".nuke/parameters.json", text);
        var before = copy.Fingerprint();

        Refused(await copy.RunWithAsync(null, ["Deploy"]), said);

        Assert.Equal(before, copy.Fingerprint());
        Assert.Null(copy.CloudPid);
    }

    /// <summary>Each of these stops the engine when it reads it by itself, or makes it deploy.</summary>
    [Fact]
    public async Task Engine_GetsOnlyWhatWasRead()
    {
        await using var copy = new RepositoryCopy();
        copy.Write(".nuke/parameters.mine.json", """{ "InfraOptions": { "natGateways": "one" }, "DryRun": "yes" }""");
        var environment = new Dictionary<string, string?> { ["HOST"] = "desk", ["TARGET"] = "x86_64", ["ROOT"] = "/", ["SKIP"] = "mypy" };

        var run = await copy.RunWithAsync(environment, ["--local-port", $"{copy.Port}", "--profile", "mine", "LocalUp"]);

        Assert.True(run.ExitCode == 0 && run.Error.Length == 0, run.All);
        Assert.Contains("would start", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("BuildImage", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Machine_WithAProxyAndAnotherSdksGlobalJson_RunsUndisturbed()
    {
        await using var copy = new RepositoryCopy();
        copy.Write("global.json", """{ "sdk": { "version": "3.1.100", "rollForward": "disable" } }""");
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var serving = ServeAsync(proxy);
        var environment = new Dictionary<string, string?> { ["http_proxy"] = $"http://{proxy.LocalEndpoint}", ["NO_PROXY"] = ".example" };

        var run = await copy.RunWithAsync(environment, ["PushToEcr", "--local-port", $"{copy.Port}", "--local-runtime", "simulated"]);

        proxy.Stop();
        await serving;
        Assert.True(run.ExitCode == 0 && run.Error.Length == 0, run.All);
    }

    /// <summary>One option on the command line used to drop all others of the profile.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task InfraOptions_OfFileOrEnvironment_CountBesideThoseOfTheCommand(bool file)
    {
        await using var copy = new RepositoryCopy();
        const string name = ".nuke/parameters.json", wrong = "amiId=newest";
        if (file)
            copy.Write(
                name,
                (await File.ReadAllTextAsync(copy.At(name))).Replace(
                    "\"Cloud\"", $"\"InfraOptions\": \"{wrong}\",\n\"Cloud\"", StringComparison.Ordinal));
        var environment = new Dictionary<string, string?> { ["INFRA_OPTIONS"] = file ? null : wrong };
        var shown = file ? """{ "amiId": "newest" }""" : wrong;

        Refused(await copy.RunWithAsync(environment, ["Deploy", "--infra-options", "natGateways=one"]), $"{shown}: expected an AMI id");
    }

    [Fact]
    public async Task Folder_ThatIsAFile_IsSaidAndARerunHeals()
    {
        await using var copy = new RepositoryCopy();
        copy.Write(".nuke/temp/local", "in the way");

        Refused(await copy.RunAsync("LocalUp"), "The folder of the embedded AWS cannot be written");

        File.Delete(copy.At(".nuke/temp/local"));
        Assert.Equal(0, (await copy.RunAsync("LocalUp")).ExitCode);
    }

    [Fact]
    public async Task Actions_SeesBadInputAsAnnotationSummaryAndOutput()
    {
        await using var copy = new RepositoryCopy();
        copy.Write(
            ".nuke/parameters.json",
            (await File.ReadAllTextAsync(copy.At(".nuke/parameters.json"))).Replace(
                "\"ZoneCount\": \"3\"", "\"ZoneCount\": \"2\"", StringComparison.Ordinal));
        using var runner = new TemporaryFolder();
        var environment = new Dictionary<string, string?>
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_STEP_SUMMARY"] = runner.Write("summary", ""),
            ["GITHUB_OUTPUT"] = runner.Write("output", ""),
        };

        var run = await copy.RunWithAsync(environment, ["Deploy"]);

        Refused(run, "ZoneCount = 2: expected 3");
        Assert.Contains(run.Lines, line => line.StartsWith("::error file=.nuke/parameters.json,line=9,", StringComparison.Ordinal));
        Assert.Contains("Refused, nothing was changed", await File.ReadAllTextAsync(runner.At("summary")), StringComparison.Ordinal);
        Assert.Contains("failed", await File.ReadAllTextAsync(runner.At("output")), StringComparison.Ordinal);
    }

    internal static void Refused(ProcessResult run, string said)
    {
        Assert.True(run.ExitCode != 0, run.All);
        Assert.Contains(said, run.Output + run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", run.Output + run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled", run.Error, StringComparison.Ordinal);
    }

    private static async Task ServeAsync(TcpListener listener)
    {
        try
        {
            while (true)
            {
                using var client = await listener.AcceptTcpClientAsync();
                var stream = client.GetStream();
                await stream.ReadAtLeastAsync(new byte[4096], 1, throwOnEndOfStream: false);
                await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 5\r\nConnection: close\r\n\r\nhello"u8.ToArray());
            }
        }
        catch (SocketException)
        {
            // Stopped: the test is over.
        }
    }
}
