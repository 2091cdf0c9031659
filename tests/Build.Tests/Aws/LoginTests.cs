using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Build.Tests.BadInput;

namespace Build.Tests.Aws;

/// <summary>
/// Runs the built program on a workstation where the AWS CLI is logged in. A loopback server simulates SSO, OIDC and STS.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class LoginTests : IAsyncDisposable
{
    private const string Session = "company", Key = "ASIAOFTHESSOROLE", Account = "222222222222", RenewedToken = "renewed-token";
    private const string ExpiredKey = "ASIATHATHASENDED", KeyInAnOutage = "ASIAOFANOUTAGE";

    private const string SsoProfile = $"""
        sso_session = {Session}
        sso_account_id = {Account}
        sso_role_name = Administrator
        [sso-session {Session}]
        sso_region = us-east-1
        sso_start_url = https://company.example/start
        """;

    private readonly RepositoryCopy _copy = new();
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly LoopbackServer _aws;
    private TimeSpan _awsIsAheadBy;

    public LoginTests() => _aws = new(RespondAsync);

    /// <summary>The token from <c>aws sso login</c> is valid for one hour, so a typical run must renew it first.</summary>
    [Fact]
    public async Task Command_AfterAwsSsoLogin_RenewsTheTokenAndSignsWithTheRolesKey()
    {
        LogIn("old-token", DateTime.UtcNow.AddHours(-1));

        var run = await RunAsync(SsoProfile);

        // The profile specifies a different account, so the run stops after its first AWS call.
        BadInputProcessTests.Refused(run, $"the credentials belong to account {Account}, but DeployAccount is 111111111111");
        Assert.Equal(["/token", "/federation/credentials", "/"], _calls);
        Assert.DoesNotContain(RenewedToken, run.All, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("login_session = arn:aws:iam::222222222222:user/ada", "AWSSDK.Signin")]
    [InlineData(SsoProfile, "Session token not found or invalid")]
    public async Task Command_WithALoginThatTheSdkCannotUse_ExplainsWhyAndHowToUseTheCliInstead(string profile, string why)
    {
        LogIn("revoked-token", DateTime.UtcNow.AddHours(1));

        var run = await RunAsync(profile);

        BadInputProcessTests.Refused(run, why);
        Assert.Contains("credential_process 'aws configure export-credentials", run.All, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Deploy", 15)]
    [InlineData("Destroy", 15)]
    [InlineData("RotateSecrets", 8)]
    public async Task Change_WithExportedCredentialsThatExpireTooSoon_IsRefusedBeforeItsFirstCall(string target, int minutes)
    {
        var exported = new Dictionary<string, string?>
        {
            ["AWS_ACCESS_KEY_ID"] = Key,
            ["AWS_SECRET_ACCESS_KEY"] = "secret",
            ["AWS_SESSION_TOKEN"] = "session",
            ["AWS_CREDENTIAL_EXPIRATION"] = $"{DateTimeOffset.UtcNow.AddMinutes(minutes):O}",
        };

        var run = await RunAsync("", exported, target);

        BadInputProcessTests.Refused(run, "cannot be renewed");
        Assert.Contains("unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN AWS_CREDENTIAL_EXPIRATION", run.All);
        Assert.Contains("credential_process", run.All);
        Assert.Empty(_calls);
    }

    /// <summary>The SDK alone would start the process for each call, because the credentials have less than 15 minutes left.</summary>
    [Fact]
    public async Task CredentialProcess_WithShortCredentials_IsNotStartedForEachCall()
    {
        var credentials = JsonSerializer.Serialize(new
        {
            Version = 1,
            AccessKeyId = KeyInAnOutage,
            SecretAccessKey = "secret",
            SessionToken = "session",
            Expiration = $"{DateTime.UtcNow.AddMinutes(14):s}Z",
        });

        await RunAsync(ProfileWithProcess($"echo started >>'{_copy.At("starts")}'; echo '{credentials}'"));

        Assert.True(_calls.Count >= 4, $"only {_calls.Count} calls were made");
        Assert.InRange(File.ReadAllLines(_copy.At("starts")).Length, 1, 2);
    }

    [Theory]
    [InlineData("echo the-secret-key; echo 'The session ended. password=hunter2000' >&2; exit 1", "The session ended. password=[redacted]")]
    [InlineData("echo token-of-the-session", "malformed JSON")]
    public async Task CredentialProcess_ThatFails_IsExplainedWithoutItsOutput(string script, string expectedText)
    {
        var run = await RunAsync(ProfileWithProcess(script));

        BadInputProcessTests.Refused(run, expectedText);
        Assert.DoesNotMatch("the-secret-key|of-the-session|hunter2000", run.All);
    }

    [Theory]
    [InlineData(2, "behind")]
    [InlineData(-2, "ahead of")]
    public async Task Change_WithAWrongClock_NamesTheClockAfterOneCall(int awsIsAheadByHours, string direction)
    {
        _awsIsAheadBy = TimeSpan.FromHours(awsIsAheadByHours);
        var account = new Dictionary<string, string?> { ["DEPLOY_ACCOUNT"] = Account };

        var run = await RunAsync($"aws_access_key_id = {Key}\naws_secret_access_key = secret", account);

        BadInputProcessTests.Refused(run, $"{direction} AWS's");
        Assert.DoesNotContain("permissions", run.All);
        Assert.Equal(["/"], _calls);
    }

    [Theory]
    [InlineData("[profile unused]\naws_secret_access_key: wJalrXUtnFEMI", "line 4 ")]
    [InlineData("sso_session = my company\n[sso-session 'my company']\nsso_region = us-east-1", "[my company]")]
    public async Task Configuration_ThatTheSdkCannotRead_IsNamedForAwsAndIgnoredLocally(string lines, string cause)
    {
        var onAws = await RunAsync(lines);
        var local = await _copy.RunWithAsync(
            new Dictionary<string, string?> { ["HOME"] = _copy.At("home"), ["AWS_USE_FIPS_ENDPOINT"] = "true" },
            ["PushToEcr", "--local-runtime", "simulated", "--local-port", $"{_copy.Port}"]);

        Assert.True(local.ExitCode == 0, local.All);
        BadInputProcessTests.Refused(onAws, cause);
        Assert.Contains(Path.Combine(".aws", "config"), onAws.All);
        Assert.DoesNotMatch("TypeInitialization|wJalrXUtnFEMI", onAws.All);
    }

    [Fact]
    public async Task Command_InAJobWithExpiredCredentials_AdvisesARerunInsteadOfALogin()
    {
        var job = new Dictionary<string, string?> { ["GITHUB_ACTIONS"] = "true", ["GITHUB_STEP_SUMMARY"] = _copy.At("summary") };

        var run = await RunAsync($"aws_access_key_id = {ExpiredKey}\naws_secret_access_key = secret\naws_session_token = session", job);

        var summary = await File.ReadAllTextAsync(_copy.At("summary"));
        Assert.Contains("run the job again", summary, StringComparison.Ordinal);
        Assert.DoesNotContain("aws sso login", run.All + summary, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _aws.DisposeAsync();
        await _copy.DisposeAsync();
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA5350", Justification = "The AWS CLI names its file so.")]
    private void LogIn(string accessToken, DateTime expiry) => _copy.Write(
        $"home/.aws/sso/cache/{Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes(Session)))}.json",
        JsonSerializer.Serialize(new
        {
            startUrl = "https://company.example/start",
            region = "us-east-1",
            accessToken,
            expiresAt = $"{expiry:s}Z",
            clientId = "client",
            clientSecret = "secret",
            registrationExpiresAt = $"{DateTime.UtcNow.AddDays(30):s}Z",
            refreshToken = "refresh",
        }));

    private string ProfileWithProcess(string script)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the credential process is a shell script");
        _copy.Write("credentials.sh", script);
        return $"credential_process = sh '{_copy.At("credentials.sh")}'";
    }

    private Task<ProcessResult> RunAsync(string profile, Dictionary<string, string?>? variables = null, string target = "Snapshot")
    {
        _copy.Write("home/.aws/config", $"[default]\nregion = us-east-1\n{profile}\n");
        _copy.Write(
            ".nuke/parameters.staging.json",
            """{ "Cloud": "aws", "ClusterName": "quorum-staging", "DeployAccount": "111111111111", "ClusterAccess": "ssm" }""");
        var environment = new Dictionary<string, string?>(variables ?? [])
        {
            ["HOME"] = _copy.At("home"),
            ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{_aws.Port}",
        };
        return _copy.RunWithAsync(environment, [target, "--profile", "staging"]);
    }

    private Task RespondAsync(HttpListenerContext context)
    {
        var (path, headers) = (context.Request.Url!.AbsolutePath, context.Request.Headers);
        _calls.Enqueue(path);
        context.Response.Headers["Date"] = $"{DateTimeOffset.UtcNow + _awsIsAheadBy:R}";
        if ($"{headers["Authorization"]}".Contains($"Credential={KeyInAnOutage}/", StringComparison.Ordinal))
        {
            context.Response.StatusCode = (int)HttpStatusCode.ServiceUnavailable;
            return LoopbackServer.EndAsync(context, []);
        }

        if ($"{headers["Authorization"]}".Contains($"Credential={ExpiredKey}/", StringComparison.Ordinal))
        {
            context.Response.StatusCode = (int)HttpStatusCode.Forbidden;
            var refusal = "<ErrorResponse><Error><Code>ExpiredToken</Code><Message>The token is expired</Message></Error></ErrorResponse>";
            return LoopbackServer.EndAsync(context, Encoding.UTF8.GetBytes(refusal));
        }

        var expiration = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        var body = path switch
        {
            "/token" => JsonSerializer.Serialize(new { accessToken = RenewedToken, expiresIn = 3600, tokenType = "Bearer" }),
            "/federation/credentials" when headers["x-amz-sso_bearer_token"] == RenewedToken => JsonSerializer.Serialize(
                new { roleCredentials = new { accessKeyId = Key, secretAccessKey = "secret", sessionToken = "session", expiration } }),
            "/" when $"{headers["Authorization"]}".Contains($"Credential={Key}/", StringComparison.Ordinal) =>
                $"<GetCallerIdentityResponse><GetCallerIdentityResult><Account>{Account}</Account></GetCallerIdentityResult>"
                    + "</GetCallerIdentityResponse>",
            _ => null,
        };
        if (body is null)
        {
            context.Response.StatusCode = (int)HttpStatusCode.Unauthorized;
            context.Response.Headers["x-amzn-ErrorType"] = "UnauthorizedException";
        }
        return LoopbackServer.EndAsync(context, Encoding.UTF8.GetBytes(body ?? """{ "message": "Session token not found or invalid" }"""));
    }
}
