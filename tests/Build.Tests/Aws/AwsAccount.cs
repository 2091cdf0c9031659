using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.GitHub;

namespace Build.Tests.Aws;

/// <summary>
/// An AWS account for runs of the build with <c>Cloud=aws</c>: an embedded AWS that <c>AWS_ENDPOINT_URL</c> names, GitHub's token service,
/// and a test double of the Pulumi CLI on the PATH, whose state is in a bucket of this account.
/// </summary>
internal sealed partial class AwsAccount : IAsyncDisposable
{
    public const string Id = "000000000000", Region = "eu-central-1", Repository = "octo-org@1234/octo-repo@5678";

    /// <summary>What the guide says to write into a profile.</summary>
    public const string InfraOptions = "stateBackend=s3://quorum-state?region=eu-central-1;secretsProvider=awskms://alias/quorum-state?region=eu-central-1"
        + $";gitHubRepository={Repository}";

    /// <summary>A roll waits more than a minute for the load balancer at each step; what happens there has tests of its own.</summary>
    public const string Quick = ";loadBalancer=false";

    private const string BaseDigest = "sha256:00000000000000000000000000000000000000000000000000000000000000aa";

    private readonly TemporaryFolder _folder = new();
    private readonly GitHubTokens _tokens = new();
    private readonly Process _cloud;

    private AwsAccount()
    {
        var double_ = Path.Combine(ProcessRun.Repository, "tests/Shared/PulumiDouble/bin/Debug/PulumiDouble.dll");
        var pulumi = _folder.Write(
            "bin/pulumi", $"#!/bin/sh\nexec dotnet '{double_}' '{_folder.At("buckets")}' '{_folder.At("cloud/credentials")}' \"$@\"\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(pulumi, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var port = RepositoryCopy.FreePort();
        Endpoint = $"http://127.0.0.1:{port}";
        var program = Path.Combine(ProcessRun.Repository, "build/bin/Debug/localcloud/Quorum.LocalCloud.dll");
        var start = ProcessRun.Start(
            ProcessRun.OnPath("dotnet")!, _folder.Path,
            [program, "serve", "--folder", _folder.At("cloud"), "--port", $"{port}", "--runtime", "simulated"], null);
        _cloud = Process.Start(start)!;
    }

    public string Endpoint { get; }

    /// <summary>Variables of a run with all rights, as a person has them for the first deployment.</summary>
    public Dictionary<string, string?> Administrator
    {
        get
        {
            var key = Key.GetCredentials();
            return Variables(key.AccessKey, key.SecretKey, null);
        }
    }

    public static async Task<AwsAccount> StartAsync()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the embedded bastion needs a POSIX shell");
        var account = new AwsAccount();
        using var http = account.Key.Client();
        while (true)
        {
            try
            {
                (await http.GetAsync($"{account.Endpoint}/_quorum/health")).EnsureSuccessStatusCode();
                break;
            }
            catch (HttpRequestException) when (!account._cloud.HasExited)
            {
                await Task.Delay(100);
            }
        }
        await account._tokens.RegisterAsync(http, account.Endpoint);
        return account;
    }

    /// <summary>Variables of a run in a GitHub job, with the keys that AWS gives for the job's token.</summary>
    /// <param name="environment">The job's GitHub environment.</param>
    public async Task<Dictionary<string, string?>> JobAsync(string environment, string role, int seconds = 3600)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["Action"] = "AssumeRoleWithWebIdentity",
            ["Version"] = "2011-06-15",
            ["RoleArn"] = $"arn:aws:iam::{Id}:role/{role}",
            ["RoleSessionName"] = "GitHubActions",
            ["DurationSeconds"] = $"{seconds}",
            ["WebIdentityToken"] = _tokens.Sign(GitHubTokens.Claims(environment)),
        });
        using var answer = await http.PostAsync($"{Endpoint}/", form);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        string Of(string name) => Regex.Match(text, $"<{name}>(.*?)</{name}>").Groups[1].Value;
        return Variables(Of("AccessKeyId"), Of("SecretAccessKey"), Of("SessionToken"));
    }

    /// <summary>Writes into a checkout what the guide says to write and commit for a profile of this account.</summary>
    public static void SetUp(RepositoryCopy copy, string profile)
    {
        var file = $".nuke/parameters.{profile}.json";
        var parameters = JsonNode.Parse(File.ReadAllText(copy.At(file)))!;
        (parameters["DeployAccount"], parameters["DeployRegion"], parameters["InfraOptions"]) = (Id, Region, $"{InfraOptions};gitHubEnvironment={profile}{Quick}");
        copy.Write(file, parameters.ToJsonString());
        PinBaseImage(copy);
    }

    public static void PinBaseImage(RepositoryCopy copy)
    {
        const string locked = "images/elasticsearch/base.lock.json";
        copy.Write(locked, NoDigest().Replace(File.ReadAllText(copy.At(locked)), $"\"digest\": \"{BaseDigest}\""));
    }

    /// <summary>Actions that were called with a role's keys.</summary>
    public async Task<IReadOnlyList<string>> ActionsAsync(string role)
    {
        using var http = Key.Client();
        var record = JsonNode.Parse(await http.GetStringAsync($"{Endpoint}/_quorum/calls"))!;
        return [.. record["calls"]!.AsArray()
            .Where(call => (string?)call!["role"] == role)
            .Select(call => (string)call!["action"]!)
            .Distinct()];
    }

    public async ValueTask DisposeAsync()
    {
        using (var http = Key.Client()) await http.PostAsync($"{Endpoint}/_quorum/shutdown?forget=true", null);
        await _cloud.WaitForExitAsync();
        _cloud.Dispose();
        _tokens.Dispose();
        _folder.Dispose();
    }

    private LocalAccessKey Key => new(_folder.At("cloud/credentials"));

    private Dictionary<string, string?> Variables(string key, string secret, string? token) => new()
    {
        ["AWS_ENDPOINT_URL"] = Endpoint,
        ["AWS_REGION"] = Region,
        ["AWS_ACCESS_KEY_ID"] = key,
        ["AWS_SECRET_ACCESS_KEY"] = secret,
        ["AWS_SESSION_TOKEN"] = token,
        ["LOCAL_RUNTIME"] = "simulated",
        ["NO_PROXY"] = "127.0.0.1",
        ["HOME"] = _folder.Path,
        ["PATH"] = $"{_folder.At("bin")}{Path.PathSeparator}{Environment.GetEnvironmentVariable("PATH")}",
    };

    [GeneratedRegex("\"digest\": null")]
    private static partial Regex NoDigest();
}
