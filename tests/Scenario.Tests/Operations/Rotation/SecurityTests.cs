using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Foundation;

namespace Quorum.Scenarios.Operations.Rotation;

/// <summary>TLS, users and their rotation, over the wire.</summary>
public sealed class SecurityTests : LabScenario
{
    [Fact]
    [NeedsProcess("TLS")]
    [FromNothing]
    public async Task Node_AskedByTheWrongOnes_RefusesInElasticsearchsWords()
    {
        var first = await Lab.MustDeployAsync();
        Assert.Contains(first["ProvisionInfra"].Facts, fact => fact is { Key: "security", Value: "TLS and users" });
        // Roll and smoke test had every right they asked for: what is refused would only be noted there as not read.
        var log = Path.Combine(Lab.Settings.LocalFolder, "log.txt");
        Assert.DoesNotContain("is unauthorized for user", RepositoryCopy.Read(log), StringComparison.Ordinal);
        await Lab.CreateIndexAsync("books");
        var node = (await Lab.ClientAsync()).Nodes[0];
        var (smoke, deploy) = (await LoginAsync(ClusterUse.Smoke), await LoginAsync(ClusterUse.Deploy));

        var nobody = await AskAsync(smoke, null, HttpMethod.Get, node, "_cluster/health");
        Assert.Equal(HttpStatusCode.Unauthorized, nobody.Status);
        Assert.Equal("missing authentication credentials for REST request [/_cluster/health]", nobody.Reason);
        Assert.Contains("Basic realm=\"security\"", nobody.Challenge, StringComparison.Ordinal);
        var wrong = await AskAsync(smoke, new(smoke.User, "not-the-password"), HttpMethod.Get, node, "_cluster/health");
        Assert.Equal(HttpStatusCode.Unauthorized, wrong.Status);
        Assert.Equal($"unable to authenticate user [{smoke.User}] for REST request [/_cluster/health]", wrong.Reason);

        var change = await AskAsync(smoke, smoke.Credentials, HttpMethod.Put, node, "_cluster/settings", "{}");
        Assert.Equal((HttpStatusCode.Forbidden, "security_exception"), (change.Status, (string?)change.Body["error"]!["type"]));
        Assert.Equal(
            $"action [cluster:admin/settings/update] is unauthorized for user [{smoke.User}] with effective roles [quorum_smoke], "
                + "this action is granted by the cluster privileges [manage,all]",
            change.Reason);
        var read = await AskAsync(deploy, deploy.Credentials, HttpMethod.Get, node, "books/_search");
        Assert.StartsWith(
            $"action [indices:data/read/search] is unauthorized for user [{deploy.User}] with effective roles [quorum_deploy] "
                + "on indices [books], this action is granted by the index privileges [read,all]",
            read.Reason);
        foreach (var (login, method, path) in new[]
            {
                (smoke, HttpMethod.Put, "quorum-x"), (smoke, HttpMethod.Delete, "books"), (deploy, HttpMethod.Delete, "books"),
                (deploy, HttpMethod.Put, "_security/user/me"), (deploy, HttpMethod.Post, "_security/user/elastic/_password"),
            })
            Assert.Equal(HttpStatusCode.Forbidden, (await AskAsync(login, login.Credentials, method, node, path, "{}")).Status);
        var certificates = await AskAsync(smoke, smoke.Credentials, HttpMethod.Get, node, "_ssl/certificates");
        Assert.Equal(HttpStatusCode.OK, certificates.Status);

        // Whoever trusts another CA does not talk to it, and plain HTTP gets no answer.
        using var other = CertificateAuthority.Create("other", Lab.Clock.Now);
        await DistrustsAsync(smoke with { CaPem = other.CertificatePem }, node);
        using var plain = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Assert.ThrowsAsync<HttpRequestException>(() => plain.GetStringAsync($"http://{node.Authority}/"));

        Assert.Contains($"is unauthorized for user [{smoke.User}]", RepositoryCopy.Read(log), StringComparison.Ordinal);
        var admin = await LoginAsync(ClusterUse.Admin);
        Assert.Empty(Lab.FilesWith([smoke.Password, deploy.Password, admin.Password, "PRIVATE KEY"]));
        // That it would have found something: names of users are no secret.
        Assert.NotEmpty(Lab.FilesWith([smoke.User]));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SecureSetting_PutIntoSsm_ReachesEveryNodeByARollAndNoFile()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var names = new SecretNames(Lab.Settings.ParameterPath, Lab.Settings.ClusterName);
        var secret = Passwords.Make();
        var store = new SecretStore(aws.Ssm, new Redaction());
        await store.WriteSecretAsync($"{names.Keystore}/s3.client.other.secret_key", secret, overwrite: false, default);

        var outcomes = await Lab.MustDeployAsync();

        Assert.Equal((StageResult.Unchanged, StageResult.Changed), (outcomes["PushToEcr"].Result, outcomes["RollService"].Result));
        Assert.Equal(3, outcomes.Roll!.Touched.Count);
        foreach (var revision in (await Lab.TasksAsync()).Select(task => task.Split(' ')[^1]))
        {
            var definition = (await aws.Ecs.DescribeTaskDefinitionAsync(new() { TaskDefinition = revision })).TaskDefinition;
            var secrets = definition.ContainerDefinitions[0].Secrets;
            Assert.Contains(secrets, each => each.Name == "QUORUM_KEYSTORE_s3.client.other.secret_key");
            // 8.x does not start with what 9.5 needs.
            Assert.DoesNotContain(secrets, each => each.Name.Contains("encryption", StringComparison.Ordinal));
        }
        Assert.Empty(Lab.FilesWith([secret]));
    }

    [Fact]
    [NeedsProcess("the bastion's shell", Tier.Scheduled)]
    public async Task RotateSecrets_EndedAgainAndAgain_GoesOnAndNobodyIsEverLockedOut()
    {
        var page = new Page("docs/guides/secrets.md#Rotation");
        var direct = page.Take("./build.sh RotateSecrets");
        string[] ssm = [.. direct, "--cluster-access", "ssm"];
        var before = (Smoke: await LoginAsync(ClusterUse.Smoke), Admin: await LoginAsync(ClusterUse.Admin));
        var nodes = (await Lab.ClientAsync()).Nodes;
        using var end = new CancellationTokenSource();
        var lockedOut = new List<string>();
        var asked = 0;
        var watching = Task.Run(WatchAsync);

        // Ended after the passwords, in the middle of roll 1, and in the middle of roll 2; then to the end.
        foreach (var (mark, way) in new[] { ("passwords: rotated", ssm), ("roll 1", ssm), ("roll 2", direct) })
        {
            var seen = false;
            await Lab.InterruptAsync(way, step =>
            {
                seen |= $"{step.Item}: {step.State}".Contains(mark, StringComparison.Ordinal);
                return seen && (mark.StartsWith("passwords", StringComparison.Ordinal)
                    || step.State.EndsWith("rejoined and recovered", StringComparison.Ordinal));
            });
            Assert.True(seen, mark);
        }
        var rotated = await Lab.OutcomeOfAsync(direct);
        await end.CancelAsync();
        await watching;

        Assert.Empty(lockedOut);
        Assert.True(asked > 10, $"asked {asked} times");
        Assert.Contains(rotated.Facts, fact => fact.Key == "Rolls");
        var after = (Smoke: await LoginAsync(ClusterUse.Smoke), Admin: await LoginAsync(ClusterUse.Admin));
        Assert.NotEqual(before.Smoke.CaPem, after.Smoke.CaPem);
        Assert.Single(after.Smoke.CaPem.Split("BEGIN CERTIFICATE").Skip(1));
        foreach (var node in nodes)
        {
            await DistrustsAsync(before.Smoke, node);
            foreach (var old in new[] { before.Smoke, before.Admin })
                Assert.Equal(HttpStatusCode.Unauthorized, (await AskAsync(after.Smoke, old.Credentials, HttpMethod.Get, node, "")).Status);
            foreach (var now in new[] { after.Smoke, after.Admin, await LoginAsync(ClusterUse.Deploy), await LoginAsync(ClusterUse.Drill) })
                Assert.Equal(HttpStatusCode.OK, (await AskAsync(now, now.Credentials, HttpMethod.Get, node, "")).Status);
        }
        Assert.Empty(Lab.FilesWith([after.Smoke.Password, after.Admin.Password, before.Smoke.Password, before.Admin.Password]));

        // A rotation is no deployment, and its former certificates do not exist any more.
        var tasks = await Lab.TasksAsync();
        var back = await Lab.FailureOfAsync("Rollback");
        Assert.Contains("new certificates and new instances are not rolled back", back.Summary, StringComparison.Ordinal);
        Assert.Equal(tasks, await Lab.TasksAsync());

        await Lab.MustAsync("Smoke");
        var again = await Lab.MustDeployAsync();
        Assert.All(again.Outcomes, outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
        Assert.Empty(page.NotRun);

        async Task WatchAsync()
        {
            while (!end.IsCancellationRequested)
            {
                // As any client does: reads CA, user and password, and then asks.
                var login = await LoginAsync(ClusterUse.Smoke);
                foreach (var node in nodes)
                {
                    try
                    {
                        var answer = await AskAsync(login, login.Credentials, HttpMethod.Get, node, "");
                        asked++;
                        if (answer.Status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
                            lockedOut.Add($"{node}: {answer.Body}");
                    }
                    catch (HttpRequestException e) when (e.InnerException is AuthenticationException)
                    {
                        lockedOut.Add($"{node}: {e.InnerException.Message}");
                    }
                    catch (HttpRequestException)
                    {
                        // The node is being restarted.
                    }
                }

                await Lab.PauseAsync();
            }
        }
    }

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_WithSecurityOff_SaysSoAndRunsPlain()
    {
        var outcomes = await Lab.MustDeployAsync("--cluster-security", "off");
        Assert.StartsWith("none: switched off by ClusterSecurity", Security(outcomes));
        Assert.Null(await Lab.LoginAsync(ClusterUse.Smoke));
        // The cluster that has formed without stays without, and it is said.
        var again = await Lab.MustDeployAsync();
        Assert.Contains("formed without TLS", Security(again));
        Assert.Equal(StageResult.Unchanged, again["RollService"].Result);

        static string Security(DeployRun outcomes) =>
            outcomes["ProvisionInfra"].Facts.Single(fact => fact.Key == "security").Value;
    }

    private async Task<ClusterLogin> LoginAsync(ClusterUse use) => (await Lab.LoginAsync(use))!;

    private static async Task DistrustsAsync(ClusterLogin login, Uri node)
    {
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync(login, null, HttpMethod.Get, node, ""));
        Assert.IsType<AuthenticationException>(refused.InnerException);
    }

    private sealed record Answer(HttpStatusCode Status, JsonNode Body, string Challenge)
    {
        public string Reason => $"{Body["error"]!["reason"]}";
    }

    private static async Task<Answer> AskAsync(
        ClusterLogin trust, ClusterCredentials? credentials, HttpMethod method, Uri node, string path, string? body = null)
    {
        using var http = new HttpMessageInvoker(DirectAccess.Create(trust.CaPem, credentials, new Redaction()));
        using var request = new HttpRequestMessage(method, new Uri(node, path));
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        using var response = await http.SendAsync(request, default);
        var text = await response.Content.ReadAsStringAsync();
        return new(response.StatusCode, JsonNode.Parse(text)!, response.Headers.WwwAuthenticate.ToString());
    }
}
