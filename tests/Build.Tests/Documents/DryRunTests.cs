using System.Text.Json;
using Build.Tests.BadInput;
using Quorum.Base.Running;
using Quorum.Build.Engine;

namespace Build.Tests.Documents;

/// <summary><c>--dry-run</c> of every target: it tells, or is refused by name, and changes nothing.</summary>
[Collection<SharedCluster>]
[Trait(Tier.Name, Tier.EveryCommit)] // Each new target needs a dry run.
public sealed class DryRunTests(Ward ward)
{
    /// <summary>These look only, or run nothing of the cluster's.</summary>
    private static readonly string[] LookingOnly =
    [
        "Bench", "Connect", "Docs", "Rehearse", "Test", "TestContainers", "Verify", "New", "Pack", "TestFormat", "Update",
        "TestScenarios", "TestScheduled",
        .. new TargetCommands(TestInput.Read("")).Of(BuildSchema.Targets).OfType<View>().Select(view => view.Name),
    ];

    /// <summary>These ask the base image's registry.</summary>
    internal static readonly string[] Pinning = ["NextPatch", "PinBaseImage"];

    /// <summary>Any file can be the value.</summary>
    internal static readonly string[] ASecret = ["--keystore-setting", "s3.client.other.secret_key", "--keystore-file", Lab.ConfigFile];

    /// <summary>
    /// One run plays these. Bootstrap runs only alone, Curl would take the run's output, and after one deployment the others have nothing
    /// to tell.
    /// </summary>
    private static readonly string[] Telling =
        [.. Changing().Prepend("Deploy").Except([.. Pinning, "Bootstrap", "Curl", "MoveIn", "Rollback", "WipeSlot"])];

    [Fact]
    public async Task DryRun_WhereNothingRuns_TellsWhatWouldBeMade()
    {
        await using var copy = new RepositoryCopy();
        var untouched = copy.Inputs();
        var nothing = await copy.RunAsync("Deploy", "--dry-run");
        Assert.True(nothing.ExitCode == 0, nothing.All);
        Assert.Contains("would start the embedded AWS on", nothing.Output, StringComparison.Ordinal);
        Assert.Contains("would create", nothing.Output, StringComparison.Ordinal);
        Assert.Null(copy.CloudPid);
        Assert.Equal(untouched, copy.Inputs());
    }

    [Fact]
    public async Task DryRun_OfEveryTarget_ChangesNothing()
    {
        var copy = ward.Copy;
        var configuration = await File.ReadAllTextAsync(ward.Configuration);
        await File.WriteAllTextAsync(ward.Configuration, configuration + "\nlogger.a.changed.line: info\n");
        var before = await StateAsync(copy);
        await using var registry = new BaseRegistry();
        var all = await RunAsync([.. Telling, "--drill-kind", "node", "--restore-features", "global-state", .. ASecret]);
        var write = await RunAsync("Curl", "/books", "--curl-method", "PUT", "--curl-as", "elastic");
        Assert.Contains("PUT /books", write.All, StringComparison.Ordinal);
        await RunAsync([.. Pinning, .. registry.Arguments]);
        await RunAsync("Bootstrap");
        var skipping = await RunAsync("Deploy", "--skip", "SmokeTestCluster");
        var rollback = await TellAsync("Rollback");
        Assert.Contains("There is nothing to roll back", rollback.All, StringComparison.Ordinal);
        Assert.Contains("has no copy of", (await TellAsync("MoveIn", "--move-from", "old/prod/")).All, StringComparison.Ordinal);
        Assert.Contains("is a working member", (await TellAsync("WipeSlot", "--slot-to-wipe", "es-a1")).All, StringComparison.Ordinal);

        Assert.All(
            Telling,
            target => Assert.Contains(all.Lines, line => target == "Deploy" || line.StartsWith($"{target} ", StringComparison.Ordinal)));
        string[] told =
        [
            "would build quorum/elasticsearch:", "would push", "nothing to change", "es-a1", "would delete",
            "would write ami-0a000000000000086 instead of none into infra/ami.lock.json",
        ];
        Assert.All(told, said => Assert.Contains(said, all.Output, StringComparison.Ordinal));
        Assert.Contains(skipping.Lines, line => line.StartsWith("RollService ", StringComparison.Ordinal));
        Assert.DoesNotContain(skipping.Lines, line => line.StartsWith("SmokeTestCluster ", StringComparison.Ordinal));
        Assert.Contains("Skipped: SmokeTestCluster", skipping.Lines);
        await File.WriteAllTextAsync(ward.Configuration, configuration);

        async Task<ProcessResult> RunAsync(params string[] arguments)
        {
            var run = await TellAsync(arguments);
            Assert.True(run.ExitCode == 0, run.All);
            return run;
        }

        async Task<ProcessResult> TellAsync(params string[] arguments)
        {
            var run = await copy.RunWithAsync(
                null, [.. arguments, "--dry-run", "--local-port", $"{copy.Port}", "--local-runtime", "simulated"]);
            Assert.Equal(before, await StateAsync(copy));
            return run;
        }
    }

    /// <summary>Every target that can change something.</summary>
    internal static List<string> Changing() => [.. BuildSchema.Targets.Except(LookingOnly).Order(StringComparer.Ordinal)];

    // What runs, which revisions exist, which images and parameters there are; not the counters of a process that is asked.
    private static async Task<string> StateAsync(RepositoryCopy copy)
    {
        var services = await CallAsync(
            "AmazonEC2ContainerServiceV20141113.DescribeServices",
            """{ "cluster": "quorum-local", "services": ["es-a1", "es-b1", "es-c1"] }""");
        var definitions = await CallAsync("AmazonEC2ContainerServiceV20141113.ListTaskDefinitions", "{}");
        var images = await CallAsync("AmazonEC2ContainerRegistry_V20150921.ListImages", """{ "repositoryName": "quorum/elasticsearch" }""");
        var parameters = await CallAsync("AmazonSSM.GetParametersByPath", """{ "Path": "/quorum", "Recursive": true }""");
        Assert.Contains("es-a1", services, StringComparison.Ordinal);
        Assert.Contains("sha256:", images, StringComparison.Ordinal);
        return $"{copy.CloudPid}\n{string.Join(' ', Running(services))}\n{definitions}\n{images}\n{parameters}\n{copy.Inputs()}";

        async Task<string> CallAsync(string target, string body) => (await copy.AwsAsync(target, body)).ToJsonString();
    }

    private static IEnumerable<string> Running(string services)
    {
        using var document = JsonDocument.Parse(services);
        return [.. document.RootElement.GetProperty("services")
            .EnumerateArray()
            .Select(
                service => $"{service.GetProperty("taskDefinition")} {service.GetProperty("desiredCount")} {service.GetProperty("runningCount")}")
            .Order(StringComparer.Ordinal)];
    }
}
