using System.Net;
using System.Text;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>Tests the documented commands that give applications and people access to a cluster.</summary>
public sealed class ApplicationTests : LabScenario
{
    private const string ShopCommand = "./build.sh Application --application-name shop";

    internal static readonly EndToEndTest Samples = EndToEndTest.Of<ApplicationTests>(
        "samples", "an application indexes a document and finds it with its API key, in C#, Python and JavaScript",
        scenario => scenario.SamplesWithOnlyAKeyAsync());

    private readonly Page _page = new("docs/guides/access.md");

    [Fact]
    [NeedsProcess("the sample programs", Tier.Scheduled)]
    public async Task Application_StartedWithItsSecretsArn_UsesItsOwnIndicesAndNoOthers()
    {
        var run = await Lab.Copy.RunWithAsync(null, _page.Take(ShopCommand));
        Assert.True(run.ExitCode == 0, run.All);
        Assert.Matches(@"Login +arn:aws:ssm:\S+/logins/shop\s+CA +arn:\S+\s+Security group +sg-", run.Output);
        Assert.Equal(StageResult.Unchanged, (await RunAsync(_page.Take(ShopCommand))).Result);
        using var other = (await StartAsync("shopping")).Client();
        (await other.PutAsJsonAsync("shopping/_doc/1?refresh", new { text = "private" })).EnsureSuccessStatusCode();
        Assert.Contains("AccessDenied", (await new ApplicationTask(Lab, "shop").StartAsync(policyOwner: "shopping")).Reason);
        var task = await StartAsync("shop");

        await RunSamplesAsync(task);

        using var shop = task.Client();
        string[] refused =
        [
            "GET shopping/_search", "GET shop-*,shopping/_search", "DELETE shopping", "PUT blog",
            "PUT _cluster/settings", "GET _security/user",
        ];
        foreach (var request in refused) Assert.Equal((request, HttpStatusCode.Forbidden), (request, await StatusAsync(shop, request)));
        using var document = new StringContent("{}", Encoding.UTF8, "application/json");
        Assert.Equal(HttpStatusCode.Forbidden, (await shop.PutAsync("shopping/_doc/2", document)).StatusCode);
        var found = await shop.GetStringAsync("_search");
        Assert.Contains("hello from", found);
        Assert.DoesNotContain("private", found);
        using var lines = new StringContent(
            "{\"index\":{}}\n{}\n{\"index\":{\"_index\":\"shopping\"}}\n{}\n", Encoding.UTF8, "application/x-ndjson");
        Assert.Matches("\"status\":201.*\"status\":403", await (await shop.PostAsync("shop/_bulk", lines)).Content.ReadAsStringAsync());
        Assert.DoesNotContain(task.Password, run.All);
        Assert.Empty(Lab.FilesWith([task.Password]));
    }

    [Fact]
    [NeedsProcess("the bastion's shell")]
    public async Task Login_RotatedThroughTheBastion_WorksUntilItIsRetired()
    {
        using var oldClient = (await StartAsync("shop")).Client();
        await RunAsync([.. _page.Take($"{ShopCommand} --login-action rotate"), "--cluster-access", "ssm"]);
        using var newClient = (await StartAsync("shop")).Client();
        var refusal = await Lab.FailureOfAsync(_page.Take($"{ShopCommand} --login-action rotate"));
        Assert.EndsWith($"{ShopCommand} --login-action retire", refusal.Next[^1]);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (await StatusAsync(oldClient), await StatusAsync(newClient)));

        await RunAsync(_page.Take($"{ShopCommand} --login-action retire"));
        Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.OK), (await StatusAsync(oldClient), await StatusAsync(newClient)));

        // A deleted user is recreated with the password that the running tasks already use.
        using var admin = await Lab.HttpAsync();
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(admin, "DELETE _security/user/shop-b"));
        await RunAsync(_page.Take(ShopCommand));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(newClient));

        await RunAsync(_page.Take($"{ShopCommand} --login-action remove"));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(newClient));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(admin, "GET _security/role/quorum_application_shop"));
        Assert.Contains("shop has no login", (await Lab.FailureOfAsync(_page.Take("./build.sh Connect --connect-as shop"))).Summary);
    }

    [Theory]
    [InlineData("direct")]
    [InlineData("ssm")]
    [NeedsProcess("the port of Connect")]
    public async Task Reader_ThroughConnect_ReadsWhatTheApplicationWroteAndWritesNothing(string access)
    {
        await RunAsync(_page.Take(ShopCommand));
        await RunAsync(_page.Take("./build.sh Reader --reader-name ann --reader-indices \"shop-*\""));
        string[] shop = [.. _page.Take("./build.sh Connect --connect-as shop"), "--cluster-access", access];
        string[] ann = [.. _page.Take("./build.sh Connect --connect-as ann"), "--cluster-access", access];
        string[] postBookArgs = ["-H", "Content-Type: application/json", "-d", """{"title":"Emma"}"""];

        Assert.Contains("created", await CurlAsync(shop, "shop-books/_doc?refresh", postBookArgs));
        Assert.Contains("Emma", await CurlAsync(ann, "_search"));
        Assert.Contains("unauthorized for user [ann-a]", await CurlAsync(ann, "shop-books/_doc", postBookArgs));
    }

    [Fact]
    public async Task Name_OfSomebodyElse_IsNotTakenOver()
    {
        using var admin = await Lab.HttpAsync();
        await admin.PutAsJsonAsync("_security/user/wiki-b", new { password = Passwords.Make(), roles = Array.Empty<string>() });
        await RunAsync(_page.Take(ShopCommand));

        var wiki = await Lab.FailureOfAsync("Application --application-name wiki");
        var shop = await Lab.FailureOfAsync("Reader --reader-name shop --reader-indices *");

        Assert.Contains("somebody created a user of that name by hand", wiki.Summary);
        Assert.Contains("belongs to an application", shop.Summary);
    }

    [Fact]
    [NeedsProcess("TLS")]
    public async Task OwnCertificate_Deployed_IsServedOnceTheApplicationsKnowItsCa()
    {
        var (ca, task) = (new TeamCa(), await StartAsync("shop"));
        var infra = await Lab.OnClusterAsync((_, provisioned) => Task.FromResult(provisioned.Infra));
        var pem = ca.Issue([$"*.{infra.DiscoveryZone}", .. infra.Slots.Select(slot => slot.Address!)]);
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await new SecretStore(aws.Ssm, new()).WriteSecretAsync("/team/https", string.Join('\n', pem), overwrite: false, default);
        Lab.Copy.Configure(("InfraOptions", "httpsCertificate=/team/https"));

        var outcomes = await Lab.MustDeployAsync();
        Assert.Equal(StageResult.Unchanged, outcomes["RollService"].Result);
        Assert.Contains("restart the applications, then run ./build.sh Deploy --clients-restarted", outcomes["ProvisionInfra"].Next);
        await task.StartAsync();
        await Lab.MustAsync("Deploy --clients-restarted");

        using var teamCaClient = task.Client(ca.Root);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(teamCaClient));
        Assert.Contains("hello from", await task.RunAsync("python3", "hello.py"));
        Assert.Contains("hello from", await task.RunAsync("node", "hello.mjs"));
        Assert.Contains("https.crt", (await Lab.MustAsync("Curl /_ssl/certificates --cluster-access ssm")).Output);
        Assert.Empty(Lab.FilesWith(["PRIVATE KEY"]));
    }

    private async Task SamplesWithOnlyAKeyAsync()
    {
        await Lab.MustAsync("Application --application-name shop --login-key true");
        var task = new ApplicationTask(Lab, "shop");
        await task.ReadVariablesAsync();
        task.ForgetPassword();
        await RunSamplesAsync(task);
    }

    private static async Task RunSamplesAsync(ApplicationTask task)
    {
        Assert.Contains("hello from Python", await task.RunAsync("python3", "hello.py"));
        Assert.Contains("hello from JavaScript", await task.RunAsync("node", "hello.mjs"));
        Assert.Contains("hello from dotnet", await task.RunAsync("dotnet", "run", "hello.cs", "--disable-build-servers"));
    }

    private async Task<ApplicationTask> StartAsync(string name)
    {
        await RunAsync("Application", "--application-name", name);
        var task = new ApplicationTask(Lab, name);
        var started = await task.StartAsync();
        Assert.True(started.End == InstanceTaskEnd.Done, started.Reason);
        return task;
    }

    private Task<StageOutcome> RunAsync(params string[] command) => Lab.OutcomeOfAsync(command);

    /// <summary>Sends one request with the curl command that Connect prints.</summary>
    private Task<string> CurlAsync(string[] command, string path, params string[] curlArgs) => OpenPort.UseAsync(Lab, command, async port =>
    {
        var printed = port.Lines.Single(line => line.StartsWith("  curl"));
        var arguments = Page.Arguments(printed.Replace("'", "").Replace("_search?pretty", path));
        var curl = await ProcessRun.RunAsync(ProcessRun.Start("curl", Lab.Root, [.. arguments, .. curlArgs], null));
        return curl.Output;
    });

    private static async Task<HttpStatusCode> StatusAsync(HttpClient http, string request = "GET _search")
    {
        using var answer = await http.SendAsync(new(new HttpMethod(request.Split(' ')[0]), request.Split(' ')[1]));
        return answer.StatusCode;
    }
}
