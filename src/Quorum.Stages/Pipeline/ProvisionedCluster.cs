using Quorum.Access;
using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Logs;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>
/// A cluster whose infrastructure stands: how to reach it, and as whom. Only this class knows the two ways, direct and through SSM.
/// </summary>
public sealed class ProvisionedCluster(StageContext context, InfraOutputs infra)
{
    private const string Ssm = "ssm";
    private const int LogLines = 200;

    /// <summary>The bastion's agent must take the command, run it, and be asked for the answer.</summary>
    private static readonly TimeSpan SsmAttempt = TimeSpan.FromSeconds(90);

    /// <summary>Between two writes of one client: each is an SSM command, and the account's limit is shared with everybody else.</summary>
    private static readonly TimeSpan SsmProofPause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ProofGreenWithin = TimeSpan.FromSeconds(60);

    private readonly QuorumSettings _settings = context.Settings;
    private readonly Dictionary<ClusterUse, ClusterLogin?> _logins = [];
    private readonly List<(ClusterLogin? Login, HttpMessageInvoker Http)> _http = [];
    private bool _hasFormed;

    public InfraOutputs Infra { get; } = infra;

    public bool ThroughSsm => _settings.Access == Ssm;

    internal RollSite Site { get; } = new(context.Aws, context.Settings, infra, context.Clock);

    internal BastionLookup Bastion { get; } = new(context.Aws.Ec2, context.Aws.Ssm, context.Settings.ClusterName, context.Clock);

    internal SecretStore Secrets => new(context.Aws.Ssm, Redaction.Shared, Infra.KmsKeyArn);

    internal SecretNames SecretNames => new(Infra.ParameterPath, Infra.ClusterName);

    internal ClusterMaterial Material => new(Secrets, SecretNames, Infra, context.Clock);

    /// <summary>
    /// Gaps seen through SSM are partly those of the way there, so one client of each kind is enough to see a lost write.
    /// </summary>
    internal ProofOptions ProofOptions => ThroughSsm
        ? new ProofOptions
        {
            GreenWithin = ProofGreenWithin,
            Writers = 1,
            Readers = 1,
            WritePause = SsmProofPause,
            RetryPause = SsmProofPause,
            HealthPause = SsmProofPause * 4,
        }
        : new ProofOptions { GreenWithin = ProofGreenWithin };

    /// <summary>Base addresses of the slots that have an instance.</summary>
    public ValueTask<IReadOnlyList<Uri>> NodesAsync(CancellationToken cancellation) => Site.NodesAsync(cancellation);

    /// <summary>True once the cluster has elected its first master.</summary>
    public async Task<bool> HasFormedAsync(CancellationToken cancellation) =>
        _hasFormed = _hasFormed || await Site.Store.ReadBootstrappedAsync(cancellation) is not null;

    /// <summary>
    /// Who we are to the cluster for this use; null when it has no security. Read once, until <see cref="ForgetLogins"/>.
    /// </summary>
    public async Task<ClusterLogin?> LoginAsync(ClusterUse use, CancellationToken cancellation)
    {
        if (_logins.TryGetValue(use, out var known)) return known;
        return _logins[use] = await new LoginReader(Secrets, SecretNames).ReadAsync(use, cancellation);
    }

    public async Task<ElasticsearchClient> ClientAsync(ClusterUse use, CancellationToken cancellation) =>
        Connect(await LoginAsync(use, cancellation), await NodesAsync(cancellation));

    /// <summary>The cluster's snapshots, as this user may see them.</summary>
    internal async Task<ClusterSnapshots> SnapshotsAsync(ClusterUse use, CancellationToken cancellation) =>
        new(await ClientAsync(use, cancellation), RepositoryGoal.For(_settings, Infra), context.Clock);

    /// <summary>For code that learns the nodes' addresses only later.</summary>
    public async Task<Func<IReadOnlyList<Uri>, ElasticsearchClient>> ConnectorAsync(ClusterUse use, CancellationToken cancellation)
    {
        var login = await LoginAsync(use, cancellation);
        return nodes => Connect(login, nodes);
    }

    public ElasticsearchClient Connect(ClusterLogin? login, IReadOnlyList<Uri> nodes)
    {
        var http = _http.Find(each => each.Login == login).Http;
        if (http is null) _http.Add((login, http = new HttpMessageInvoker(Reach(login))));
        return new ElasticsearchClient(http, nodes, ClientOptions, context.Clock);
    }

    /// <summary>With a queue of its own for the bastion: the write proof must not keep the roll's questions waiting.</summary>
    internal async Task<ElasticsearchClient> ProofClientAsync(CancellationToken cancellation) => new(
        new HttpMessageInvoker(Reach(await LoginAsync(ClusterUse.Deploy, cancellation))),
        await NodesAsync(cancellation),
        ClientOptions,
        context.Clock);

    /// <summary>A client of the cluster's endpoint, which connects anew for each request; null without a load balancer.</summary>
    public async Task<ElasticsearchClient?> EndpointClientAsync(CancellationToken cancellation) =>
        await Site.EndpointAsync(cancellation) is not { } endpoint
            ? null
            : new ElasticsearchClient(
                new HttpMessageInvoker(Reach(await LoginAsync(ClusterUse.Deploy, cancellation), toBalancer: true)),
                [endpoint],
                ClientOptions,
                context.Clock);

    /// <summary>
    /// The next client reads CA, user and password anew. Clients in use go on: their connections are not disposed of, idle ones end by
    /// themselves.
    /// </summary>
    public void ForgetLogins()
    {
        _logins.Clear();
        _http.Clear();
    }

    /// <summary>The slots as they are, whatever they run.</summary>
    public Goal PresentGoal => Site.Present;

    /// <summary>The cluster as a roll sees it; changes nothing.</summary>
    public Task<Observation> ObserveAsync(CancellationToken cancellation) => ObserveAsync(PresentGoal, ClusterUse.Deploy, cancellation);

    internal async Task<Observation> ObserveAsync(Goal goal, ClusterUse use, CancellationToken cancellation) =>
        await Site.ObserveAsync(goal, await ConnectorAsync(use, cancellation), cancellation);

    /// <summary>What a roll to this goal would do now; changes nothing.</summary>
    internal async Task<RollPlan> PlanAsync(Goal goal, ClusterUse use, CancellationToken cancellation) =>
        Planner.PlanRoll(await ObserveAsync(goal, use, cancellation), goal, RollPolicies.For(_settings));

    /// <summary>Zones × slots as they are now; changes nothing.</summary>
    public async Task<ClusterStatus> StatusAsync(CancellationToken cancellation)
    {
        var alarms = AlarmsAsync(cancellation);
        var (client, expected) = await ExpectationAsync(digest: null, cancellation);
        var seen = await SmokeObservation.ReadAsync(client, expected.Tls, context.Clock.Now, cancellation);
        var (lastRoll, isUnderWay) = await Site.LastRollAsync(cancellation);
        var changing = from node in seen.Nodes.Value ?? []
                       join slot in Infra.Slots on node.Name equals slot.Name
                       where !slot.Leaving && RoleChanges.Differ(Roles.Reported(node.Roles), Roles.Parse(slot.Roles))
                       select slot.Name;
        return ClusterStatus.From(seen, expected, lastRoll) with
        {
            Alarms = await alarms,
            IsBeingChanged = isUnderWay,
            Reshaping = ShapeChange.Unfinished(Infra, changing) is { } what ? [what] : [],
            KeptVolumes = [.. Infra.KeptVolumes.Select(slot => DriftGuard.VolumeOf(slot.Name))],
        };
    }

    /// <summary>The alarms that fire now. Best effort: when they cannot be read, one line says why.</summary>
    internal Task<IReadOnlyList<string>> AlarmsAsync(CancellationToken cancellation) => AwsFailures.OrElse<IReadOnlyList<string>>(
        unread => [$"not known: {unread.Message}"], () => FiringAlarms.ReadAsync(_settings, cancellation));

    /// <summary>For a report's picture: null where the cluster has not formed yet or cannot be read.</summary>
    public async Task<ClusterStatus?> StatusOrNullAsync(CancellationToken cancellation)
    {
        try
        {
            return await HasFormedAsync(cancellation) ? await StatusAsync(cancellation) : null;
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // Whatever it was: nothing depends on a picture.
            return null;
        }
    }

    /// <summary>Tells within seconds what is wrong with a cluster that does not answer.</summary>
    /// <returns>Null when it answers, and when it has not formed yet.</returns>
    public async Task<string?> WhyAwayAsync(CancellationToken cancellation)
    {
        if (!await HasFormedAsync(cancellation)) return null;
        return (await NodesAsync(cancellation)).Count == 0
            ? "no slot has an instance"
            : await (await ClientAsync(ClusterUse.Deploy, cancellation)).WhyAwayAsync(cancellation);
    }

    /// <summary>The last lines that the slots' containers wrote within the hour; changes nothing.</summary>
    /// <param name="slot">Null for all slots.</param>
    public Task<IReadOnlyList<LogLine>> LogsAsync(string? slot, CancellationToken cancellation)
    {
        var names = Infra.Slots.Select(each => each.Name).ToList();
        if (slot is not null && !names.Contains(slot))
            throw new InputException([new("LogsOf", slot, $"one of {string.Join(", ", names)}")]);
        return new SlotLogs(context.Aws.Logs, Infra.LogGroup, context.Clock).LastAsync(slot, LogLines, cancellation);
    }

    /// <param name="digest">Of the image that must run; null when any may.</param>
    /// <returns>What the cluster should look like, and a client that may only look.</returns>
    internal async Task<(ElasticsearchClient Client, SmokeExpectation Expected)> ExpectationAsync(
        string? digest,
        CancellationToken cancellation)
    {
        var login = await LoginAsync(ClusterUse.Smoke, cancellation);
        var nodes = NodesAsync(cancellation);
        var slots = Infra.Slots.Select(slot => slot.Name);
        var tasks = RunningTasks.ReadAsync(context.Aws.Ecs, _settings.EcsClusterName, slots, cancellation);
        var formedAt = await Site.Store.BootstrappedAtAsync(cancellation);
        var expected = new SmokeExpectation(
            Infra.ClusterName,
            _settings.ElasticsearchVersion,
            [.. Infra.Slots.Select(slot => new ExpectedSlot(slot.Name, slot.Zone, slot.MasterEligible))],
            Tls: login is not null,
            digest,
            await tasks,
            formedAt);
        return (Connect(login, await nodes), expected);
    }

    /// <returns>The file, relative to the root.</returns>
    internal async Task<string> WriteCaAsync(ClusterLogin login, CancellationToken cancellation)
    {
        var file = Path.Combine(_settings.Root, ".nuke", "temp", $"{_settings.ClusterName}-ca.crt");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, login.CaPem, cancellation);
        return Path.GetRelativePath(_settings.Root, file);
    }

    /// <summary>The direct way carries the CA and the password itself; the bastion reads the parameters of these names.</summary>
    internal HttpMessageHandler Reach(ClusterLogin? login, bool toBalancer = false)
    {
        if (!ThroughSsm)
            return DirectAccess.Create(EmbeddedNetwork.Of(_settings), login?.CaPem, login?.Credentials, Redaction.Shared, toBalancer);
        var looksOnly = login is not null && SmokeDocument.Users.Contains(login.User);
        var options = new SsmAccessOptions(login?.User, login?.PasswordParameter, login?.CaParameter)
        {
            // Whoever only looks has no right to run a script of its own on the bastion.
            Document = looksOnly ? SmokeDocument.Name(_settings.ClusterName) : null,
        };
        return new SsmAccess(
            context.Aws.Ssm, toBalancer ? Bastion.FindBastionAsync : Bastion.FindAsync, options, context.Clock, Bastion.IsSilent);
    }

    private ElasticsearchClientOptions ClientOptions => ThroughSsm
        ? new() { AttemptTimeout = SsmAttempt }
        : new();
}
