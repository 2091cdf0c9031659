using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Base.Cluster.Slots;

/// <summary>What a roll needs from AWS: where the slots are, and which revision each should have.</summary>
/// <param name="getSlotsWithDns">Gives the slots whose names may be looked up.</param>
internal sealed class RollSite(
    AwsClients aws, QuorumSettings settings, InfraOutputs infra, IClock clock, Func<CancellationToken, Task<Deployed>> readDeployed,
    Func<CancellationToken, Task<IReadOnlyList<SlotOutputs>>> getSlotsWithDns)
{
    private readonly EcsClusterReader _cluster = new(aws.Ecs, settings.EcsClusterName);
    private readonly TaskDefinitions _definitions = new(aws.Ecs, new(aws.Ecs, settings.EcsClusterName));

    public EcsAdapter Ecs { get; } = new(aws.Ecs, settings.EcsClusterName, new(aws.Logs, infra.LogGroup, clock), clock);

    public Ec2Instances Instances { get; } = new(aws.Ec2, infra.ClusterName, clock);

    public SsmRollStore Store { get; } = new(aws.Ssm, infra.ParameterPath) { Lock = RollPolicies.For(settings).Lock };

    /// <param name="shape">Null for a plain roll.</param>
    public ElasticsearchAdapter Elasticsearch(Func<IReadOnlyList<Uri>, ElasticsearchClient> connect, Shape? shape = null) =>
        new(NodesAsync, connect, clock)
        {
            SizeReader = shape is null ? null : new(shape),
            AddressOf = async (name, cancellation) =>
                (await NodesAsync(infra.Slots.Where(slot => slot.Name == name), cancellation)).SingleOrDefault(),
        };

    /// <param name="version">Of Elasticsearch, in the image.</param>
    /// <param name="register">False: writes nothing; a slot that needs a new revision gets a placeholder as its target.</param>
    /// <param name="renewalLabel">For a plan: the renewal of the certificates that the deployment would note first.</param>
    /// <param name="instanceTypes">
    /// The instance type that a slot's task is made for. Without one, it fits the present and the next type.
    /// </param>
    public Task<Goal> GoalAsync(
        PushedImage image, string version, bool register, CancellationToken cancellation, string? renewalLabel = null,
        IReadOnlyDictionary<string, string>? instanceTypes = null) => AwsFailures.Explain(
        "The task definitions could not be registered", "ecs:*TaskDefinition, ssm:*Parameter, iam:PassRole", async () =>
    {
        if (register) await Store.EnsureBootstrappedExistsAsync(cancellation);
        var tls = await Store.ReadTlsAsync(cancellation);
        if (tls is not null && renewalLabel is not null) tls = tls with { Renewal = renewalLabel };
        var parsed = ElasticsearchVersion.Parse(version);
        var keystore = await KeystoreAsync(parsed, cancellation);
        var spec = new TaskDefinitionSpec(
            settings with { ElasticsearchVersion = version }, infra, image, new TaskSecrets(infra, tls) { Keystore = keystore });
        var current = await CurrentRevisionsAsync(cancellation);
        var addresses = settings.Cloud == CloudKind.Local ? await AddressesAsync(cancellation) : [];
        var typesBySlot = await InstanceTypesAsync(cancellation);
        var revisions = await Concurrently.SelectAsync(infra.Slots.Where(slot => !slot.Leaving), async slot =>
        {
            // A changed instance type comes with the next instance: until then the task must fit the present one, afterwards the next.
            var type = instanceTypes?.GetValueOrDefault(slot.Name)
                ?? TaskDefinitionSpec.Smallest([slot.InstanceType, .. typesBySlot[slot.Name]]);
            var wanted = spec.For(slot with { InstanceType = type }, slot.Address ?? addresses.GetValueOrDefault(slot.Name));
            return (slot, wanted, await _definitions.FindAsync(wanted, current.GetValueOrDefault(slot.Name), cancellation));
        }, cancellation);
        var slots = new List<RollSlot>();
        foreach (var (slot, wanted, found) in revisions)
        {
            var arn = found ?? (register ? await _definitions.RegisterAsync(wanted, cancellation) : $"{wanted.Family}:(new revision)");
            slots.Add(
                new RollSlot(slot.Name, slot.Zone, Roles.Parse(slot.Roles), arn, image.Digest, parsed) { IsBalanced = slot.Balanced });
        }
        return new Goal(infra.ClusterName, slots);
    });

    /// <summary>Names the secure settings that some slot's revision lacks, or has in another version.</summary>
    public async Task<SortedSet<string>> ChangedSecureSettingsAsync(CancellationToken cancellation)
    {
        var keystore = await KeystoreAsync(ElasticsearchVersion.Parse(settings.ElasticsearchVersion), cancellation);
        var changed = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var revision in (await CurrentRevisionsAsync(cancellation)).Values)
        {
            var variables = TaskDefinitionSpec.ContainerOf(await _cluster.DefinitionAsync(revision, cancellation))?.Environment;
            changed.UnionWith(keystore.ChangedSince(variables?.Find(variable => variable.Name == SecureSettings.Variable)?.Value));
        }

        return changed;
    }

    private async Task<SecureSettings> KeystoreAsync(ElasticsearchVersion version, CancellationToken cancellation)
    {
        var names = new SecretNames(infra.ParameterPath, infra.ClusterName);
        var stored = await SecureSettings.ReadAsync(new(aws.Ssm, Redaction.Shared), names, version, cancellation);
        var withheld = (await readDeployed(cancellation)).SecretsToWithhold();
        return new(stored.Versions.Except(withheld).ToDictionary());
    }

    /// <summary>A goal that changes nothing, for observing the cluster.</summary>
    public Goal PresentGoal { get; } = new(
        infra.ClusterName,
        infra.Slots.Select(slot => new RollSlot(slot.Name, slot.Zone, Roles.Parse(slot.Roles), null, "", ElasticsearchVersion.Unknown)
        {
            IsBalanced = slot.Balanced,
        }));

    /// <summary>Slot → a revision that names the present certificates, and is like that of its service in all else.</summary>
    /// <param name="renewalLabel">Labels the revisions. Renewed certificates keep their names, so only a new label restarts a slot.</param>
    public Task<Dictionary<string, string>> WithPresentCertificatesAsync(
        TlsState tls, CancellationToken cancellation, string? renewalLabel = null) =>
        AwsFailures.Explain("The task definitions could not be registered", "ecs:*TaskDefinition, iam:PassRole", async () =>
    {
        var revisions = new Dictionary<string, string>();
        foreach (var (slot, revision) in await CurrentRevisionsAsync(cancellation))
            revisions[slot] = await _definitions.WithCertificatesAsync(revision, new(infra, tls), slot, renewalLabel, cancellation);

        return revisions;
    });

    /// <summary>These slots with a copy of their present revision, and all others as they are.</summary>
    /// <param name="restartId">Tells this restart from any other. A slot that runs its copy is done.</param>
    public Task<Goal> RestartGoalAsync(
        SlotSet slots, string restartId, bool register, CancellationToken cancellation) => AwsFailures.Explain(
        "The task definitions could not be registered", "ecs:*TaskDefinition, iam:PassRole", async () =>
    {
        var services = (await Ecs.ReadAsync(PresentGoal, cancellation)).Slots;
        if (PresentGoal.All.Where(slot => !services[slot].Exists) is { IsEmpty: false } missing)
            throw new StageException($"Nothing was restarted, because ECS has no service for {PresentGoal.Names(missing)}.", Advice.Deploy);

        var goal = new List<RollSlot>();
        foreach (var (index, slot) in PresentGoal.Slots.Index())
        {
            var revision = services[index].TaskDefinition!;
            var copy = slots.Contains(index)
                ? await _definitions.ForRestartAsync(revision, infra.ClusterName, slot.Name, restartId, register, cancellation)
                : null;
            goal.Add(slot with { Target = copy, Version = services[index].Version });
        }

        return new Goal(infra.ClusterName, goal);
    });

    /// <summary>Every slot with its present revision, on an instance of its launch template's newest version.</summary>
    /// <exception cref="StageException">Nothing is deployed.</exception>
    public Task<Goal> RefreshGoalAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' instances could not be read",
        "ec2:DescribeInstances, ec2:DescribeLaunchTemplates, ecs:Describe*, ssm:GetParameter", async () =>
    {
        var services = (await Ecs.ReadAsync(PresentGoal, cancellation)).Slots;
        if (await Store.ReadBootstrappedAsync(cancellation) is null || !services.Any(slot => slot.Exists))
            throw new StageException(
                $"Cluster {infra.ClusterName} is not deployed, so there are no instances to replace.",
                $"deploy the cluster, which starts on instances from the current launch template: {Advice.Deploy}");
        var templates = await Instances.TemplatesAsync(cancellation);
        var lackingTemplate = PresentGoal.Slots.Select(slot => slot.Name).Where(slot => !templates.ContainsKey(slot)).ToList();
        if (lackingTemplate.Count > 0)
            throw new StageException(
                $"No launch template is tagged {TaggedInstances.SlotTag} = {string.Join(", ", lackingTemplate)}, "
                    + $"so no instance was replaced.",
                Advice.ProvisionInfra);
        return new Goal(
            infra.ClusterName,
            PresentGoal.Slots.Select((slot, index) => slot with { Launch = templates[slot.Name], Version = services[index].Version }));
    });

    /// <summary>Slots whose task was made for a smaller instance than the present one. Best effort: empty when it cannot be read.</summary>
    public Task<List<string>> SlotsWithSpareMemoryAsync(CancellationToken cancellation) => AwsFailures.OrElse(_ => [], async () =>
    {
        var instanceTypes = await InstanceTypesAsync(cancellation);
        var slots = new List<string>();
        foreach (var (slot, revision) in await CurrentRevisionsAsync(cancellation))
        {
            var memory = TaskDefinitionSpec.ContainerOf(await _cluster.DefinitionAsync(revision, cancellation))?.Memory;
            var declared = infra.Slots.Single(each => each.Name == slot).InstanceType;
            var type = TaskDefinitionSpec.Smallest([declared, .. instanceTypes[slot]]);
            if (instanceTypes[slot].Any() && memory < TaskDefinitionSpec.MemoryMiB(type)) slots.Add(slot);
        }
        return slots;
    });

    /// <summary>
    /// One line about instances that a roll does not replace, because they are older than their launch template. Best effort: empty when
    /// there are none, or they cannot be read.
    /// </summary>
    public Task<string> DescribeOldInstancesAsync(CancellationToken cancellation) => AwsFailures.OrElse(_ => "", async () =>
    {
        var (templates, oldBastion) =
            await Concurrently.BothAsync(Instances.TemplatesAsync(cancellation), Instances.OldBastionAsync(cancellation));
        var goal = new Goal(
            infra.ClusterName, PresentGoal.Slots.Select(slot => slot with { Launch = templates.GetValueOrDefault(slot.Name) }));
        var snapshot = await Instances.ReadAsync(goal, cancellation);
        var outdated = goal.All.Where(slot => snapshot.BehindOf(slot, goal) is not null);
        const string outdatedParts = "an outdated AMI, instance type, tags or user data";
        if (outdated.IsEmpty)
            return oldBastion is null ? "" : $"the bastion has {outdatedParts}; to replace the bastion, run {Advice.RefreshInstances}";

        var bastion = oldBastion is null ? "" : "; the bastion's instance is also out of date";
        var has = outdated.Count == 1 ? "has" : "have";
        return $"{Words.Count(outdated.Count, "slot")} ({goal.Names(outdated)}) {has} {outdatedParts}{bastion}; "
            + $"to replace the old instances, run {Advice.RefreshInstances}";
    });

    /// <summary>
    /// The last roll in one line, e.g. <c>completed, begun 2026-11-27 06:12:00 UTC, 6 slots in 4 sets</c>; empty when there was none. And
    /// whether somebody changes the cluster now.
    /// </summary>
    public Task<(string Summary, bool IsUnderWay)> LastRollAsync(CancellationToken cancellation) => AwsFailures.OrElse(
        e => ($"not known: {e.Message}", false), async () =>
    {
        var holder = await Store.HolderAsync(clock.Now, cancellation);
        if (await Store.ReadRecordAsync(PresentGoal, cancellation) is not { } record) return ("", holder is not null);
        var end = record.End switch
        {
            RollEnd.Running when holder is null => "interrupted",
            RollEnd.Running => $"being run by {holder}{(record.Direction == RollDirection.Back ? ", rolling back" : "")}",
            RollEnd.RolledBack => "rolled back",
            var other => other.ToString().ToLowerInvariant(),
        };
        var slots = record.TouchedSlots.IsEmpty
            ? "no slot restarted"
            : $"{Words.Count(record.TouchedSlots.Count, "slot")} in {Words.Count(record.LastSet, "set")}";
        var reason = record.EndReason.Length > 0 ? $": {record.EndReason}" : "";
        return ($"{end}, begun {Durations.Day(record.Since)}, {slots}{reason}", holder is not null);
    });

    /// <summary>Observes the cluster once, without taking the lock or writing anything.</summary>
    public Task<Observation> ObserveAsync(
        Goal goal, Func<IReadOnlyList<Uri>, ElasticsearchClient> connect, CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' state could not be read from AWS", "ecs:Describe*, ecs:List*, ssm:GetParameter", async () =>
    {
        var ecs = await Ecs.ReadAsync(goal, cancellation);
        var elasticsearch = Elasticsearch(connect);
        var cluster = await elasticsearch.ReadAsync(goal, ecs, cancellation);
        var now = clock.Now;
        var record = RollRecords.For(await Store.ReadRecordAsync(goal, cancellation), goal, ecs, cluster, now, 0);
        var observed = new Observation(
            now, ecs, cluster, record, await Store.ReadBootstrappedAsync(cancellation),
            new RollMemory { StartedAt = now, LastActionAt = now })
        {
            Instances = goal.Refreshes ? await Instances.ReadAsync(goal, cancellation) : null,
        };
        var refusal = await new RefusalTracker(elasticsearch, RollPolicies.For(settings)).AskAsync(observed, goal, cancellation);
        return observed with { Memory = observed.Memory with { Refusal = refusal } };
    });

    /// <summary>The endpoint that clients use; null without a load balancer.</summary>
    public async ValueTask<Uri?> EndpointAsync(CancellationToken cancellation)
    {
        var (scheme, byName) = await AddressingAsync(cancellation);
        // The name that AWS gave the balancer is in older certificates as well.
        var host = settings.Cloud == CloudKind.Aws ? infra.LoadBalancerDnsName
            : byName ? infra.EndpointName
            : infra.BalancerAddress ?? infra.EndpointName;
        return host is null ? null : new Uri($"{scheme}://{host}:{TaskDefinitionSpec.HttpPort}");
    }

    private async ValueTask<(string Scheme, bool ByName)> AddressingAsync(CancellationToken cancellation)
    {
        var cacheKey = new FactKey(FactCategory.Route, (this, "tls"), infra.ParameterPath + RecordName.TlsState);
        var hasTls = await aws.Facts.ReadAsync(cacheKey, () => Store.ReadTlsAsync(cancellation), cancellation) is not null;
        return (hasTls ? "https" : "http", settings.Access == "ssm" || (hasTls && settings.Cloud == CloudKind.Aws));
    }

    public ValueTask<IReadOnlyList<Uri>> NodesAsync(CancellationToken cancellation) => NodesAsync(infra.Slots, cancellation);

    private async ValueTask<IReadOnlyList<Uri>> NodesAsync(IEnumerable<SlotOutputs> slots, CancellationToken cancellation)
    {
        var (scheme, byName) = await AddressingAsync(cancellation);
        var addresses = await AddressesOrNamesAsync(byName, cancellation);
        if (byName) slots = slots.Intersect(await getSlotsWithDns(cancellation));
        // Certificates contain the slot's name. They contain its address only where that is known beforehand (embedded AWS). The bastion
        // knows the names.
        return
        [
            .. slots.Select(slot => (slot.HostName, Address: slot.Address ?? addresses.GetValueOrDefault(slot.Name)))
                .Where(slot => slot.Address is not null)
                .Select(slot => new Uri(
                    $"{scheme}://{(byName ? slot.HostName : slot.Address)}:{TaskDefinitionSpec.HttpPort}")),
        ];
    }

    /// <summary>While EC2 is down, nobody knows which slots have an instance. Where that needs no address, all are tried.</summary>
    private async Task<Dictionary<string, string>> AddressesOrNamesAsync(bool byName, CancellationToken cancellation)
    {
        try
        {
            return await AddressesAsync(cancellation);
        }
        catch (TransientPortException) when (byName || infra.Slots.All(slot => slot.Address is not null))
        {
            return infra.Slots.ToDictionary(slot => slot.Name, slot => slot.HostName);
        }
    }

    /// <summary>Slot → the revision that its service has.</summary>
    public async Task<Dictionary<string, string>> CurrentRevisionsAsync(CancellationToken cancellation)
    {
        var services = await _cluster.ServicesAsync(infra.Slots.Select(slot => slot.Name), cancellation);
        return services.Where(service => service.Status == "ACTIVE")
            .ToDictionary(service => service.ServiceName, service => service.TaskDefinition, StringComparer.Ordinal);
    }

    /// <summary>Slot → types of the instances that are registered for it.</summary>
    public async Task<ILookup<string, string>> InstanceTypesAsync(CancellationToken cancellation) =>
        (await _cluster.InstancesAsync(cancellation)).ToLookup(
            instance => EcsClusterReader.SlotOf(instance) ?? "", EcsClusterReader.TypeOf, StringComparer.Ordinal);

    /// <summary>Slot → private address of its running instance.</summary>
    private async Task<Dictionary<string, string>> AddressesAsync(CancellationToken cancellation)
    {
        var cacheKey = new FactKey(FactCategory.Route, (this, "addresses"));
        var found = await aws.Facts.ReadAsync(cacheKey, () => Instances.AddressesAsync(cancellation), cancellation);

        // A missing instance may come at any moment.
        if (found.Count != infra.Slots.Count) aws.Facts.Discard(known => known == cacheKey);
        return found;
    }
}
