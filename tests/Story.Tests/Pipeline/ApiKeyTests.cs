using Quorum.Commands.Inspect;
using Quorum.Commands.Operate;
using Quorum.Features.Smoke;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Stories;

namespace Quorum.Pipeline.Tests;

/// <summary>API keys, by the commands of their page. <see cref="LoginLawTests"/> has the sequences.</summary>
public sealed class ApiKeyTests : Story
{
    private static readonly string[] ByCommands = ["--cluster-access", "ssm"];

    private readonly Page _page = new("docs/api-keys.md");

    [Fact]
    [NeedsProcess("the sample programs")]
    public async Task Application_WithAKey_GetsItFromEcsAndTheSamplesUseIt()
    {
        using var logins = await Logins.OfAsync(Lab);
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
    public async Task Key_AfterRotateSecrets_WorksAndStillFollowsItsRights()
    {
        using var before = await Logins.OfAsync(Lab);
        await before.RunAsync(_page.Take("./build.sh Shipper --shipper-name filebeat --shipper-indices \"logs-*\" --login-key true"));
        var key = await before.KeyAsync("filebeat");

        await Lab.OnClusterAsync(
            (context, found) => new RotateSecretsCommand().RollOnAsync(context, found),
            Lab.Settings with { ClientsRestarted = true });

        using var after = await Logins.OfAsync(Lab);
        await after.RunAsync("Shipper", "--shipper-name", "filebeat", "--shipper-indices", "lines");
        Assert.Equal(201, await after.StatusAsync(key, "PUT /lines/_create/1", new { }));
        foreach (var request in new[] { "PUT /lines/_doc/1", "POST /lines/_search", "DELETE /lines/_doc/1", "POST /logs-a/_doc" })
            Assert.Equal((request, 403), (request, await after.StatusAsync(key, request, request[0] == 'P' ? new { } : null)));
    }

    [Fact]
    [NeedsProcess("the bastion's shell")]
    public async Task Key_ByRunCommand_IsNeverMadeButIsChangedAndEnded()
    {
        string[] shipper = ["Shipper", "--shipper-name", "quiet"];
        using var logins = await Logins.OfAsync(Lab);
        await RefusedAsync(logins.RunAsync([.. shipper, "--shipper-indices", "first", "--login-key", "true", .. ByCommands]));
        Assert.Null(await logins.PasswordAsync("quiet"));

        await logins.RunAsync([.. shipper, "--shipper-indices", "first", "--login-key", "true"]);
        var password = await logins.PasswordAsync("quiet");
        var key = await logins.KeyAsync("quiet");
        await RefusedAsync(logins.RunAsync([.. shipper, "--login-action", "rotate", .. ByCommands]));
        Assert.Equal(password, await logins.PasswordAsync("quiet"));

        logins.Declare("users.yml", "declared: {append: [first], api_key: true}");
        await RefusedAsync(logins.DeployAsync(ByCommands));
        logins.Declare("users.yml", null);
        Assert.Null(await logins.PasswordAsync("declared"));

        var byHand = new CurlRequest(HttpMethod.Post, "/_security/api_key", """{"name":"by-hand"}"""u8.ToArray());
        await RefusedAsync(Lab.OnClusterAsync(
            async (_, found) => await new CurlClient(found).ReadAsync(byHand, await found.LoginAsync(ClusterUse.Admin, default), default),
            Lab.By(ByCommands)));

        await logins.RunAsync([.. shipper, "--shipper-indices", "second", .. ByCommands]);
        Assert.Equal(201, await logins.StatusAsync(key, "POST /second/_doc", new { }));
        await logins.RunAsync([.. shipper, "--login-action", "remove", .. ByCommands]);
        Assert.Equal(401, await logins.StatusAsync(key));

        static async Task RefusedAsync(Task run) =>
            Assert.Contains("in its history", (await Assert.ThrowsAnyAsync<StageException>(() => run)).Message);
    }

    [Fact]
    public async Task Retire_AfterARotationThatDiedBeforeItPublishedItsKey_KeepsTheKeyThatClientsHave()
    {
        string[] application = ["Application", "--application-name", "wiki"];
        using var logins = await Logins.OfAsync(Lab);
        await logins.RunAsync([.. application, "--login-key", "true"]);
        var former = (await logins.KeyAsync("wiki"))!;
        var formerPair = (await logins.Store.ReadAsync(logins.Names.ApiKeyPair("wiki"), default))!;
        await logins.RunAsync([.. application, "--login-action", "rotate"]);
        var unpublished = await logins.KeyAsync("wiki");
        await logins.Store.WriteSecretAsync(logins.Names.ApiKeyPair("wiki"), formerPair, overwrite: true, default);
        await logins.Store.WriteSecretAsync(logins.Names.ApiKey("wiki"), former.Split(' ')[1], overwrite: true, default);

        var refusal = await Assert.ThrowsAsync<StageException>(() => logins.RunAsync([.. application, "--login-action", "retire"]));

        Assert.StartsWith("Nothing was retired", refusal.Message);
        var present = await logins.KeyAsync("wiki");
        Assert.Equal((200, 200), (await logins.StatusAsync(former), await logins.StatusAsync(present)));
        Assert.Equal(401, await logins.StatusAsync(unpublished));
        await logins.RunAsync([.. application, "--login-action", "retire"]);
        Assert.Equal((401, 200), (await logins.StatusAsync(former), await logins.StatusAsync(present)));
    }

    [Fact]
    public async Task Key_ThatExpiresOrWasInvalidated_IsWarnedOfAndDeployReplacesIt()
    {
        using var logins = await Logins.OfAsync(Lab);
        await logins.RunAsync("Application", "--application-name", "news", "--login-key", "90d");
        Assert.DoesNotContain("news", Logins.Warnings((await Lab.SmokeAsync()).Outcome));

        var later = Lab.Clock.Now.AddDays(70);
        var smoke = await Lab.OnClusterAsync(async (_, found) =>
            await KeyExpiry.WarningsAsync(await found.ClientAsync(ClusterUse.Smoke, default), later, default));
        Assert.Matches("the API key of news expires on .*Application --application-name news --login-action rotate", Assert.Single(smoke));

        await logins.StatusAsync(await logins.SuperuserAsync(), "DELETE /_security/api_key", new { name = "news-a" });
        Assert.Contains("news has no API key that works", Logins.Warnings((await Lab.SmokeAsync()).Outcome));

        Assert.Contains("the API key of news was invalidated", Logins.Warnings(await logins.DeployAsync()));
        Assert.Equal(200, await logins.StatusAsync(await logins.KeyAsync("news")));
        Assert.Equal(StageResult.Unchanged, (await logins.DeployAsync()).Result);
    }

    [Fact]
    public async Task Key_OfALoginWhoseRolesAreGone_HasNoRights()
    {
        using var logins = await Logins.OfAsync(Lab);
        await logins.RunAsync("Application", "--application-name", "blog", "--login-key", "true");
        await logins.StatusAsync(await logins.SuperuserAsync(), "DELETE /_security/role/quorum_application_blog");

        await logins.DeployAsync();

        Assert.Equal(403, await logins.StatusAsync(await logins.KeyAsync("blog"), "GET /"));
    }

    [Fact]
    public async Task Restore_InterruptedAndTakenUpAgain_BringsNoEndedKeyOrLoginBack()
    {
        string[] restore = ["--restore-features", "security"];
        using var logins = await Logins.OfAsync(Lab);
        var superuser = await logins.SuperuserAsync();
        var lasting = await logins.MakeKeyAsync(superuser, "lasting");
        var leaked = await logins.MakeKeyAsync(superuser, "leaked");
        logins.Declare("users.yml", "gone: {application: true, api_key: true}");
        await logins.DeployAsync();
        string?[] ended = [leaked, await logins.PasswordAsync("gone"), await logins.KeyAsync("gone")];
        await logins.SnapshotAsync();
        logins.Declare("users.yml", null);
        await logins.DeployAsync();
        await logins.StatusAsync(superuser, "DELETE /_security/api_key", new { name = "leaked" });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Lab.RestoreAsync(restore, progress: Recovery.EndsAt("features")));
        var outcome = await Lab.RestoreAsync(restore);

        Assert.Equal(200, await logins.StatusAsync(lasting));
        foreach (var credential in ended) Assert.Equal(401, await logins.StatusAsync(credential));
        Assert.Null(await logins.KeyAsync("gone"));
        Assert.Contains("were ended: leaked of elastic", Logins.Warnings(outcome));
    }

    [Fact]
    public async Task Restore_FromAnotherCluster_GivesItsLoginsNewSecretsAndNamesThem()
    {
        using var logins = await Logins.OfAsync(Lab);
        await logins.RunAsync("Shipper", "--shipper-name", "moved", "--shipper-indices", "theirs", "--login-key", "true");
        string?[] theirs = [await logins.PasswordAsync("moved"), await logins.KeyAsync("moved")];
        await logins.SnapshotAsync();
        var snapshots = Lab.Settings.LocalSnapshotFolder;
        var copy = Directory.CreateDirectory(Path.Combine(snapshots, "other"));
        foreach (var file in Directory.GetFiles(snapshots)) File.Copy(file, Path.Combine(copy.FullName, Path.GetFileName(file)));
        await logins.RunAsync("Shipper", "--shipper-name", "moved", "--login-action", "remove");

        var outcome = await Lab.RestoreAsync(["--restore-features", "security", "--restore-from", "other/"]);

        Assert.Matches("moved came from another cluster.*Shipper --shipper-name moved", Logins.Warnings(outcome));
        foreach (var credential in theirs) Assert.Equal(401, await logins.StatusAsync(credential));
        Assert.Equal(201, await logins.StatusAsync(await logins.PasswordAsync("moved"), "POST /theirs/_doc", new { }));
        Assert.Equal(201, await logins.StatusAsync(await logins.KeyAsync("moved"), "POST /theirs/_doc", new { }));
    }
}
