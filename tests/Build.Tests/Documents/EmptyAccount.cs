namespace Build.Tests.Documents;

/// <summary>
/// The profile <c>staging</c> for an account in which nothing is yet: the embedded AWS, and a <c>pulumi</c> that writes down what it is
/// asked.
/// </summary>
public sealed class EmptyAccount : IAsyncLifetime
{
    // The embedded AWS has another one, which no profile for AWS may name.
    private const string Account = "111111111111";

    internal BaseRegistry Registry { get; } = new();

    internal RepositoryCopy Copy { get; } = new();

    internal string[] PulumiCalls => File.Exists(Calls) ? File.ReadAllLines(Calls) : [];

    private string Calls => Copy.At("pulumi-calls");

    public async ValueTask InitializeAsync()
    {
        Copy.Write(
            ".nuke/parameters.staging.json",
            $$"""{ "Cloud": "aws", "ClusterName": "quorum-staging", "DeployAccount": "{{Account}}", "ClusterAccess": "ssm" }""");
        Copy.Write("bin/pulumi", $$"""
            #!/bin/sh
            echo "$*" >>'{{Calls}}'
            case $1 in
            version) echo v3.200.0 ;;
            *) echo "error: no stack named 'staging' found" >&2; exit 6 ;;
            esac
            """);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(Copy.At("bin/pulumi"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var up = await Copy.RunAsync("LocalUp");
        Assert.True(up.ExitCode == 0, up.All);
        // As a person does first: without it no deployment to an account begins.
        var pin = await RunAsync(["PinBaseImage"]);
        Assert.True(pin.ExitCode == 0, pin.All);
        Assert.Contains(
            BaseRegistry.Digest, await File.ReadAllTextAsync(Copy.At("images/elasticsearch/base.lock.json")), StringComparison.Ordinal);
    }

    internal void ForgetPulumiCalls() => File.Delete(Calls);

    internal Task<ProcessResult> RunAsync(string[] arguments, bool credentials = true)
    {
        var environment = new Dictionary<string, string?>
        {
            ["PATH"] = $"{Copy.At("bin")}{Path.PathSeparator}{Environment.GetEnvironmentVariable("PATH")}",
            ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{Copy.Port}",
            ["AWS_CONFIG_FILE"] = Copy.At("none"),
            ["AWS_SHARED_CREDENTIALS_FILE"] = credentials ? Copy.KeyFile : Copy.At("none"),
            ["AWS_PROFILE"] = null,
            ["AWS_ACCESS_KEY_ID"] = null,
            ["AWS_SECRET_ACCESS_KEY"] = null,
        };
        return Copy.RunWithAsync(environment, [.. arguments, "--profile", "staging", .. Registry.Arguments]);
    }

    public async ValueTask DisposeAsync()
    {
        await Registry.DisposeAsync();
        await Copy.DisposeAsync();
    }
}
