using System.Buffers.Text;
using System.Text;
using System.Text.Json;

namespace Build.Tests.Workflows;

/// <summary>
/// When the role cannot be assumed, the job says why AWS refuses it, and what to change. Against a token service and an STS of our own.
/// </summary>
public sealed class TrustScriptTests
{
    private const string Role = "arn:aws:iam::123456789012:role/quorum-prod-deploy", NotAuthorized = "Not authorized to perform sts:AssumeRoleWithWebIdentity";
    private const string Issuer = "https://token.actions.githubusercontent.com";

    [Theory]
    [InlineData("repo:octo@11/quorum@22:environment:production", "the immutable form")]
    [InlineData("repo:octo/quorum:environment:production", "the old form")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Subject_OfEitherForm_IsNamedWithWhatTheTrustNeeds(string subject, string form)
    {
        using var folder = new TemporaryFolder();
        var (run, asked, token) = await RunAsync(folder, subject, Role, NotAuthorized);

        Assert.Equal(1, run.ExitCode);
        Assert.Equal("bearer request-secret", asked);
        var line = Assert.Single(run.Lines, each => each.StartsWith("::error title=", StringComparison.Ordinal));
        foreach (var said in (string[])
        [
            Role, $"AWS says: {NotAuthorized}", $"'{subject}' ({form}", "repo:octo@11/quorum@22:environment:production",
            "repo:octo/quorum:environment:production", "gitHubRepository=octo@11/quorum@22",
        ])
            Assert.Contains(said, line, StringComparison.Ordinal);
        Assert.Contains(subject, await File.ReadAllTextAsync(folder.At("summary")), StringComparison.Ordinal);
        Assert.DoesNotContain(token, run.All + await File.ReadAllTextAsync(folder.At("summary")), StringComparison.Ordinal);
        Assert.DoesNotContain("request-secret", run.All, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("refs/heads/master", "set gitHubBranch=master")]
    [InlineData("refs/tags/v1", "A tag or a pull request never gets")]
    [InlineData("refs/pull/7/merge", "A tag or a pull request never gets")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Ref_OfAJobThatAsksForTheDeployRole_IsNamed(string gitRef, string advice)
    {
        using var folder = new TemporaryFolder();
        const string subject = "repo:octo/quorum:environment:production";

        var (deploy, _, _) = await RunAsync(folder, subject, Role, NotAuthorized, gitRef);
        var (nightly, _, _) = await RunAsync(folder, subject, Role.Replace("deploy", "nightly"), NotAuthorized, gitRef);

        Assert.Contains($"this job runs on '{gitRef}'", deploy.Output, StringComparison.Ordinal);
        Assert.Contains(advice, deploy.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(gitRef, nightly.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("The requested DurationSeconds exceeds the MaxSessionDuration set for this role.", "asks for 21600 seconds")]
    [InlineData(
        "No OpenIDConnect provider found in your account for https://token.actions.githubusercontent.com", "needs an OIDC provider")]
    [InlineData("", "arn:aws:iam::123456789012:role/quorum-prod-deploy can be assumed now")]
    public async Task Refusal_ThatIsNotTheTrusts_IsSaidAsAwsSaysItAndBlamesNoTrust(string message, string said)
    {
        using var folder = new TemporaryFolder();
        var (run, _, _) = await RunAsync(folder, "repo:octo/quorum:environment:production", Role, message);

        Assert.Equal(1, run.ExitCode);
        foreach (var text in (string[])[message, said]) Assert.Contains(text, run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("trust", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("given-secret", run.All, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("repository_owner_id:11:repository_id:22:environment:production")]
    [InlineData("repo:octo/quorum:environment:production:ref:refs/heads/main")]
    [InlineData("repo:octo@11/quorum@22")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Subject_OfAnOrganisationsTemplate_IsNamedWithTheCommandThatResetsIt(string subject)
    {
        using var folder = new TemporaryFolder();
        var (run, _, _) = await RunAsync(folder, subject, Role, NotAuthorized);

        Assert.Contains($"'{subject}'", run.Output);
        Assert.Contains("gh api --method PUT repos/octo/quorum/actions/oidc/customization/sub -F use_default=true", run.Output);
        Assert.DoesNotContain("gitHubRepository=", run.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Issuer_OfAnEnterprise_IsNamedAndNoProviderIsAdvised()
    {
        using var folder = new TemporaryFolder();
        const string issuer = $"{Issuer}/octo-corp", message = $"No OpenIDConnect provider found in your account for {issuer}";
        var (run, _, _) = await RunAsync(folder, "repo:octo/quorum:environment:production", Role, message, issuer: issuer);

        Assert.Contains($"The job's token comes from {issuer}", run.Output);
        Assert.DoesNotContain("needs an OIDC provider", run.Output);
    }

    [Theory]
    [InlineData("", "No role")]
    [InlineData("quorum-prod-deploy", "No role")]
    public async Task Role_ThatIsNone_IsSaid(string role, string said)
    {
        using var folder = new TemporaryFolder();
        var (run, _, _) = await RunAsync(folder, "repo:octo/quorum:environment:production", role, NotAuthorized);
        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"::error title={said}::The role is '{role}'", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_WithoutTheRightToAToken_IsSaid()
    {
        Skip();
        using var folder = new TemporaryFolder();
        var run = await ProcessRun.RunAsync(
            ProcessRun.Start(Script, folder.Path, [], new Dictionary<string, string?> { ["ROLE_ARN"] = Role }));
        Assert.Equal(1, run.ExitCode);
        Assert.Contains("::error title=No OIDC token::", run.Output, StringComparison.Ordinal);
        Assert.Contains("id-token: write", run.Output, StringComparison.Ordinal);
    }

    private static string Script => Path.Combine(ProcessRun.Repository, ".github", "scripts", "explain-trust.sh");

    private static void Skip()
    {
        LinuxOnly.ForWorkflows();
        foreach (var tool in (string[])["jq", "curl"]) Assert.SkipWhen(ProcessRun.OnPath(tool) == null, $"{tool} is not on PATH.");
    }

    private static async Task<(ProcessResult Run, string? Asked, string Token)> RunAsync(
        TemporaryFolder folder, string subject, string role, string message, string gitRef = "refs/heads/main", string issuer = Issuer)
    {
        Skip();
        var claims = JsonSerializer.Serialize(new
        {
            iss = issuer,
            sub = subject,
            @ref = gitRef,
            aud = "sts.amazonaws.com",
            repository = "octo/quorum",
            repository_owner = "octo",
            repository_owner_id = "11",
            repository_id = "22",
            note = "ÿþ?>",
        });
        var token = $"e30.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}.c2lnbmF0dXJl";
        string? asked = null;
        await using var service = new LoopbackServer(async context =>
        {
            if (context.Request.RawUrl == "/sts/")
            {
                using var form = new StreamReader(context.Request.InputStream);
                var sent = await form.ReadToEndAsync();
                var right = sent.Contains(
                    $"WebIdentityToken={token}",
                    StringComparison.Ordinal) && sent.Contains("DurationSeconds=21600", StringComparison.Ordinal);
                await LoopbackServer.EndAsync(context, Encoding.UTF8.GetBytes(!right ? sent
                    : message.Length > 0 ? $"<ErrorResponse>\n  <Error>\n    <Message>{message}</Message>\n  </Error>\n</ErrorResponse>"
                    : "<AssumeRoleWithWebIdentityResponse><SecretAccessKey>given-secret</SecretAccessKey></AssumeRoleWithWebIdentityResponse>"));
                return;
            }
            asked = context.Request.Headers["Authorization"];
            context.Response.StatusCode = context.Request.RawUrl == "/token/?version=1&audience=sts.amazonaws.com" ? 200 : 400;
            await LoopbackServer.EndAsync(context, Encoding.UTF8.GetBytes($$"""{ "value": "{{token}}" }"""));
        });
        var environment = new Dictionary<string, string?>
        {
            ["ROLE_ARN"] = role,
            ["ROLE_SECONDS"] = "21600",
            ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{service.Port}/sts",
            ["GITHUB_STEP_SUMMARY"] = folder.Write("summary", ""),
            ["NO_PROXY"] = "127.0.0.1",
            ["no_proxy"] = "127.0.0.1",
            ["ACTIONS_ID_TOKEN_REQUEST_URL"] = $"http://127.0.0.1:{service.Port}/token/?version=1",
            ["ACTIONS_ID_TOKEN_REQUEST_TOKEN"] = "request-secret",
        };
        var run = await ProcessRun.RunAsync(ProcessRun.Start(Script, folder.Path, [], environment));
        return (run, asked, token);
    }
}
