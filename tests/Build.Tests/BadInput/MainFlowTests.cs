namespace Build.Tests.BadInput;

/// <summary>
/// What the README promises, on the embedded AWS, through the real built program; and what happens when the embedded AWS is lost in
/// between.
/// </summary>
[Collection<SharedCluster>]
[Trait(Tier.Name, Tier.Ci)]
public sealed class MainFlowTests(Ward ward)
{
    private readonly RepositoryCopy _copy = ward.Copy;

    [Fact]
    public void FirstDeploy_InActions_WritesSummaryOutputsAndArtifacts()
    {
        foreach (var stage in (string[])["LocalUp", "BuildImage", "PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"])
        {
            Assert.Contains(stage, ward.Actions.Summary, StringComparison.Ordinal);
            Assert.True(File.Exists(_copy.At($"artifacts/{stage}.json")), stage);
        }

        Assert.DoesNotContain("NUKE Execution Engine", ward.First.All, StringComparison.Ordinal);
        Assert.Matches(@"digest<<[^\n]+\nsha256:[0-9a-f]{64}\n", ward.Actions.Outputs);
        Assert.Matches(@"revision<<[^\n]+\nquorum-local-es-a1:1 ", ward.Actions.Outputs);
        Assert.Matches(@"result<<[^\n]+\nsucceeded\n", ward.Actions.Outputs);
        Assert.Contains("Smoke test", ward.Actions.Summary, StringComparison.Ordinal);
        Assert.StartsWith("<!DOCTYPE html>", File.ReadAllText(_copy.At("artifacts/report.html")), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>As a person runs it: with the CA, and the password read where it is used.</summary>
    [Fact]
    public async Task Curl_AsDeployPrintsIt_ReachesTheCluster()
    {
        Assert.Contains(ward.First.Lines, line => line.Contains("→ ./build.sh Curl /_cat/nodes", StringComparison.Ordinal));
        Assert.Contains("es-c1", (await WellAsync("Curl", "--curl-path", "/_cat/nodes")).Output, StringComparison.Ordinal);
    }

    /// <summary>
    /// The second time it changes nothing. It says little: a line for each stage and a short summary; the rest is in the report.
    /// </summary>
    [Fact]
    [Trait("Weight", "10")]
    public async Task LocalDown_ThenDeploy_GoesOnWithTheSameClusterAndASecondDeployChangesNothing()
    {
        await WellAsync("LocalDown");
        BadInputProcessTests.Refused(await _copy.RunAsync("Status"), "The embedded AWS of this checkout is not running");
        await WellAsync("Deploy");

        string[] arguments = ["Deploy", "--local-port", $"{_copy.Port}", "--local-runtime", "simulated"];
        var second = await _copy.RunWithAsync(new Dictionary<string, string?> { ["QUORUM_PROGRESS"] = null }, arguments);
        Assert.True(second.ExitCode == 0, second.All);
        Assert.DoesNotContain(second.Lines, line => line.Contains(" Changed ", StringComparison.Ordinal));
        Assert.Single(second.Lines, line => line.StartsWith("RollService ", StringComparison.Ordinal));
        Assert.True(second.Lines.Count(line => line.Length > 0) <= 6 + 15 + 2, second.Output);
        var status = await WellAsync("Status");
        Assert.Contains("es-c1", status.Output, StringComparison.Ordinal);
        Assert.Contains("green", status.Output, StringComparison.Ordinal);
    }

    /// <summary>As the engine does it: it locks its log for as long as a run takes.</summary>
    [Fact]
    public async Task Status_WhileAnotherRunIsUnderWay_Answers()
    {
        using var folder = File.Open(_copy.At(".nuke/temp/run.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        using var log = File.Open(_copy.At(".nuke/temp/build.log"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        Assert.Contains("es-c1", (await WellAsync("Status")).Output, StringComparison.Ordinal);
    }

    /// <summary>Two checkouts beside each other: neither touches the other's cluster, and nobody has to choose ports.</summary>
    [Fact]
    public async Task EmbeddedAws_OfAnotherCheckout_IsLeftAloneAndTheNextPortTaken()
    {
        await using var other = new RepositoryCopy();
        string[] port = ["--local-port", $"{_copy.Port}"];
        foreach (var target in (string[])["Status", "Rollback"])
            BadInputProcessTests.Refused(
                await other.RunWithAsync(null, [target, .. port]), "The embedded AWS of this checkout is not running");

        var up = await other.RunWithAsync(null, ["LocalUp", .. port]);
        Assert.True(up.ExitCode == 0, up.All);
        Assert.Contains($"(port {_copy.Port} was in use)", up.Output, StringComparison.Ordinal);
        // Found where it is, whatever port the command names.
        Assert.Equal(0, (await other.RunWithAsync(null, ["LocalDown", .. port])).ExitCode);
        Assert.Null(other.CloudPid);
        Assert.NotNull(_copy.CloudPid);
    }

    /// <summary>Commands of the documents that no other test runs.</summary>
    [Theory]
    [InlineData("./build.sh Smoke --since artifacts/smoke.json")]
    [InlineData("./build.sh Rehearse --seed 4711")]
    [InlineData("./build.sh Rehearse --seeds 1000")]
    public async Task Command_OfTheReadmeAndTheManual_Runs(string command)
    {
        await WellAsync(Page.Arguments(command));
    }

    private async Task<ProcessResult> WellAsync(params string[] arguments)
    {
        var run = await _copy.RunAsync(arguments[0], arguments[1..]);
        Assert.True(run.ExitCode == 0, run.All);
        return run;
    }
}
