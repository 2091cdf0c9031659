using Amazon.EC2.Model;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.SecurityToken.Model;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Alarms;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Infra.Alarms;
using Quorum.Rollout;
using static Quorum.Base.Clients.Aws.TaggedInstances;
using Failed = Quorum.Base.Running.Failed;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Features.Verification;

/// <summary>
/// Reads everything that the checks need from AWS and the cluster. Changes nothing except one log stream named quorum-verify.
/// </summary>
internal sealed class VerifyReader(AwsClients aws, QuorumSettings settings, InfraOutputs infra, HttpClient downloads, IClock clock)
{
    private readonly EcsClusterReader _cluster = new(aws.Ecs, settings.EcsClusterName);

    /// <param name="client">Null while there is no node.</param>
    /// <param name="write">Whether a line may be written to the log, and a test file to the snapshot repositories.</param>
    public async Task<VerifyFacts> ReadAsync(
        IReadOnlyList<string> running, ElasticsearchClient? client, bool write, CancellationToken cancellation)
    {
        var revisions = await TryAsync(() => RevisionsAsync(cancellation));
        var containers = (revisions.Value ?? []).ToDictionary(pair => pair.Key, pair => TaskDefinitionSpec.ContainerOf(pair.Value));
        var image = containers.Values.Select(container => container?.Image).FirstOrDefault(name => name is not null);
        var machines = await TryAsync(() => MachinesAsync(cancellation));
        var identity = await ReadCallerAsync(aws, settings, cancellation);
        return await AsTheRoleAsync(image, revisions, write, cancellation) with
        {
            Slots =
            [
                .. from slot in infra.Slots
                   let container = containers.GetValueOrDefault(slot.Name)
                   select new VerifiedSlot(slot.Name, slot.Zone, slot.InstanceType, container?.Cpu ?? 0, container?.Memory ?? 0),
            ],
            Caller = identity.Caller,
            CallerArn = identity.CallerArn,
            ContainerInstances = await TryAsync(async () => Reading.List(
            [
                .. from instance in await _cluster.InstancesAsync(cancellation)
                   let slot = EcsClusterReader.SlotOf(instance)
                   where slot is not null
                   select Describe(instance, slot, containers.GetValueOrDefault(slot)),
            ])),
            Machines = machines,
            Volumes = await TryAsync(() => VolumesAsync(cancellation)),
            Routes = machines.Value is { } found
                ? await TryAsync(() => RoutesAsync(found, cancellation))
                : new Skipped("the instances could not be listed, so their subnets are unknown"),
            Bastion = await TryAsync(() => BastionAsync(cancellation)),
            Upgrade = Upgrade(running),
            Repositories = write ? await RepositoriesAsync(client, cancellation) : new Skipped("a dry run writes no test file"),
            PublicAccessBlock = await TryAsync(() => PublicAccessBlockAsync(cancellation)),
            BackupBucket = await BackupCheck.ReadAsync(aws, settings, infra, cancellation),
            AlarmMails = await TryAsync(() => AlarmMailsAsync(cancellation)),
        };
    }

    public Task<Reading<ForeignRules>> ForeignRulesAsync(ResourceGraph stack, CancellationToken cancellation) =>
        TryAsync<ForeignRules>(async () => await ForeignRules.ReadAsync(aws.Ec2, stack, cancellation));

    /// <summary>Reads only whose the credentials are.</summary>
    public static async Task<VerifyFacts> ReadCallerAsync(AwsClients aws, QuorumSettings settings, CancellationToken cancellation)
    {
        var identity = await TryAsync<GetCallerIdentityResponse>(
            async () => await aws.Sts.GetCallerIdentityAsync(new GetCallerIdentityRequest(), cancellation));

        // The check of the account would blame the credentials.
        if (CaBundle.ReportsUntrusted(identity.Error))
            throw new HttpRequestException(identity.Error);

        return new()
        {
            AccountId = settings.AccountId,
            Caller = new(identity.Value?.Account, identity.Error, identity.NotRead),
            CallerArn = identity.Value?.Arn,
        };
    }

    /// <summary>Reads what a slot's task needs from AWS, with a few calls.</summary>
    /// <param name="image">By digest. It is null in the preview of a new image.</param>
    public async Task<VerifyFacts> ReadForARollAsync(string? image, CancellationToken cancellation, bool write = true)
    {
        var facts = await AsTheRoleAsync(image, await TryAsync(() => RevisionsAsync(cancellation)), write, cancellation);

        // A team's secure setting that was deleted is in no revision that the roll makes.
        var names = new SecretNames(infra.ParameterPath, infra.ClusterName);
        var needed = facts.Secrets.Value?.Where(secret => secret.Readable || !SecureSettings.IsOfTheTeam(names, secret.Parameter));
        return facts with
        {
            Secrets = needed is null ? facts.Secrets : Reading.List([.. needed]),
            Bastion = settings.Access == "ssm"
                ? await TryAsync(() => BastionAsync(cancellation))
                : new Skipped("ClusterAccess = direct needs no bastion"),
        };
    }

    private async Task<VerifyFacts> AsTheRoleAsync(
        string? image, Reading<Dictionary<string, TaskDefinition>> revisions, bool write, CancellationToken cancellation)
    {
        // The embedded AWS runs what this machine builds, whatever the instance type.
        var platform = settings.Cloud == CloudKind.Local ? settings.Platform.Split('+')[0]
            : string.Join('+', infra.Slots.Select(slot => QuorumSettings.PlatformOf(slot.InstanceType)).Distinct());
        var facts = new VerifyFacts { AccountId = settings.AccountId, Platform = platform, KmsKeyArn = infra.KmsKeyArn };
        ExecutionRole? role = null;
        facts = facts with
        {
            RoleSession = await TryAsync<string>(async () =>
                (role = await ExecutionRole.AssumeAsync(aws, infra.ExecutionRoleArn, downloads, cancellation)).Arn),
        };
        var noRole = new Skipped("the execution role could not be assumed");
        if (role is null) return facts with { Image = noRole, Secrets = noRole, LogStream = noRole };
        using (role)
        {
            var secrets = from revision in revisions.Value ?? []
                          from secret in TaskDefinitionSpec.ContainerOf(revision.Value)?.Secrets ?? []
                          select (revision.Key, secret);

            // The secrets of a large cluster alone need as many requests as Quorum sends at once.
            var readSecrets = secrets.Any()
                ? await TryAsync(() => role.SecretsAsync([.. secrets], cancellation))
                : new Skipped("no slot has a task definition yet, so there are no secrets to check");
            var imageRead = image?.Split('@') is [_, var digest]
                ? TryAsync(() => role.ImageAsync(settings.RepositoryName, digest, image, cancellation))
                : Skip<ImageFact>($"no image is known yet; to build and push one, run {Advice.To("BuildImage PushToEcr")}");
            var logWrite = write
                ? TryAsync(() => role.LogStreamAsync(infra.LogGroup, clock.Now, cancellation))
                : Skip<string>("a dry run does not write to the log");
            var (pulled, logStream) = await Concurrently.BothAsync(imageRead, logWrite);
            return facts with { Image = pulled, Secrets = readSecrets, LogStream = logStream };
        }

        static Task<Reading<T>> Skip<T>(string reason) where T : class => Task.FromResult<Reading<T>>(new Skipped(reason));
    }

    private async Task<Reading<AlarmRecipients>> AlarmMailsAsync(CancellationToken cancellation)
    {
        var config = settings.Infra;
        if (config.AlarmEmails.Count > 0)
            return await AlarmRecipients.ReadAsync(aws, config, AlarmTopic.Arn(config), cancellation);

        return config.AlarmTopicArn.Length > 0
            ? new Skipped("alarms go to your own SNS topic; test it with the TestAlarm target")
            : new Skipped("alarms notify nobody; set \"alarmEmails\" in InfraOptions");
    }

    private Reading<string> Upgrade(IReadOnlyList<string> running)
    {
        var refusal = settings.KnownVersions.Refusal(running, settings.ElasticsearchVersion, settings.AllowVersions);
        if (refusal is not null) return new Failed(refusal.What);

        return $"{(running.Count == 0 ? "no running version" : string.Join(" and ", running))} → {settings.ElasticsearchVersion}";
    }

    /// <summary>Slot → the revision its service wants.</summary>
    private async Task<Reading<Dictionary<string, TaskDefinition>>> RevisionsAsync(CancellationToken cancellation)
    {
        var revisions = new Dictionary<string, TaskDefinition>(StringComparer.Ordinal);
        foreach (var service in await _cluster.ServicesAsync(infra.Slots.Select(slot => slot.Name), cancellation))
            if (service.Status == "ACTIVE" && await _cluster.DefinitionAsync(service.TaskDefinition, cancellation) is { } revision)
                revisions[service.ServiceName] = revision;
        return revisions;
    }

    // The slot's own task counts as free, because the roll stops it before it starts the next one.
    private static ContainerInstanceFact Describe(ContainerInstance instance, string slot, ContainerDefinition? container)
    {
        var own = instance.RunningTasksCount > 0 ? container : null;
        return new(
            slot,
            instance.Ec2InstanceId ?? "",
            instance.Status ?? "",
            instance.AgentConnected == true,
            instance.VersionInfo?.AgentVersion ?? "",
            Free("CPU") + (own?.Cpu ?? 0),
            Free("MEMORY") + (own?.Memory ?? 0));

        int Free(string name) => instance.RemainingResources?.Find(resource => resource.Name == name)?.IntegerValue ?? 0;
    }

    private async Task<Reading<IReadOnlyList<MachineFact>>> MachinesAsync(CancellationToken cancellation) => Reading.List(
    [
        .. from instance in await aws.Ec2.TaggedAsync(infra.ClusterName, SlotTag, [], ["running"], cancellation)
           select new MachineFact(
               instance.Tags.Value(SlotTag)!,
               instance.InstanceId,
               instance.Placement?.AvailabilityZone ?? "",
               instance.IamInstanceProfile?.Arn.Split('/')[^1] ?? "",
               instance.SubnetId ?? ""),
    ]);

    private async Task<Reading<IReadOnlyList<VolumeFact>>> VolumesAsync(CancellationToken cancellation)
    {
        var found = await aws.Ec2.DataVolumesAsync(infra.ClusterName, cancellation);
        return Reading.List(
        [
            .. found.Select(volume => new VolumeFact(
                volume.Tags.Value(SlotTag) ?? "", volume.VolumeId, volume.State.Value, volume.AvailabilityZone, volume.Encrypted == true)),
        ]);
    }

    private async Task<Reading<IReadOnlyList<RouteFact>>> RoutesAsync(IReadOnlyList<MachineFact> machines, CancellationToken cancellation)
    {
        var subnets = machines.Select(machine => machine.SubnetId).Where(id => id.Length > 0).Distinct().ToList();
        if (subnets.Count == 0) return new Skipped("no slot has an instance");
        var request = new DescribeRouteTablesRequest { Filters = [new Filter("vpc-id", [infra.VpcId])] };
        var tables = (await aws.Ec2.DescribeRouteTablesAsync(request, cancellation)).RouteTables ?? [];
        return Reading.List(
        [
            .. from subnet in subnets
               // A subnet of a given VPC may be in no table by name: then the VPC's main one counts.
               let table = tables.Find(each => each.Associations?.Exists(association => association.SubnetId == subnet) == true)
                   ?? tables.Find(each => each.Associations?.Exists(association => association.Main == true) == true)
               let route = table?.Routes?.Find(each => each.DestinationCidrBlock == "0.0.0.0/0")
               let target = route?.NatGatewayId ?? route?.GatewayId ?? route?.TransitGatewayId ?? route?.NetworkInterfaceId
               select new RouteFact(subnet, target ?? "", route?.State?.Value ?? ""),
        ]);
    }

    private async Task<Reading<BastionFact>> BastionAsync(CancellationToken cancellation)
    {
        var needed = settings.Access == "ssm";
        var ways = await new BastionLookup(aws.Ec2, aws.Ssm, infra.ClusterName, clock).ReadAsync(cancellation);
        if (!needed && ways.All(way => way.Slot.Length > 0)) return new Skipped("no bastion runs, and ClusterAccess = direct needs none");
        return (ways.FirstOrDefault(way => way.IsOnline) ?? ways.FirstOrDefault()) is not { } best
            ? new Failed("no instance is running through which Quorum could reach the cluster (ClusterAccess = ssm)")
            : new BastionFact(
                best.Slot.Length == 0 ? best.InstanceId : $"{best.InstanceId} of {best.Slot} (acting as the bastion)", best.PingStatus,
                needed);
    }

    private static async Task<Reading<IReadOnlyList<string>>> RepositoriesAsync(ElasticsearchClient? client, CancellationToken cancellation)
    {
        if (client is null) return new Skipped("no cluster runs yet");
        try
        {
            var names = (await client.RepositoriesAsync(cancellation)).Select(repository => repository.Name).ToList();
            foreach (var name in names)
            {
                await client.VerifyRepositoryAsync(name, cancellation);
                if (await DisabledRepository.ExplainAsync(client, name, cancellation) is { } disabled) return new Failed(disabled);
            }

            return Reading.List([.. names]);
        }
        catch (ElasticsearchException e)
        {
            return e.Type == ElasticsearchException.TypeUnreachable
                ? new Skipped($"the cluster does not respond: {e.Message}")
                : new Failed(e.Message);
        }
    }

    private async Task<Reading<string>> PublicAccessBlockAsync(CancellationToken cancellation) =>
        await new S3Bucket(aws.S3(), infra.SnapshotBucket, infra.AccountId).BlocksPublicAccessAsync(cancellation)
            ? $"{infra.SnapshotBucket} blocks public access"
            : new Failed($"{infra.SnapshotBucket} does not block all public access");

    /// <summary>A refused call becomes a failure. A call that the embedded AWS does not model is reported as not checked.</summary>
    private static async Task<Reading<T>> TryAsync<T>(Func<Task<Reading<T>>> read) where T : class
    {
        try
        {
            return await read();
        }
        catch (Exception e) when (Cause(e) is AmazonServiceException refusal)
        {
            return refusal.Message.Contains("not modelled by the embedded AWS", StringComparison.Ordinal)
                ? new Skipped(refusal.Message)
                : new Failed($"{refusal.ErrorCode}: {refusal.Message}");
        }
        catch (Exception e) when (Cause(e) is AmazonClientException or HttpRequestException)
        {
            return new Failed(Cause(e).Message);
        }
    }

    private static Exception Cause(Exception e) => e.IsPortFailure ? e.InnerException ?? e : e;
}
