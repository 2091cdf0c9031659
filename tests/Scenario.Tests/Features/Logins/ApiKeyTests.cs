using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Inspection;
using Quorum.Features.Logins;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Roll;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>Tests API keys with the documented commands. <see cref="LoginPropertyTests"/> covers random sequences of commands.</summary>
public sealed class ApiKeyTests : LabScenario
{
    internal static readonly EndToEndTest[] EndToEndCases =
    [
        EndToEndTest.Of<ApiKeyTests>("ended-keys", "a key that a login made itself ends when the login is retired, disabled or removed",
            scenario => scenario.Key_ThatALoginCreatedItself_IsRevokedWithTheLogin()),
        EndToEndTest.Of<ApiKeyTests>("key-rights", "a shipper's key can only append, and changed rights reach it at the next Deploy",
            scenario => scenario.Key_OfADeclaredShipper_OnlyAppendsAndFollowsItsEntry()),
        new("key-rotation", "Elastic's Python client writes with a key while it is rotated, and no request is refused", RotationAsync),
        EndToEndTest.Of<ApiKeyTests>("restored-keys", "a restore of security brings no ended key back, and names those that it lost",
            scenario => scenario.Restore_OlderThanSomeKeys_NamesThemAndBringsNoRevokedOneBack()),
        EndToEndTest.Of<ApiKeyTests>("foreign-logins", "after a restore of another cluster's security, its applications have logins here",
            scenario => scenario.Restore_FromAnotherCluster_GivesItsLoginsNewSecretsAndNamesThem()),
    ];

    private static readonly string[] SsmAccessOptions = ["--cluster-access", "ssm"];

    private readonly Page _page = new("docs/guides/api-keys.md");

    [Fact]
    [NeedsProcess("the sample programs")]
    public async Task Application_WithAKey_GetsItFromEcsAndTheSamplesUseIt()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await logins.RunAsync(_page.Take("./build.sh Application --application-name shop --login-key true"));
        var key = (await logins.KeyAsync("shop"))!;

        Assert.Equal(StageResult.Unchanged, (await logins.RunAsync("Application", "--application-name", "shop")).Result);
        Assert.Equal(key, await logins.KeyAsync("shop"));

        var task = new ApplicationTask(Lab, "shop");
        var started = await task.StartAsync();
        Assert.True(started.End == InstanceTaskEnd.Done, started.Reason);
        task.ForgetPassword();
        Assert.Contains("hello from Python", await task.RunAsync("python3", "hello.py"));
        Assert.Contains("hello from JavaScript", await task.RunAsync("node", "hello.mjs"));

        foreach (var request in new[] { "PUT /blog", "GET /_security/user", "POST /_security/api_key" })
            Assert.Equal((request, 403), (request, await logins.StatusAsync(key, request)));
        Assert.Empty(Lab.FilesWith([key.Split(' ')[1], (await logins.Store.ReadAsync(logins.Names.ApiKeyPair("shop"), default))!]));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Key_AfterRotateSecrets_WorksAndStillFollowsItsPermissions()
    {
        using var loginsBefore = await LabLogins.CreateAsync(Lab);
        var page = new Page("docs/guides/log-shippers.md");
        await loginsBefore.RunAsync(page.Take("./build.sh Shipper --shipper-name filebeat --shipper-indices \"logs-*\" --login-key true"));
        var key = await loginsBefore.KeyAsync("filebeat");

        await Lab.MustAsync("RotateSecrets --clients-restarted");

        using var loginsAfter = await LabLogins.CreateAsync(Lab);
        await loginsAfter.RunAsync("Shipper", "--shipper-name", "filebeat", "--shipper-indices", "lines");
        Assert.Equal(201, await loginsAfter.StatusAsync(key, "PUT /lines/_create/1", new { }));
        foreach (var request in new[] { "PUT /lines/_doc/1", "POST /lines/_search", "DELETE /lines/_doc/1", "POST /logs-a/_doc" })
            Assert.Equal((request, 403), (request, await loginsAfter.StatusAsync(key, request, request[0] == 'P' ? new { } : null)));
    }

    [Fact]
    [NeedsProcess("the bastion's shell", Tier.Scheduled)]
    public async Task Key_ByRunCommand_IsNeverCreatedButIsChangedAndRevoked()
    {
        string[] shipper = ["Shipper", "--shipper-name", "quiet"];
        using var logins = await LabLogins.CreateAsync(Lab);
        await ExpectRefusalBySsmAsync([.. shipper, "--shipper-indices", "first", "--login-key", "true"]);
        Assert.Null(await logins.BasicAuthAsync("quiet"));

        await logins.RunAsync([.. shipper, "--shipper-indices", "first", "--login-key", "true"]);
        var password = await logins.BasicAuthAsync("quiet");
        var key = await logins.KeyAsync("quiet");
        await ExpectRefusalBySsmAsync([.. shipper, "--login-action", "rotate"]);
        Assert.Equal(password, await logins.BasicAuthAsync("quiet"));

        logins.Declare("users.yml", "declared: {append: [first], api_key: true}");
        await ExpectRefusalAsync(logins.ApplyDeclarationsAsync(access: "ssm"));
        logins.Declare("users.yml", null);
        Assert.Null(await logins.BasicAuthAsync("declared"));

        var byHand = new CurlRequest(HttpMethod.Post, "/_security/api_key", """{"name":"by-hand"}"""u8.ToArray());
        await ExpectRefusalAsync(Lab.OnClusterAsync(
            async (_, cluster) =>
                await new CurlClient(cluster).ReadAsync(byHand, await cluster.LoginAsync(ClusterUse.Admin, default), default),
            Lab.Settings with { Access = "ssm" }));

        await logins.RunAsync([.. shipper, "--shipper-indices", "second", .. SsmAccessOptions]);
        Assert.Equal(201, await logins.StatusAsync(key, "POST /second/_doc", new { }));
        await logins.RunAsync([.. shipper, "--login-action", "remove", .. SsmAccessOptions]);
        Assert.Equal(401, await logins.StatusAsync(key));

        async Task ExpectRefusalBySsmAsync(string[] command) =>
            Assert.Contains("in its history", (await Lab.FailureOfAsync([.. command, .. SsmAccessOptions])).Summary);

        static async Task ExpectRefusalAsync(Task run) =>
            Assert.Contains("in its history", (await Assert.ThrowsAnyAsync<StageException>(() => run)).Message);
    }

    [Fact]
    public async Task Retire_AfterARotationThatDiedBeforeItPublishedItsKey_KeepsTheKeyThatClientsHave()
    {
        string[] application = ["Application", "--application-name", "wiki"];
        using var logins = await LabLogins.CreateAsync(Lab);
        await logins.RunAsync([.. application, "--login-key", "true"]);
        var previousKey = (await logins.KeyAsync("wiki"))!;
        var formerPair = (await logins.Store.ReadAsync(logins.Names.ApiKeyPair("wiki"), default))!;
        await logins.RunAsync([.. application, "--login-action", "rotate"]);
        var unpublished = await logins.KeyAsync("wiki");
        await logins.Store.WriteSecretAsync(logins.Names.ApiKeyPair("wiki"), formerPair, overwrite: true, default);
        await logins.Store.WriteSecretAsync(logins.Names.ApiKey("wiki"), previousKey.Split(' ')[1], overwrite: true, default);

        var refusal = await Lab.FailureOfAsync([.. application, "--login-action", "retire"]);

        Assert.Matches("^The previous login of [^ ]+ was not deleted", refusal.Summary);
        var currentKey = await logins.KeyAsync("wiki");
        Assert.Equal((200, 200), (await logins.StatusAsync(previousKey), await logins.StatusAsync(currentKey)));
        Assert.Equal(401, await logins.StatusAsync(unpublished));
        await logins.RunAsync([.. application, "--login-action", "retire"]);
        Assert.Equal((401, 200), (await logins.StatusAsync(previousKey), await logins.StatusAsync(currentKey)));
    }

    [Fact]
    public async Task Key_ThatExpiresOrWasInvalidated_IsWarnedOfAndDeployReplacesIt()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await logins.RunAsync("Application", "--application-name", "news", "--login-key", "90d");
        Assert.DoesNotContain("news", LabLogins.Warnings(await Lab.OutcomeOfAsync("Smoke")));

        var later = Lab.Clock.Now.AddDays(70);
        var expiries = await Lab.OnClusterAsync(async (_, cluster) =>
            await KeyExpiries.ReadAsync(await cluster.ClientAsync(ClusterUse.Smoke, default), later, default));
        var list = new ExpiryList(later, expiries, ReadErrors: []);
        Assert.Matches("^the API key of news expires on .*Application --application-name news --login-action rotate", list.IssueText);

        await logins.StatusAsync(await logins.SuperuserAuthAsync(), "DELETE /_security/api_key", new { name = "news-a" });
        Assert.Contains("the API key of news does not work (it was invalidated)", LabLogins.Warnings(await Lab.OutcomeOfAsync("Smoke")));

        Assert.Contains("the API key of news was invalidated", LabLogins.Warnings(await logins.ApplyDeclarationsAsync()));
        Assert.Equal(200, await logins.StatusAsync(await logins.KeyAsync("news")));
        Assert.Equal(StageResult.Unchanged, (await logins.ApplyDeclarationsAsync()).Result);
    }

    [Fact]
    public async Task Key_OfALoginWhoseRolesAreGone_HasNoPermissions()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await logins.RunAsync("Application", "--application-name", "blog", "--login-key", "true");
        await logins.StatusAsync(await logins.SuperuserAuthAsync(), "DELETE /_security/role/quorum_application_blog");

        await logins.ApplyDeclarationsAsync();

        Assert.Equal(403, await logins.StatusAsync(await logins.KeyAsync("blog"), "GET /"));
    }

    [Fact]
    public async Task Restore_InterruptedAndTakenUpAgain_BringsNoRevokedKeyOrLoginBack()
    {
        string[] restore = ["--restore-features", "security"];
        using var logins = await LabLogins.CreateAsync(Lab);
        var superuser = await logins.SuperuserAuthAsync();
        var permanentKey = await logins.CreateKeyAsync(superuser, "lasting");
        var leaked = await logins.CreateKeyAsync(superuser, "leaked");
        logins.Declare("users.yml", "gone: {application: true, api_key: true}");
        await logins.ApplyDeclarationsAsync();
        string?[] revokedCredentials = [leaked, await logins.BasicAuthAsync("gone"), await logins.KeyAsync("gone")];
        await logins.SnapshotAsync();
        logins.Declare("users.yml", null);
        await logins.ApplyDeclarationsAsync(allow: ["login-gone"]);
        await logins.StatusAsync(superuser, "DELETE /_security/api_key", new { name = "leaked" });

        await Lab.InterruptAtAsync(["RestoreData", .. restore], "features");
        var outcome = await Lab.RestoreAsync(restore);

        Assert.Equal(200, await logins.StatusAsync(permanentKey));
        foreach (var credential in revokedCredentials) Assert.Equal(401, await logins.StatusAsync(credential));
        Assert.Null(await logins.KeyAsync("gone"));
        Assert.Matches(@"has invalidated them again: leaked \(id \S+, owned by Elasticsearch user elastic\)", LabLogins.Warnings(outcome));
    }

    [Fact]
    public async Task Restore_FromAnotherCluster_GivesItsLoginsNewSecretsAndNamesThem()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await logins.RunAsync("Shipper", "--shipper-name", "moved", "--shipper-indices", "theirs", "--login-key", "true");
        await logins.RunAsync("Application", "--application-name", "wiki");
        string?[] oldSecrets = [await logins.BasicAuthAsync("moved"), await logins.KeyAsync("moved"), await logins.BasicAuthAsync("wiki")];
        await logins.SnapshotAsync();
        var copy = Lab.CopySnapshots("other");
        await logins.RunAsync("Application", "--application-name", "wiki", "--login-action", "remove");
        await logins.RunAsync("Shipper", "--shipper-name", "moved", "--login-action", "remove");

        var outcome = await Lab.RestoreAsync(["--restore-features", "security", "--restore-from", "other/"]);
        Directory.Delete(copy, recursive: true);

        Assert.Contains("wiki", LabLogins.Warnings(outcome));
        Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync("wiki"), "GET /wiki-*/_search"));
        Assert.Matches("moved was restored from another cluster.*Shipper --shipper-name moved", LabLogins.Warnings(outcome));
        foreach (var credential in oldSecrets) Assert.Equal(401, await logins.StatusAsync(credential));
        Assert.Equal(201, await logins.StatusAsync(await logins.BasicAuthAsync("moved"), "POST /theirs/_doc", new { }));
        Assert.Equal(201, await logins.StatusAsync(await logins.KeyAsync("moved"), "POST /theirs/_doc", new { }));
    }

    [Fact]
    public async Task Restore_OlderThanSomeKeys_NamesThemAndBringsNoRevokedOneBack()
    {
        const string application = "Application --application-name news";
        using var logins = await LabLogins.CreateAsync(Lab);
        var superuser = await logins.SuperuserAuthAsync();
        await Lab.MustAsync($"{application} --login-key true");
        var permanentKey = await logins.CreateKeyAsync(superuser, "lasting");
        string?[] revokedCredentials = [await logins.KeyAsync("news"), await logins.CreateKeyAsync(superuser, "leaked")];
        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync($"{application} --login-action rotate");
        await Lab.MustAsync($"{application} --login-action retire");
        await Lab.SendAsync("DELETE", "/_security/api_key", """{"name":"leaked"}""");
        await logins.CreateKeyAsync(superuser, "younger");

        var restore = await Lab.MustAsync("RestoreData --restore-features security");

        foreach (var key in revokedCredentials) Assert.Equal(401, await logins.StatusAsync(key));
        Assert.Equal(200, await logins.StatusAsync(permanentKey));
        Assert.Equal(200, await logins.StatusAsync(await logins.KeyAsync("news")));
        Assert.Contains("younger", restore.Output);
        Assert.Contains("key of news", restore.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Key_ThatALoginCreatedItself_IsRevokedWithTheLogin()
    {
        const string application = "Application --application-name mail", keyCreator = """{"cluster":["manage_own_api_key"]}""";
        using var logins = await LabLogins.CreateAsync(Lab);
        await Lab.PutAsync("/_security/role/key_maker", keyCreator);
        logins.Declare("users.yml", "mail: {application: true, roles: [key_maker]}");
        await Lab.MustAsync("Deploy");
        await AssertKeyRevokedByAsync($"{application} --login-action rotate", $"{application} --login-action retire");

        logins.Declare("users.yml", null);
        await AssertKeyRevokedByAsync("Deploy --allow login-mail");

        await Lab.MustAsync(application);
        await Lab.PutAsync("/_security/role/quorum_application_mail", keyCreator);
        await AssertKeyRevokedByAsync($"{application} --login-action remove");

        async Task AssertKeyRevokedByAsync(params string[] commands)
        {
            var key = await logins.CreateKeyAsync((await logins.BasicAuthAsync("mail"))!, "its-own");
            Assert.Equal(200, await logins.StatusAsync(key));
            foreach (var command in commands) await Lab.MustAsync(command);
            Assert.Equal((commands[^1], 401), (commands[^1], await logins.StatusAsync(key)));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Key_OfADeclaredShipper_OnlyAppendsAndFollowsItsEntry()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync("beat: {append: ['lines-*'], api_key: 90d}");
        var key = await logins.KeyAsync("beat");

        await ExpectAsync(201, "PUT /lines-1/_create/1");
        await ExpectAsync(403, "PUT /lines-1/_doc/1", "GET /lines-1/_search", "DELETE /lines-1/_doc/1", "DELETE /lines-1");
        await ExpectAsync(403, "POST /events-1/_doc", "GET /_security/user");
        Assert.Equal(403, await logins.StatusAsync(key, "POST /_security/api_key", new { name = "more" }));

        await DeployAsync("beat: {append: ['events-*'], api_key: 90d}");
        await ExpectAsync(201, "POST /events-1/_doc");
        await ExpectAsync(403, "POST /lines-1/_doc");

        await DeployAsync(users: null);
        Assert.Equal(401, await logins.StatusAsync(key));
        await Lab.MustAsync("Shipper --shipper-name beat --login-action remove");
        await Lab.SendAsync("DELETE", "/lines-1,events-1");

        Task DeployAsync(string? users)
        {
            logins.Declare("users.yml", users);
            return Lab.MustAsync(users is null ? "Deploy --allow login-beat" : "Deploy");
        }

        async Task ExpectAsync(int status, params string[] requests)
        {
            foreach (var request in requests)
                Assert.Equal((request, status), (request, await logins.StatusAsync(key, request, request[0] == 'P' ? new { } : null)));
        }
    }

    private static async Task<EndToEndResult> RotationAsync(Lab lab)
    {
        const string application = "Application --application-name feed";
        using var logins = await LabLogins.CreateAsync(lab);
        await lab.MustAsync($"{application} --login-key true");
        var previousKey = await logins.KeyAsync("feed");

        using var writer = await PythonWriter.StartAsync(lab, "feed");
        await writer.AwaitWritesAsync();
        await lab.MustAsync($"{application} --login-action rotate");
        await writer.AwaitWritesAsync();
        await writer.RestartAsync();
        await lab.MustAsync($"{application} --login-action retire");
        await writer.AwaitWritesAsync();
        var result = await writer.StopAsync();

        Assert.True(result.Refused == 0 && result.Found == result.Written, $"{result}");
        Assert.Equal(401, await logins.StatusAsync(previousKey));
        await lab.MustAsync($"{application} --login-action remove");
        return new($"elasticsearch-py {result.Client} wrote {result.Written} documents with two keys, all are there, and none was refused");
    }
}
