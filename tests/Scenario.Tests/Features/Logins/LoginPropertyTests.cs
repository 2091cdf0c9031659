using Quorum.Features.Logins;
using Quorum.Foundation;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>
/// Property: after any sequence of commands, a password or API key works exactly if it was published and not revoked, and it has the
/// login's current permissions. A seed shuffles the commands. After each command, the test tries every credential that ever existed.
/// </summary>
public sealed class LoginPropertyTests(ITestOutputHelper output) : LabScenario
{
    private const int SeedCount = 3;

    private static readonly string[] Indices = ["red", "green", "blue"];

    private readonly List<Credential> _credentials = [];
    private readonly List<(string Name, int Step)> _snapshots = [];
    private readonly HashSet<string> _executedCommands = [];
    private LabLogins _logins = null!;
    private Random _random = null!;
    private int _step;

    private enum Kind { Password, Key, OwnKey }

    public static IEnumerable<TheoryDataRow<int>> Seeds => Enumerable.Range(1, SeedCount).Select(seed =>
        new TheoryDataRow<int>(seed).WithTrait(Tier.Name, Tier.EveryNth(Tier.EveryCommit, seed - 1, SeedCount)));

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Logins_AfterAnySequence_WorkExactlyWhilePublishedAndWithCurrentPermissions(int seed)
    {
        using var logins = _logins = await LabLogins.CreateAsync(Lab);
        _random = new(seed);
        Login[] allLogins = [new($"beat{seed}", isDeclared: false), new($"feed{seed}", isDeclared: true)];
        Func<Login, Task<bool>>[] commands =
        [
            RotateAsync, RotateAsync, RetireAsync, RetireAsync, ChangePermissionsAsync, ChangePermissionsAsync, ToggleKeyAsync,
            CreateOwnKeyAsync,
            CreateOwnKeyAsync, DisableAsync, RemoveAsync, RotateSecretsAsync, SnapshotAsync, RestoreAsync, RestoreAsync,
        ];
        var shuffled = commands.Concat(commands).ToArray();
        _random.Shuffle(shuffled);

        foreach (var login in allLogins) await RunAsync(CreateAsync, login);
        await RunAsync(SnapshotAsync, allLogins[0]);
        foreach (var command in shuffled)
        {
            _random.Shuffle(allLogins);
            if (!await RunAsync(command, allLogins[0])) await RunAsync(command, allLogins[1]);
            foreach (var login in allLogins.Where(_ => _random.Next(2) == 0)) await RunAsync(CreateAsync, login);
        }
        foreach (var login in allLogins) await RunAsync(RemoveAsync, login);

        Assert.Empty(commands.Select(command => command.Method.Name).Except(_executedCommands));
        Assert.DoesNotContain(_credentials, credential => credential.Works);

        async Task<bool> RunAsync(Func<Login, Task<bool>> command, Login login)
        {
            _step++;
            if (!await command(login)) return false;

            _executedCommands.Add(command.Method.Name);
            output.WriteLine($"{_step}: {command.Method.Name} {login.Name}");
            foreach (var each in allLogins) await CheckPublishedAsync(each);
            await Task.WhenAll(_credentials.Select(CheckAsync));
            return true;
        }
    }

    // Each command returns false if it does not apply to the login's current state.
    private async Task<bool> CreateAsync(Login login)
    {
        if (login.IsEnabled) return false;

        login.Generation++;
        MarkRevoked(login, _ => true);
        login.Exists = login.IsEnabled = true;
        login.WantsKey = _random.Next(4) > 0;
        await ApplyAsync(login);
        return true;
    }

    private async Task<bool> RotateAsync(Login login)
    {
        if (!login.IsEnabled || login.HasPreviousPassword) return false;

        await _logins.RunAsync([.. login.Command, "--login-action", "rotate"]);
        login.Generation++;
        login.HasPreviousPassword = true;
        return true;
    }

    private async Task<bool> RetireAsync(Login login)
    {
        if (!login.IsEnabled) return false;

        var outcome = await _logins.RunAsync([.. login.Command, "--login-action", "retire"]);
        Assert.Equal(login.HasPreviousPassword, outcome.Result == StageResult.Changed);
        MarkRevoked(login, credential => credential.Generation < login.Generation);
        login.HasPreviousPassword = false;
        return true;
    }

    private async Task<bool> ChangePermissionsAsync(Login login)
    {
        if (!login.IsEnabled) return false;

        login.Index = Indices.Where(index => index != login.Index).ElementAt(_random.Next(2));
        await ApplyAsync(login);
        return true;
    }

    private async Task<bool> ToggleKeyAsync(Login login)
    {
        if (!login.IsEnabled) return false;

        login.WantsKey = !login.WantsKey;
        await ApplyAsync(login);
        MarkRevoked(login, credential => credential.Kind == Kind.Key);
        return true;
    }

    private async Task<bool> CreateOwnKeyAsync(Login login)
    {
        if (!login.IsEnabled || !login.IsDeclared) return false;

        var key = await _logins.CreateKeyAsync((await _logins.BasicAuthAsync(login.Name))!, $"own-{_step}");
        _credentials.Add(new(login, Kind.OwnKey, key, login.Generation, _step));
        return true;
    }

    private async Task<bool> DisableAsync(Login login)
    {
        if (!login.IsEnabled || !login.IsDeclared) return false;

        _logins.Declare("users.yml", null);
        await _logins.ApplyDeclarationsAsync(allow: [$"login-{login.Name}"]);
        login.IsEnabled = false;
        MarkRevoked(login, credential => credential.Kind != Kind.Password);
        return true;
    }

    private async Task<bool> RemoveAsync(Login login)
    {
        if (!login.Exists) return false;

        await DisableAsync(login);
        await _logins.RunAsync([.. login.Command, "--login-action", "remove"]);
        login.Exists = login.IsEnabled = login.HasPreviousPassword = false;
        MarkRevoked(login, _ => true);
        return true;
    }

    // Runs only the user changes of RotateSecrets, because its rolls are slow. ApiKeyTests runs the complete command once.
    private Task<bool> RotateSecretsAsync(Login _) => Lab.OnClusterAsync(async (_, cluster) =>
    {
        var nodes = await cluster.NodesAsync(default);
        var users = cluster.Secrets.Users(login => cluster.Connect(login, nodes));
        await users.RotateAsync([], default);
        await users.RetireAsync(default);
        return true;
    });

    private async Task<bool> SnapshotAsync(Login _)
    {
        _snapshots.Add((await _logins.SnapshotAsync(), _step));
        return true;
    }

    private async Task<bool> RestoreAsync(Login _)
    {
        var snapshot = _snapshots[_random.Next(_snapshots.Count)];
        var outcome = await Lab.RestoreAsync(["--restore-features", "security", "--restore-snapshot", snapshot.Name]);

        foreach (var lost in _credentials.Where(each => each.Works && each.Kind != Kind.Password && each.Step > snapshot.Step))
        {
            Assert.Contains(lost.Kind == Kind.OwnKey ? $"own-{lost.Step} (id" : $"key of {lost.Login.Name}", LabLogins.Warnings(outcome));
            lost.IsRevoked = true;
        }
        return true;
    }

    /// <summary>
    /// Applies the login's settings. A declared login gets its index permissions from a separate role, so they can change without an edit
    /// to users.yml.
    /// </summary>
    private async Task ApplyAsync(Login login)
    {
        var key = login.WantsKey ? "true" : "false";
        if (!login.IsDeclared)
        {
            await _logins.RunAsync([.. login.Command, "--shipper-indices", login.Index, "--login-key", key]);
            return;
        }
        _logins.Declare("users.yml", $"{login.Name}: {{append: [unused], roles: [writer], api_key: {key}}}");
        _logins.Declare(
            "roles/writer.yml", $"{{cluster: [manage_own_api_key], indices: [{{names: [{login.Index}], privileges: [all]}}]}}");
        await _logins.ApplyDeclarationsAsync();
    }

    private void MarkRevoked(Login login, Func<Credential, bool> predicate)
    {
        foreach (var credential in _credentials.Where(each => each.Login == login && predicate(each))) credential.IsRevoked = true;
    }

    /// <summary>
    /// Asserts that a new credential appears in SSM only if the login's current generation has none, and that no credential is reused.
    /// </summary>
    private async Task CheckPublishedAsync(Login login)
    {
        Check(Kind.Password, login.Exists, await _logins.BasicAuthAsync(login.Name));
        Check(Kind.Key, login.IsEnabled && login.WantsKey, await _logins.KeyAsync(login.Name));

        void Check(Kind kind, bool isExpected, string? published)
        {
            var sameKind = _credentials.FindAll(each => each.Login == login && each.Kind == kind);
            var current = sameKind.SingleOrDefault(each => each.Generation == login.Generation && !each.IsRevoked);
            Assert.True(isExpected == published is not null, $"step {_step}: SSM has {(isExpected ? "no" : "a")} {kind} of {login.Name}");
            if (published is null || published == current?.Header) return;

            Assert.True(current is null, $"step {_step}: the {kind} of {login.Name} was replaced without a cause");
            Assert.DoesNotContain(sameKind, each => each.Header == published);
            _credentials.Add(new(login, kind, published, login.Generation, _step));
        }
    }

    private async Task CheckAsync(Credential credential)
    {
        var label = $"step {_step}: the {credential.Kind} of {credential.Login.Name} from step {credential.Step}";
        Assert.Equal((label, credential.Works ? 200 : 401), (label, await _logins.StatusAsync(credential.Header)));

        // A key that a login created itself keeps its original permissions, because only its owner could change them.
        if (!credential.Works || credential.Kind == Kind.OwnKey) return;
        foreach (var index in Indices)
        {
            var status = await _logins.StatusAsync(credential.Header, $"POST /{index}/_doc", new { });
            Assert.Equal((label, index, index == credential.Login.Index ? 201 : 403), (label, index, status));
        }
    }

    private sealed class Login(string name, bool isDeclared)
    {
        public string Name => name;

        public bool IsDeclared => isDeclared;

        public string[] Command => ["Shipper", "--shipper-name", name];

        public bool Exists { get; set; }

        public bool IsEnabled { get; set; }

        public bool WantsKey { get; set; }

        public bool HasPreviousPassword { get; set; }

        public string Index { get; set; } = Indices[0];

        /// <summary>The number of passwords that the login has had.</summary>
        public int Generation { get; set; }
    }

    /// <param name="Step">The step in which the credential was created.</param>
    private sealed record Credential(Login Login, Kind Kind, string Header, int Generation, int Step)
    {
        public bool IsRevoked { get; set; }

        public bool Works => !IsRevoked && Login.IsEnabled;
    }
}
