using System.Net;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>What becomes of logins and API keys, on a cluster that runs.</summary>
internal static class ApiKeyTests
{
    private const string RestoreSecurity = "RestoreData --restore-features security";
    private const string KeyMaker = """{"cluster":["manage_own_api_key"]}""";

    public static readonly IReadOnlyList<ContainerTest> All =
    [
        new("ended-keys", "a key that a login made itself ends when the login is retired, disabled or removed", EndedKeysAsync),
        new("key-rights", "a shipper's key can only append, and changed rights reach it at the next Deploy", RightsAsync),
        new("key-rotation", "Elastic's Python client writes with a key while it is rotated, and no request is refused", RotationAsync),
        new("restored-keys", "a restore of security brings no ended key back, and names those that it lost", RestoredKeysAsync),
        new("foreign-logins", "after a restore of another cluster's security, its applications have logins here", ForeignLoginsAsync),
    ];

    private static async Task<Sight> EndedKeysAsync(TestLab lab, CancellationToken cancellation)
    {
        var logins = new LoginLab(lab, cancellation);
        var working = new List<string>();
        await logins.ExpectAsync(200, "the role", null, $"PUT /_security/role/key_maker {KeyMaker}");
        await logins.DeclareAsync("mail:\n  application: true\n  roles: [key_maker]\n");

        var key = await MakeAsync();
        await logins.RunAsync("Application --application-name mail --login-action rotate");
        await logins.RunAsync("Application --application-name mail --login-action retire");
        await LookAsync("retired");

        key = await MakeAsync();
        await logins.DeclareAsync(null);
        await LookAsync("disabled");

        await logins.RunAsync("Application --application-name mail");
        await logins.ExpectAsync(200, "the role", null, $"PUT /_security/role/quorum_application_mail {KeyMaker}");
        key = await MakeAsync();
        await logins.RunAsync("Application --application-name mail --login-action remove");
        await LookAsync("removed");

        Require(working.Count == 0, $"a key still works after its user was {string.Join(", ", working)}");
        return new("401 after each: retired, disabled, removed");

        async Task<string> MakeAsync()
        {
            var made = await logins.MakeKeyAsync("its-own", await logins.PasswordOfAsync("mail"));
            await logins.ExpectAsync(200, "the new key", made);
            return made;
        }

        async Task LookAsync(string fate)
        {
            if (await logins.StatusAsync(key) != HttpStatusCode.Unauthorized) working.Add(fate);
        }
    }

    private static async Task<Sight> RightsAsync(TestLab lab, CancellationToken cancellation)
    {
        var logins = new LoginLab(lab, cancellation);
        await logins.DeclareAsync("beat:\n  append: [\"lines-*\"]\n  api_key: 90d\n");
        var key = await logins.KeyOfAsync("beat");

        await logins.ExpectAsync(201, "appending", key, "PUT /lines-1/_create/1 {}");
        string[] refused =
        [
            "PUT /lines-1/_doc/1 {}", "GET /lines-1/_search", "DELETE /lines-1/_doc/1", "DELETE /lines-1", "POST /events-1/_doc {}",
            "GET /_security/user", """POST /_security/api_key {"name":"more"}""",
        ];
        foreach (var request in refused) await logins.ExpectAsync(403, request, key, request);

        await logins.DeclareAsync("beat:\n  append: [\"events-*\"]\n  api_key: 90d\n");
        await logins.ExpectAsync(201, "the new right", key, "POST /events-1/_doc {}");
        await logins.ExpectAsync(403, "the former right", key, "POST /lines-1/_doc {}");

        await logins.DeclareAsync(null);
        await logins.ExpectAsync(401, "the key of a disabled login", key);
        await logins.RunAsync("Shipper --shipper-name beat --login-action remove");
        await logins.ExpectAsync(200, "tidying up", null, "DELETE /lines-1,events-1");
        return new($"it appended, and {refused.Length} other requests got 403; the same key followed users.yml, and ended with its entry");
    }

    private static async Task<Sight> RotationAsync(TestLab lab, CancellationToken cancellation)
    {
        const string application = "Application --application-name feed";
        await PythonWriter.RequireClientAsync(cancellation);
        var logins = new LoginLab(lab, cancellation);
        await logins.RunAsync($"{application} --login-key true");
        var former = await logins.KeyOfAsync("feed");

        using var writer = await PythonWriter.StartAsync(lab, "feed", cancellation);
        await writer.AwaitWritesAsync();
        await logins.RunAsync($"{application} --login-action rotate");
        await writer.AwaitWritesAsync();
        await writer.RestartAsync();
        await logins.RunAsync($"{application} --login-action retire");
        await writer.AwaitWritesAsync();
        var result = await writer.StopAsync();

        Require(result.Refused == 0 && result.Found == result.Written, $"{result}");
        await logins.ExpectAsync(401, "the retired key", former);
        await logins.RunAsync($"{application} --login-action remove");
        return new($"elasticsearch-py {result.Client} wrote {result.Written} documents with two keys, all are there, and none was refused");
    }

    private static async Task<Sight> RestoredKeysAsync(TestLab lab, CancellationToken cancellation)
    {
        const string application = "Application --application-name news";
        var logins = new LoginLab(lab, cancellation);
        await logins.RunAsync($"{application} --login-key true");
        var retired = await logins.KeyOfAsync("news");
        var lasting = await logins.MakeKeyAsync("lasting");
        var leaked = await logins.MakeKeyAsync("leaked");
        await logins.RunAsync("Snapshot");

        await logins.RunAsync($"{application} --login-action rotate");
        await logins.RunAsync($"{application} --login-action retire");
        await logins.ExpectAsync(200, "invalidating", null, """DELETE /_security/api_key {"name":"leaked"}""");
        await logins.MakeKeyAsync("younger");
        var said = await logins.RunAsync(RestoreSecurity);

        await logins.ExpectAsync(401, "the retired key", retired);
        await logins.ExpectAsync(401, "the invalidated key", leaked);
        await logins.ExpectAsync(200, "the key that nobody ended", lasting);
        await logins.ExpectAsync(200, "the published key", await logins.KeyOfAsync("news"));
        Require(said.Contains("younger") && said.Contains("key of news"), $"the lost keys are not named: {said}");
        await logins.RunAsync($"{application} --login-action remove");
        return new("two ended keys get 401, two lost ones are named, and the published one works");
    }

    private static async Task<Sight> ForeignLoginsAsync(TestLab lab, CancellationToken cancellation)
    {
        const string application = "Application --application-name wiki", folder = "elsewhere";
        var logins = new LoginLab(lab, cancellation);
        await logins.RunAsync(application);
        var theirs = await logins.PasswordOfAsync("wiki");
        await logins.RunAsync("Snapshot");

        // From here on this cluster knows nothing of wiki, and the copy is another cluster's repository.
        var snapshots = lab.Settings.LocalSnapshotFolder;
        foreach (var file in Directory.GetFiles(snapshots, "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(Path.Combine(snapshots, folder, Path.GetRelativePath(snapshots, file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }
        await logins.RunAsync($"{application} --login-action remove");
        var said = await logins.RunAsync($"{RestoreSecurity} --restore-from {folder}/");
        Directory.Delete(Path.Combine(snapshots, folder), recursive: true);

        var ours = await logins.PasswordOfAsync("wiki");
        Require(ours is not null && said.Contains("wiki"), $"wiki has {(ours is null ? "no" : "a")} login, and the restore said: {said}");
        await logins.ExpectAsync(200, "the new login", ours, "GET /wiki-*/_search");
        await logins.ExpectAsync(401, "the other cluster's password", theirs);
        await logins.RunAsync($"{application} --login-action remove");
        return new("wiki is named, and has a new login with its rights");
    }
}
