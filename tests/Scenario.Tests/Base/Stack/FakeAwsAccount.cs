using System.Text.RegularExpressions;
using Infra.Tests.Automation;
using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>
/// Makes Quorum treat the embedded AWS as a real account, with a fake Pulumi CLI on the PATH. This changes the test process's environment
/// variables.
/// </summary>
internal sealed class FakeAwsAccount : IDisposable
{
    public const string BackendOptions = "secretsProvider=awskms://alias/state;stateBackend=s3://state";

    private readonly Dictionary<string, string?> _originalVariables = [];
    private readonly Lab _lab;

    public FakeAwsAccount(Lab lab)
    {
        _lab = lab;
        var key = new LocalAccessKey(lab.Settings.LocalKeyFile).GetCredentials();
        Set("AWS_ENDPOINT_URL", lab.Settings.LocalEndpoint);
        Set("AWS_ACCESS_KEY_ID", key.AccessKey);
        Set("AWS_SECRET_ACCESS_KEY", key.SecretKey);
        Set("AWS_SESSION_TOKEN", null);

        const string lockFile = "images/elasticsearch/base.lock.json";
        lab.Copy.Write(
            lockFile, File.ReadAllText(lab.PathOf(lockFile)).Replace("\"digest\": null", $"\"digest\": \"sha256:{new string('a', 64)}\""));
        lab.Set("ElasticsearchVersion", Regex.Match(File.ReadAllText(lab.PathOf(lockFile)), @"(?<=elasticsearch:)\d[\d.]+").Value);
        lab.Copy.Configure(("Cloud", "aws"), ("DeployAccount", "000000000000"), ("InfraOptions", BackendOptions));
    }

    public FakePulumi Pulumi { get; } = new();

    /// <summary>Routes later Pulumi commands to a test double, which applies them to the embedded AWS.</summary>
    public void UsePulumiDouble()
    {
        var program = Path.Combine(ProcessRun.Repository, "tests/Shared/PulumiDouble/bin/Debug/PulumiDouble.dll");
        var keyFile = _lab.Settings.LocalKeyFile;
        foreach (var command in "select init config preview up refresh cancel destroy state import export".Split(' '))
            Pulumi.Answer(command, call => call.Forward("dotnet", [program, Pulumi.Root, keyFile, .. call.Arguments]));
    }

    public void Set(string variable, string? value)
    {
        _originalVariables.TryAdd(variable, Environment.GetEnvironmentVariable(variable));
        Environment.SetEnvironmentVariable(variable, value);
    }

    public void Dispose()
    {
        foreach (var (variable, value) in _originalVariables) Environment.SetEnvironmentVariable(variable, value);
        Pulumi.Dispose();
        _lab.Set("Cloud", "local");
    }
}
