using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Build.Tests.BadInput;

/// <summary>Tests the output that users and programs get when they run a command in a shell.</summary>
[Collection<SharedCluster>]
[Trait(Tier.Name, Tier.Ci)]
public sealed class OutputTests(Ward fixture)
{
    [Fact]
    public async Task PipedCommands_OfAllPages_RunWithTheirPipe()
    {
        Assert.SkipWhen(ProcessRun.OnPath("jq") is null, "jq is not on PATH.");
        var commands = Page.All.SelectMany(page => page.Commands)
            // In a Markdown table, the pipe character is escaped with a backslash.
            .Select(command => Regex.Replace(command, @" --profile (prod|staging)\b|\\(?=\|)", ""))
            .Where(command => command.Contains(" | ", StringComparison.Ordinal)).Distinct().ToList();
        Assert.NotEmpty(commands);
        foreach (var command in commands) Assert.NotEmpty(await OutputOfAsync(command));
    }

    [Fact]
    public async Task Data_InActionsAndVerbose_IsAloneOnTheOutput()
    {
        const string build = "GITHUB_ACTIONS=true ./build.sh --verbosity verbose";

        Assert.NotNull(JsonNode.Parse(await OutputOfAsync($"{build} --json LocalUp Status"))!["zones"]);
        Assert.NotNull(JsonNode.Parse(await OutputOfAsync($"{build} Curl --no-logo /_nodes"))!["nodes"]);
        Assert.Matches(@"\A([\d:.]+ es-a1 .*\n)+\z", await OutputOfAsync($"{build} Logs --logs-of es-a1"));
    }

    [Fact]
    public async Task BodyAndSecret_FromAPipe_AreReadOnce()
    {
        const string write = "./build.sh Curl /notes/_doc/2 --curl-method PUT --curl-as elastic --confirm quorum-local";
        const string keystore = "./build.sh Keystore --keystore-setting s3.client.other.session_token";

        await OutputOfAsync($$"""echo '{"text":"café"}' | {{write}} --curl-body @/dev/stdin""");
        await OutputOfAsync($"echo piped-value | {keystore} --keystore-file /dev/stdin");
        var again = await OutputOfAsync($"echo other-value | {keystore} --keystore-file /dev/stdin");
        await OutputOfAsync($"{keystore} --keystore-remove");

        Assert.Contains("café", await OutputOfAsync("./build.sh Curl /notes/_doc/2 --curl-as elastic"));
        Assert.Contains("stored s3.client.other.session_token", again);
    }

    [Fact]
    public async Task Document_ThatLooksLikeASecret_IsPrintedAsItIsExceptForAKnownSecret()
    {
        const string text = "postgres://u:p@db, Bearer 12345678, -----BEGIN PRIVATE KEY----- and";
        const string write = "./build.sh Curl /notes/_doc/1 --curl-method PUT --curl-as elastic --confirm quorum-local";
        await OutputOfAsync($$"""{{write}} --curl-body '{"text":"{{text}} known-to-quorum"}'""");

        var response = await OutputOfAsync("CHAT_TOKEN=known-to-quorum ./build.sh Curl /notes/_doc/1 --curl-as elastic");

        Assert.Equal($"{text} [redacted]", (string?)JsonNode.Parse(response)!["_source"]!["text"]);
    }

    [Theory]
    [InlineData("Curl /no-such-index/_count")]
    [InlineData("Status --json --zone-count 99")]
    [InlineData("Docs no-such-page")]
    public async Task Data_ThatCannotBeHad_LeavesTheOutputEmpty(string arguments)
    {
        var run = await RunAsync($"GITHUB_ACTIONS=true ./build.sh {arguments}");

        Assert.Equal((255, ""), (run.ExitCode, run.Output));
        Assert.Contains("::error ", run.Error);
    }

    [Fact]
    public async Task Help_WithoutAll_FitsOneScreen()
    {
        var lines = (await OutputOfAsync("./build.sh -h")).Split('\n');

        Assert.InRange(lines.Length, 1, 24);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal(10, lines.Count(line => Regex.IsMatch(line, "^  [A-Z]")));
        Assert.Contains("--confirm", await OutputOfAsync("./build.sh Destroy --help"));
    }

    [Fact]
    [Trait("Weight", "10")]
    public async Task SecondCluster_InTheSameProfile_IsRefusedAndRunsBesideTheFirstAsAdvised()
    {
        const string refusal = "has the cluster quorum-local, not second";
        var refused = await RunAsync("./build.sh Deploy --cluster-name second");
        BadInputProcessTests.Refused(refused, refusal);
        BadInputProcessTests.Refused(await RunAsync("./build.sh Status --cluster-name second"), refusal);
        BadInputProcessTests.Refused(await RunAsync("./build.sh LocalDown --forget --cluster-name second"), refusal);
        try
        {
            foreach (Match advice in Regex.Matches(refused.Output, "(?<=create a profile: |then: ).*")) await OutputOfAsync(advice.Value);
            // Without a cluster name on the command line, a command applies to the profile's existing cluster.
            fixture.Copy.Write(".nuke/parameters.local-second.json", "{}");

            Assert.Matches("(?s)second.*green", await OutputOfAsync("./build.sh Status --profile local-second"));
            Assert.Contains("quorum-local", await OutputOfAsync("./build.sh Curl /_cluster/health"));
        }
        finally
        {
            await RunAsync("./build.sh LocalDown --forget --profile local-second; rm .nuke/parameters.local-second.json");
        }
    }

    [Fact]
    public async Task Cluster_ThatAnEarlierVersionLetAnotherHide_CanBeProvisionedAgain()
    {
        var file = Path.Combine(fixture.Copy.LocalFolder, "applied-graph.json");
        var graph = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        graph["outputs"]!["clusterName"] = "second";
        await File.WriteAllTextAsync(file, graph.ToJsonString());

        await OutputOfAsync("./build.sh ProvisionInfra");

        Assert.DoesNotContain("\"second\"", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task Run_ThatMayNotOpenItsLock_PrintsTheNextStep()
    {
        await using var copy = new RepositoryCopy();
        // Use a folder as the lock file, because even root cannot open a folder as a file.
        Directory.CreateDirectory(copy.At(".nuke/temp/run.lock"));

        BadInputProcessTests.Refused(await copy.RunAsync("Status"), "→ run the build as that user");
    }

    private async Task<string> OutputOfAsync(string line)
    {
        var run = await RunAsync(line);
        Assert.True(run.ExitCode == 0, $"{line}: {run.All}");
        return run.Output;
    }

    private Task<ProcessResult> RunAsync(string line) => ProcessRun.RunAsync(ProcessRun.Start(
        ProcessRun.OnPath("bash")!,
        fixture.Copy.Root,
        ["-o", "pipefail", "-c", line.Replace("./build.sh", "dotnet \"$PROGRAM\"", StringComparison.Ordinal)],
        new Dictionary<string, string?>
        {
            ["PROGRAM"] = Path.Combine(ProcessRun.Repository, "build", "bin", "Debug", "_build.dll"),
            ["LOCAL_PORT"] = $"{fixture.Copy.Port}",
            ["LOCAL_RUNTIME"] = "simulated",
        }));
}
