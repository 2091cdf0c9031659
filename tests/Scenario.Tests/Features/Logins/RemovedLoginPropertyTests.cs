using System.Text.Json.Nodes;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>
/// Property: after any sequence of pushes, reverts, older commits, refused jobs, rollbacks and restores, the credentials of a login that
/// was removed do not work. Its partner: a login that was never removed works with the credentials that SSM now has.
/// </summary>
public sealed class RemovedLoginPropertyTests(ITestOutputHelper output) : LabScenario
{
    private const int SeedCount = 4;
    private const string BrokenFile = "cluster/ilm/broken.json", Consent = "--allow login-shop+login-feed";

    private static readonly string[] Programs = ["shop", "feed"], NeverRemoved = ["boss", "till"];

    private static readonly Dictionary<string, string> Entries = new()
    {
        ["boss"] = """{"read":["shop-*"]}""",
        ["till"] = """{"application":true,"api_key":true}""",
        ["max"] = """{"roles":["superuser"],"api_key":true}""",
        ["ada"] = """{"read":["shop-*"],"own_password":true}""",
        ["shop"] = """{"application":true,"api_key":true}""",
        ["feed"] = """{"roles":["viewer"],"program":true}""",
    };

    private readonly Dictionary<string, string> _loginsByCredential = [];
    private readonly HashSet<string> _revoked = [];

    /// <summary>The logins that were deployed, and that no run was entitled to remove since.</summary>
    private readonly HashSet<string> _working = [];

    private readonly List<string> _commits = [], _snapshots = [];
    private LabLogins _logins = null!;
    private Random _random = null!;

    public static IEnumerable<TheoryDataRow<int>> Cases => Enumerable.Range(0, SeedCount).Select(number =>
        new TheoryDataRow<int>(number).WithTrait(Tier.Name, Tier.EveryNth(Tier.EveryCommit, number, SeedCount)));

    private SimulatedTeam Team => new(Lab);

    private JsonObject Declared => JsonNode.Parse(File.ReadAllText(Lab.PathOf(SimulatedTeam.Users)))!.AsObject();

    internal override Shape Shape => SimulatedTeam.StartShape;

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Credentials_AfterAnySequence_WorkOnlyIfTheirLoginWasNotRemoved(int number)
    {
        using var logins = _logins = await LabLogins.CreateAsync(Lab);
        _random = new((int)SampleSeed.Value ^ (number << 16));
        Func<Task>[] steps =
        [
            PushAsync, PushAsync, PushAsync, PushAsync, PushAsync, RevertAsync, RevertAsync, DeployOlderCommitAsync, PushRefusedFileAsync,
            RollBackAsync, SnapshotAsync, RestoreSecurityAsync, RestoreGlobalStateAsync,
        ];
        _random.Shuffle(steps);

        await SnapshotAsync();
        await DeployAsync(DeclareAll);
        foreach (var step in steps.Prepend(PushAsync).Prepend(SnapshotAsync).Append(AddAllAgainAsync).Append(RestoreSecurityAsync))
        {
            output.WriteLine(step.Method.Name);
            await step();
            await CheckAsync();
        }

        Assert.NotEmpty(_revoked);
        Assert.Equal(Entries.Keys.Order(), _working.Order());
    }

    private Task PushAsync() => DeployAsync(ToggleTwoLogins);

    private Task AddAllAgainAsync() => DeployAsync(DeclareAll);

    private async Task PushRefusedFileAsync()
    {
        await DeployAsync(() =>
        {
            ToggleTwoLogins();
            Lab.Copy.Write(BrokenFile, "{");
        });
        await CheckAsync();
        await Team.PushAsync(() => File.Delete(Lab.PathOf(BrokenFile)));
    }

    /// <summary>Reverts the users of the main branch to those of an earlier push.</summary>
    private Task RevertAsync() => DeployAsync(() => Lab.Git("checkout", _commits[^2], "--", SimulatedTeam.Users));

    private async Task DeployOlderCommitAsync()
    {
        var commit = _commits[_random.Next(_commits.Count - 1)];
        var job = await Team.RunInJobAsync($"Deploy --confirm {Lab.ClusterName} {Consent}", commit);
        if (job.Succeeded) ExpectTheDeclaredLogins();
        else _working.IntersectWith(Declared.Select(user => user.Key));
    }

    private async Task RollBackAsync()
    {
        await DeployAsync(() => Lab.ConfigureRecovery("70mb"), hasConsent: true);
        await Lab.MustAsync("Rollback");
    }

    private async Task SnapshotAsync() => _snapshots.Add(await _logins.SnapshotAsync());

    private Task RestoreSecurityAsync() => RestoreAsync("security");

    private Task RestoreGlobalStateAsync() => RestoreAsync("global-state");

    /// <summary>A restore may apply the checkout's files, so it may remove a person, but never a program.</summary>
    private async Task RestoreAsync(string feature)
    {
        Team.SwitchTo("main");
        var snapshot = _snapshots[_random.Next(_snapshots.Count)];
        var restore = await Lab.RunAsync($"RestoreData --restore-features {feature} --restore-snapshot {snapshot}");
        Assert.True(restore.Succeeded || restore.Output.Contains("--allow login-", StringComparison.Ordinal), restore.Output);
        _working.ExceptWith(Entries.Keys.Except(Programs).Where(name => !Declared.ContainsKey(name)));
    }

    /// <summary>Pushes an edit. Its job removes the people even if it is refused, and the programs only with the consent.</summary>
    private async Task DeployAsync(Action edit, bool hasConsent = false)
    {
        _commits.Add(await Team.PushAsync(edit));
        hasConsent |= _random.Next(2) == 0;
        var absent = Entries.Keys.Where(name => !Declared.ContainsKey(name)).ToList();
        var removesAProgram = absent.Intersect(Programs).Intersect(_working).Any();

        var job = await Team.RunInJobAsync(hasConsent ? $"Deploy {Consent}" : "Deploy");

        var isRefused = File.Exists(Lab.PathOf(BrokenFile)) || (removesAProgram && !hasConsent);
        output.WriteLine($"  without {string.Join(", ", absent)}; consent: {hasConsent}; succeeded: {job.Succeeded}");
        if (isRefused) Assert.False(job.Succeeded, job.Output);
        if (job.Succeeded) ExpectTheDeclaredLogins();
        else Assert.True(isRefused || job.Output.Contains("login-", StringComparison.Ordinal), job.Output);
        Revoke(absent.Except(Programs));
    }

    private void ExpectTheDeclaredLogins()
    {
        _working.UnionWith(Declared.Select(user => user.Key));
        Revoke([.. Entries.Keys.Where(name => !Declared.ContainsKey(name))]);
    }

    private void Revoke(IEnumerable<string> names)
    {
        _working.ExceptWith(names);
        _revoked.UnionWith(_loginsByCredential.Where(each => names.Contains(each.Value)).Select(each => each.Key));
    }

    private void DeclareAll() =>
        Lab.Copy.Write(SimulatedTeam.Users, $"{{{string.Join(',', Entries.Select(entry => $"\"{entry.Key}\":{entry.Value}"))}}}");

    private void ToggleTwoLogins()
    {
        var users = Declared;
        foreach (var name in Entries.Keys.Except(NeverRemoved).OrderBy(_ => _random.Next()).Take(2))
            if (!users.Remove(name)) users[name] = JsonNode.Parse(Entries[name]);
        Lab.Copy.Write(SimulatedTeam.Users, users.ToJsonString());
    }

    private async Task CheckAsync()
    {
        foreach (var name in Entries.Keys)
        {
            string?[] published = [await _logins.BasicAuthAsync(name), await _logins.KeyAsync(name)];
            foreach (var credential in published.OfType<string>()) _loginsByCredential[credential] = name;
            if (!_working.Contains(name)) continue;

            var expectedCount = Entries[name].Contains("api_key", StringComparison.Ordinal) ? 2 : 1;
            foreach (var credential in published.Take(expectedCount))
                Assert.Equal((name, 200), (name, await _logins.StatusAsync(credential)));
        }

        foreach (var credential in _revoked)
            Assert.Equal((_loginsByCredential[credential], 401), (_loginsByCredential[credential], await _logins.StatusAsync(credential)));
    }
}
