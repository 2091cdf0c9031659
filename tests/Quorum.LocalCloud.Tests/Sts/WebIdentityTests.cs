using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.ECR;
using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Quorum.GitHub;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Sts;

/// <summary>The roles as infra/ makes them, taken on with a job's token: what AWS gives and what it refuses.</summary>
public sealed partial class WebIdentityTests(WebIdentityTests.Account account) : IClassFixture<WebIdentityTests.Account>
{
    private const string Deploy = "deploy", Nightly = "nightly";

    /// <summary>role | environment | claim to change | its value | seconds | error, or null when the role is given</summary>
    [Theory]
    [InlineData(Deploy, "production", "", "", 3600, null)]
    [InlineData(Deploy, "production", "sub", "repo:octo-org/octo-repo:environment:production", 3600, null)]
    [InlineData(Nightly, "nightly", "", "", 3600, null)]
    [InlineData(Nightly, "production", "", "", 3600, null)]
    [InlineData(Nightly, "nightly", "sub", "repo:octo-org/octo-repo:ref:refs/heads/main", 3600, null)]
    [InlineData(Nightly, "plan", "", "", 3600, "AccessDenied: ")]
    [InlineData(Nightly, "nightly", "", "", 3601,
        "ValidationError: The requested DurationSeconds exceeds the MaxSessionDuration set for this role.")]
    [InlineData(Deploy, "production", "", "", 43201, "ValidationError: ")]
    [InlineData(Deploy, "staging", "", "", 3600, "AccessDenied: Not authorized to perform sts:AssumeRoleWithWebIdentity")]
    [InlineData(Deploy, "production", "sub", "repo:octo-org/octo-repo:ref:refs/heads/main", 3600, "AccessDenied: ")]
    // A job on another branch, on a tag or for a pull request names the environment, so its subject is the trusted one.
    [InlineData(Deploy, "production", "ref", "refs/heads/feature", 3600, "AccessDenied: ")]
    [InlineData(Deploy, "production", "ref", "refs/heads/main-2", 3600, "AccessDenied: ")]
    [InlineData(Deploy, "production", "ref", "refs/tags/main", 3600, "AccessDenied: ")]
    [InlineData(Deploy, "production", "ref", "refs/pull/7/merge", 3600, "AccessDenied: ")]
    // Somebody else has taken over a name that was given up.
    [InlineData(Deploy, "production", "repository_id", "9999", 3600, "AccessDenied: ")]
    [InlineData("none", "production", "", "", 3600, "AccessDenied: ")]
    [InlineData(Deploy, "production", "aud", "https://github.com/octo-org", 3600, "InvalidIdentityToken: Incorrect token audience")]
    [InlineData(Deploy, "production", "iss", "https://gitlab.com", 3600,
        "InvalidIdentityToken: No OpenIDConnect provider found in your account for https://gitlab.com")]
    [InlineData(Deploy, "production", "exp", "1700000000", 3600, "ExpiredTokenException: Token expired")]
    public async Task Role_AskedForWithAToken_IsGivenAsOnAws(
        string role, string environment, string claim, string value, int seconds, string? error)
    {
        var claims = GitHubTokens.Claims(environment);
        if (claim.Length > 0) claims[claim] = claim == "exp" ? long.Parse(value, CultureInfo.InvariantCulture) : value;

        Assert.StartsWith(
            error ?? $"arn:aws:sts::000000000000:assumed-role/quorum-test-{Graphs.Region}-{role}/job",
            await account.AskAsync(account.Tokens.Sign(claims), role, seconds));
    }

    [Fact]
    public async Task Token_SignedBySomebodyElse_IsRefused()
    {
        using var other = new GitHubTokens();
        Assert.StartsWith("InvalidIdentityToken: ", await account.AskAsync(other.Sign(GitHubTokens.Claims("production")), Deploy, 3600));
        Assert.StartsWith(
            "InvalidIdentityToken: The ID Token provided is not a valid JWT", await account.AskAsync("nonsense", Deploy, 3600));
    }

    [Fact]
    public async Task DeployRole_ForAsLongAsTheWorkflowAsks_IsGiven()
    {
        var workflow = await File.ReadAllTextAsync(
            Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../../.github/workflows/deploy-environment.yml")));
        var seconds = int.Parse(Asked().Match(workflow).Groups[1].Value, CultureInfo.InvariantCulture);
        Assert.StartsWith("arn:", await account.AskAsync(account.Tokens.Sign(GitHubTokens.Claims("production")), Deploy, seconds));
    }

    /// <summary>A login to the registry gives its holder the rights of who asked for it: the nightly role only looks.</summary>
    [Theory]
    [InlineData(Deploy, "production", System.Net.HttpStatusCode.Accepted)]
    [InlineData(Nightly, "nightly", System.Net.HttpStatusCode.Forbidden)]
    public async Task Registry_WithARolesLogin_TakesPushesOnlyOfWhoMayPush(
        string role, string environment, System.Net.HttpStatusCode answer) =>
        Assert.Equal(answer, await account.PushAsync(account.Tokens.Sign(GitHubTokens.Claims(environment)), role));

    [GeneratedRegex("seconds: \"([0-9]+)\"")]
    private static partial Regex Asked();

    public sealed class Account : IAsyncLifetime
    {
        private TestCloud _cloud = null!;

        internal GitHubTokens Tokens { get; } = new();

        public async ValueTask InitializeAsync()
        {
            _cloud = await TestCloud.StartAsync();
            var config = new InfraConfig
            {
                ClusterName = "quorum-test",
                Region = Graphs.Region,
                AccountId = "000000000000",
                GitHubRepository = "octo-org@1234/octo-repo@5678",
            };
            await Graphs.ApplyAsync(_cloud, (JsonObject)JsonNode.Parse(await GraphExport.ExportAsync(config, "dev"))!);
            await Tokens.RegisterAsync(_cloud.Http, _cloud.Url);
        }

        /// <returns>What the registry answers to the begin of a push.</returns>
        internal async Task<System.Net.HttpStatusCode> PushAsync(string token, string role)
        {
            const string repository = "quorum/elasticsearch";
            using var admin = new AmazonECRClient(_cloud.Key, _cloud.Config<AmazonECRConfig>());
            if ((await admin.DescribeRepositoriesAsync(new())).Repositories is not { Count: > 0 })
                await admin.CreateRepositoryAsync(new() { RepositoryName = repository });
            using var ecr = new AmazonECRClient(await AssumeAsync(token, role), _cloud.Config<AmazonECRConfig>());
            var login = (await ecr.GetAuthorizationTokenAsync(new())).AuthorizationData[0].AuthorizationToken;
            using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Basic", login) } };
            using var answer = await http.PostAsync($"{_cloud.Url}/v2/{repository}/blobs/uploads/", null);
            return answer.StatusCode;
        }

        /// <returns>Who the caller is now, or the error.</returns>
        internal async Task<string> AskAsync(string token, string role, int seconds)
        {
            try
            {
                using var assumed = Sts(await AssumeAsync(token, role, seconds));
                return (await assumed.GetCallerIdentityAsync(new())).Arn;
            }
            catch (AmazonSecurityTokenServiceException refused)
            {
                return $"{refused.ErrorCode}: {refused.Message}";
            }
        }

        private async Task<Credentials> AssumeAsync(string token, string role, int seconds = 3600)
        {
            using var sts = Sts(new AnonymousAWSCredentials());
            return (await sts.AssumeRoleWithWebIdentityAsync(new()
            {
                RoleArn = $"arn:aws:iam::000000000000:role/quorum-test-{Graphs.Region}-{role}",
                RoleSessionName = "job",
                WebIdentityToken = token,
                DurationSeconds = seconds,
            })).Credentials;
        }

        private AmazonSecurityTokenServiceClient Sts(AWSCredentials credentials) =>
            new(credentials, _cloud.Config<AmazonSecurityTokenServiceConfig>());

        public async ValueTask DisposeAsync()
        {
            Tokens.Dispose();
            await _cloud.DisposeAsync();
        }
    }
}
