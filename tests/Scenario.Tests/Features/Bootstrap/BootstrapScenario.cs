using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Foundation;

namespace Quorum.Scenarios.Features.Bootstrap;

/// <summary>
/// A scenario in which the profiles staging and prod reach the embedded AWS as if it were a real account. It changes the test process's
/// environment variables.
/// </summary>
[FromNothing]
public abstract class BootstrapScenario : LabScenario
{
    internal const string Staging = ".nuke/parameters.staging.json", Prod = ".nuke/parameters.prod.json";
    internal const string BaseLockFile = "images/elasticsearch/base.lock.json";
    internal const string Command = "Bootstrap --profile staging --deploy-region eu-central-1";
    internal const string Confirmed = $"{Command} --confirm quorum-staging";

    private readonly Dictionary<string, string?> _originalVariables = [];

    internal World World { get; private set; } = null!;

    internal DirectResources Account => World.Get<DirectResources>();

    internal HashSet<string> DeniedActions => World.Get<Provider>().Denied.Actions;

    public override ValueTask DisposeAsync()
    {
        foreach (var (name, value) in _originalVariables) Environment.SetEnvironmentVariable(name, value);
        return base.DisposeAsync();
    }

    internal async Task OpenAccountAsync(string setup = "LocalUp")
    {
        await Lab.MustAsync(setup);
        World = Lab.World;
        UseCredentials();
        Lab.Copy.Write(BaseLockFile, $$"""{ "images": { "docker.elastic.co/*": { "digest": "sha256:{{new string('a', 64)}}" } } }""");
    }

    internal void UseCredentials()
    {
        var key = new LocalAccessKey(Lab.Copy.KeyFile).GetCredentials();
        SetVariable("AWS_ENDPOINT_URL", Lab.Settings.LocalEndpoint);
        SetVariable("AWS_ACCESS_KEY_ID", key.AccessKey);
        SetVariable("AWS_SECRET_ACCESS_KEY", key.SecretKey);
        SetVariable("AWS_SESSION_TOKEN", null);
    }

    internal void SetVariable(string name, string? value)
    {
        _originalVariables.TryAdd(name, Environment.GetEnvironmentVariable(name));
        Environment.SetEnvironmentVariable(name, value);
    }

    internal JsonNode Read(string profile) =>
        JsonNode.Parse(File.ReadAllText(Lab.PathOf(profile)), null, new() { CommentHandling = JsonCommentHandling.Skip })!;

    internal string Option(string key, string profile = Staging) => $"{Read(profile)["InfraOptions"]![key]}";

    internal void WriteStaging(string members, string cluster = "quorum-staging") =>
        Lab.Copy.Write(Staging, $$"""{ "Cloud": "aws", "ClusterName": "{{cluster}}",{{"\n"}}{{members}} }""");

    /// <summary>Returns everything that Bootstrap can change.</summary>
    internal string Fingerprint() => JsonSerializer.Serialize(new { Account.Buckets, Account.Keys, Account.Aliases }) + Lab.Copy.Inputs();

    /// <returns>The output of a command that must fail and change nothing.</returns>
    internal async Task<string> RefusedAsync(string command)
    {
        var before = Fingerprint();
        var run = await Lab.RunAsync(command);
        Assert.False(run.Succeeded, run.Output);
        Assert.Equal(before, Fingerprint());
        return run.Output;
    }

    /// <returns>The output of a command that must succeed and change nothing.</returns>
    internal async Task<string> UnchangedAsync(string command)
    {
        var before = Fingerprint();
        var run = await Lab.MustAsync(command);
        Assert.Equal(before, Fingerprint());
        return run.Output;
    }

    internal void AssertSetUpOnce()
    {
        var bucket = Assert.Single(Account.Buckets, each => each.Owner == World.Account);
        Assert.Equal("Enabled", bucket.Versioning);
        Assert.Contains("aws:SecureTransport", bucket.Policy);
        Assert.Equal(Assert.Single(Account.Keys).Id, Account.Aliases["alias/quorum-state"]);
        Assert.Equal($"s3://{bucket.Name}/quorum-staging?region=eu-central-1", Option("stateBackend"));
        Assert.Equal("awskms://alias/quorum-state?region=eu-central-1", Option("secretsProvider"));
    }
}
