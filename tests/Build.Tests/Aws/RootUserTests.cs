using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Build.Tests.BadInput;

namespace Build.Tests.Aws;

/// <summary>Runs the built program with the access keys of an account's root user. A loopback server simulates STS.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class RootUserTests
{
    private const string Account = "111111111111";

    private readonly ConcurrentQueue<string> _requests = new();

    [Theory]
    [InlineData("Deploy")]
    [InlineData("ProvisionInfra")]
    public async Task Command_AsTheRootUser_IsRefusedAfterItsFirstCall(string target)
    {
        await using var aws = new LoopbackServer(RespondAsync);
        await using var copy = new RepositoryCopy();
        copy.Write(
            ".nuke/parameters.staging.json",
            $$"""{ "Cloud": "aws", "ClusterName": "quorum-staging", "DeployAccount": "{{Account}}", "ClusterAccess": "ssm" }""");
        var environment = new Dictionary<string, string?>
        {
            ["HOME"] = copy.At("home"),
            ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{aws.Port}",
            ["AWS_ACCESS_KEY_ID"] = "AKIAOFTHEROOTUSER",
            ["AWS_SECRET_ACCESS_KEY"] = "secret-of-the-root-user",
        };

        var run = await copy.RunWithAsync(environment, [target, "--profile", "staging"]);

        BadInputProcessTests.Refused(run, "root user");
        Assert.Contains("AdministratorAccess", run.All, StringComparison.Ordinal);
        Assert.Contains("Action=GetCallerIdentity", Assert.Single(_requests), StringComparison.Ordinal);
    }

    private async Task RespondAsync(HttpListenerContext context)
    {
        using var reader = new StreamReader(context.Request.InputStream);
        var request = await reader.ReadToEndAsync();
        _requests.Enqueue(request);
        if (!request.Contains("GetCallerIdentity", StringComparison.Ordinal)) context.Response.StatusCode = (int)HttpStatusCode.Forbidden;

        const string answer = $"""
            <GetCallerIdentityResponse><GetCallerIdentityResult>
            <Account>{Account}</Account><Arn>arn:aws:iam::{Account}:root</Arn>
            </GetCallerIdentityResult></GetCallerIdentityResponse>
            """;
        await LoopbackServer.EndAsync(context, Encoding.UTF8.GetBytes(answer));
    }
}
