using System.Diagnostics;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Local;

namespace Build.Tests.Aws;

/// <summary>Runs Bootstrap against moto, a mock of AWS that others wrote, and reads the result back with the AWS CLI.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class MotoBootstrapTests : IAsyncDisposable
{
    private const string Installer = ".github/scripts/install-provider.sh";

    private static readonly string Tools = Path.Combine(ProcessRun.Repository, ".nuke", "temp", "tools", "provider");

    private readonly RepositoryCopy _copy = new();
    private readonly BaseRegistry _registry = new();
    private readonly int _port = TestPorts.FindFree();
    private Process? _moto;

    private Dictionary<string, string?> Variables => new()
    {
        ["HOME"] = _copy.At("home"),
        ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{_port}",
        ["AWS_EC2_METADATA_DISABLED"] = "true",
        ["AWS_ACCESS_KEY_ID"] = "moto",
        ["AWS_SECRET_ACCESS_KEY"] = "moto",
        ["NO_PROXY"] = "127.0.0.1",
    };

    /// <summary>S3 expects another request in us-east-1 than in all other regions.</summary>
    [Fact]
    public async Task Bootstrap_OnMoto_CreatesOneBucketAndKeyForEachRegion()
    {
        Assert.SkipUnless(File.Exists(Path.Combine(Tools, "installed")), $"{Installer} installs moto and the AWS CLI.");
        await StartMotoAsync();
        _copy.Write(".nuke/parameters.second.json", """{ "Cloud": "aws", "ClusterName": "quorum-second" }""");

        foreach (var (profile, region) in new[] { ("staging", "eu-central-1"), ("prod", "eu-central-1"), ("second", "us-east-1") })
        {
            string[] command = ["Bootstrap", "--profile", profile, "--deploy-region", region, "--confirm", $"quorum-{profile}"];
            var run = await _copy.RunWithAsync(Variables, [.. command, .. _registry.Arguments]);
            TestContext.Current.TestOutputHelper!.WriteLine(run.All);
            Assert.True(run.ExitCode == 0, run.All);
        }

        Assert.Equal(2, (await AwsAsync("us-east-1", "s3api list-buckets"))["Buckets"]!.AsArray().Count);
        Assert.Equal(BucketOf("staging"), BucketOf("prod"));
        Assert.Equal("123456789012", $"{Profile("second")["DeployAccount"]}");
        Assert.Contains(BaseRegistry.Digest, File.ReadAllText(_copy.At("images/elasticsearch/base.lock.json")));
        await AssertStateAsync("eu-central-1", BucketOf("staging"));
        await AssertStateAsync("us-east-1", BucketOf("second"));
    }

    public async ValueTask DisposeAsync()
    {
        _moto?.Kill();
        _moto?.Dispose();
        await _registry.DisposeAsync();
        await _copy.DisposeAsync();
    }

    private async Task AssertStateAsync(string region, string bucket)
    {
        Assert.Equal(region, (string?)(await S3Async("get-bucket-location"))["LocationConstraint"] ?? "us-east-1");
        Assert.Equal("Enabled", $"{(await S3Async("get-bucket-versioning"))["Status"]}");
        var blocks = (await S3Async("get-public-access-block"))["PublicAccessBlockConfiguration"]!.AsObject();
        Assert.Equal([true, true, true, true], blocks.Select(block => (bool)block.Value!));
        var statement = JsonNode.Parse($"{(await S3Async("get-bucket-policy"))["Policy"]}")!["Statement"]![0]!;
        Assert.Equal(("Deny", "false"), ($"{statement["Effect"]}", $"{statement["Condition"]!["Bool"]!["aws:SecureTransport"]![0]}"));

        var key = (await AwsAsync(region, "kms describe-key --key-id alias/quorum-state"))["KeyMetadata"]!;
        Assert.Equal("Enabled", $"{key["KeyState"]}");
        Assert.Equal($"{key["KeyId"]}", $"{Assert.Single((await AwsAsync(region, "kms list-keys"))["Keys"]!.AsArray())!["KeyId"]}");

        Task<JsonNode> S3Async(string operation) => AwsAsync(region, $"s3api {operation} --bucket {bucket}");
    }

    private JsonNode Profile(string name) => JsonNode.Parse(File.ReadAllText(_copy.At($".nuke/parameters.{name}.json")))!;

    private string BucketOf(string profile) => new Uri($"{Profile(profile)["InfraOptions"]!["stateBackend"]}").Host;

    private async Task<JsonNode> AwsAsync(string region, string command)
    {
        var run = await ProcessRun.RunAsync(Python(["awscli", .. command.Split(' '), "--region", region]));
        Assert.True(run.ExitCode == 0, run.All);
        return JsonNode.Parse(run.Output)!;
    }

    private async Task StartMotoAsync()
    {
        _moto = Process.Start(Python(["moto.server", "--host", "127.0.0.1", "--port", $"{_port}"]))!;

        // Moto logs each request, and would block on a full pipe if nothing read its output.
        _moto.BeginOutputReadLine();
        _moto.BeginErrorReadLine();
        while (LocalPorts.IsFree(_port))
        {
            Assert.False(_moto.HasExited, $"moto did not start: delete {Tools}, and run {Installer}");
            await Task.Delay(TimeSpan.FromMilliseconds(200));
        }
    }

    private ProcessStartInfo Python(string[] moduleAndArguments) =>
        ProcessRun.Start(Path.Combine(Tools, "python/bin/python"), _copy.Root, ["-m", .. moduleAndArguments], Variables);
}
