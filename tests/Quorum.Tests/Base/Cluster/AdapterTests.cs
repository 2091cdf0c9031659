using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;
using Quorum.Tests.Rollout;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Tests.Base.Cluster;

public sealed class TaskDefinitionTests
{
    internal static readonly InfraOutputs Infra = new()
    {
        ClusterName = "q",
        Region = "us-east-1",
        AccountId = "000000000000",
        LogGroup = "/quorum/q/elasticsearch",
        ExecutionRoleArn = "arn:aws:iam::000000000000:role/q-execution",
        TaskRoleArn = "arn:aws:iam::000000000000:role/q-task",
        ParameterPath = "/quorum/q",
        DiscoveryZone = "q.internal",
        SnapshotBucket = "q-snapshots",
        VpcId = "vpc-1",
        Slots =
        [
            .. new[] { "a", "b", "c" }.Select(zone => new SlotOutputs
            {
                Name = $"es-{zone}1",
                Zone = $"us-east-1{zone}",
                MasterEligible = true,
                Roles = [],
                InstanceType = "m7g.large",
                VolumeId = $"vol-{zone}",
                AutoScalingGroup = $"q-es-{zone}1",
                HostName = $"es-{zone}1.q.internal",
            }),
        ],
    };

    internal static QuorumSettings Settings(CloudKind cloud = CloudKind.Aws, string version = "8.17.2") =>
        new()
        {
            Root = "/",
            Profile = "test",
            Cloud = cloud,
            ClusterName = "q",
            Region = "us-east-1",
            AccountId = "000000000000",
            LocalPort = 1,
            LocalRuntime = "auto",
            ZoneCount = 3,
            SlotsPerZone = 1,
            InstanceType = "m7g.large",
            VolumeSizeGiB = 10,
            VpcCidr = "10.0.0.0/16",
            RepositoryName = "quorum/elasticsearch",
            ElasticsearchVersion = version,
            BaseImage = "x",
            Platform = "linux/arm64",
            Access = "direct",
        };

    private static readonly PushedImage Image = new(
        "000000000000.dkr.ecr.us-east-1.amazonaws.com/quorum/elasticsearch",
        "sha256-1",
        Make.Digest(1));

    private static RegisterTaskDefinitionRequest Spec(bool tls = true, CloudKind cloud = CloudKind.Aws, string? address = null) =>
        new TaskDefinitionSpec(Settings(cloud), Infra, Image, new TaskSecrets(Infra, tls ? TlsState.First : null)).For(
            Infra.Slots[0],
            address);

    /// <summary>What the load balancer's health check asks. An older version does not start with a setting that it does not know.</summary>
    [Theory]
    [InlineData("8.17.2", "balancer.example", "9399")]
    [InlineData("7.17.29", "balancer.example", null)]
    [InlineData("8.17.2", null, null)]
    public void TaskDefinition_BehindABalancer_OpensTheReadinessPort(string version, string? balancer, string? port)
    {
        var infra = Infra with { LoadBalancerDnsName = balancer };
        var spec = new TaskDefinitionSpec(Settings(version: version), infra, Image, new TaskSecrets(infra, null));
        var environment = spec.For(infra.Slots[0], null).ContainerDefinitions[0].Environment;
        Assert.Equal(port, environment.Find(each => each.Name == "readiness.port")?.Value);
    }

    [Fact]
    public void TaskDefinition_OfASlot_IsTheKnownOne()
    {
        const string expected =
            """
            q-es-a1
            arn:aws:iam::000000000000:role/q-task
            arn:aws:iam::000000000000:role/q-execution
            host
            {EC2}
            {{DockerLabels={org.opencontainers.image.version=8.17.2; quorum.slot=es-a1};
              DockerSecurityOptions={no-new-privileges};
              Environment={{Name=QUORUM_DATA_MOUNT; Value=/usr/share/elasticsearch/data};
              {Name=QUORUM_INITIAL_MASTER_NODES; Value=es-a1,es-b1,es-c1};
              {Name=QUORUM_SLOT; Value=es-a1};
              {Name=QUORUM_TLS_TRUST; Value=1};
              {Name=cluster.name; Value=q};
              {Name=cluster.routing.allocation.awareness.attributes; Value=zone};
              {Name=cluster.routing.allocation.awareness.force.zone.values; Value=us-east-1a,us-east-1b,us-east-1c};
              {Name=discovery.seed_hosts; Value=es-a1.q.internal,es-b1.q.internal,es-c1.q.internal};
              {Name=http.port; Value=9200};
              {Name=http.shutdown_grace_period; Value=10s};
              {Name=node.attr.zone; Value=us-east-1a};
              {Name=node.name; Value=es-a1};
              {Name=path.data; Value=/usr/share/elasticsearch/data}};
              HealthCheck={Command={CMD-SHELL; curl -sk -o /dev/null --max-time 5 https://localhost:9200/ || exit 1}; Interval=30;
              Retries=5; StartPeriod=300; Timeout=10};
              Image=000000000000.dkr.ecr.us-east-1.amazonaws.com/quorum/elasticsearch@<digest>;
              LogConfiguration={LogDriver=awslogs; Options={awslogs-group=/quorum/q/elasticsearch; awslogs-region=us-east-1;
              awslogs-stream-prefix=es-a1}};
              Memory=7168;
              MountPoints={{ContainerPath=/usr/share/elasticsearch/data; SourceVolume=quorum-data}}; Name=elasticsearch;
              Secrets={{Name=ELASTIC_PASSWORD; ValueFrom=arn:aws:ssm:us-east-1:000000000000:parameter/quorum/q/elastic-password};
              {Name=QUORUM_BOOTSTRAPPED; ValueFrom=arn:aws:ssm:us-east-1:000000000000:parameter/quorum/q/bootstrapped};
              {Name=QUORUM_RESCUE_USER; ValueFrom=arn:aws:ssm:us-east-1:000000000000:parameter/quorum/q/tls/1/rescue-user};
              {Name=QUORUM_TLS_CA; ValueFrom=arn:aws:ssm:us-east-1:000000000000:parameter/quorum/q/ca-certificate};
              {Name=QUORUM_TLS_CERT; ValueFrom=arn:aws:ssm:us-east-1:000000000000:parameter/quorum/q/tls/1/es-a1/certificate};
              {Name=QUORUM_TLS_KEY; ValueFrom=arn:aws:ssm:us-east-1:000000000000:parameter/quorum/q/tls/1/es-a1/key}};
              StartTimeout=600; StopTimeout=240;
              Ulimits={{HardLimit=-1; Name=memlock; SoftLimit=-1};
              {HardLimit=4096; Name=nproc; SoftLimit=4096};
              {HardLimit=65535; Name=nofile; SoftLimit=65535}}}}
            {{Host={SourcePath=/var/lib/quorum/data}; Name=quorum-data}}
            {{Expression=attribute:quorum.slot == es-a1; Type=memberOf}}
            """;
        var unwrapped = expected.ReplaceLineEndings("\n").Replace("\n  ", " ");
        Assert.Equal(unwrapped.Replace("<digest>", Make.Digest(1)), TaskDefinitionContent.Of(Spec()).TrimEnd('\n'));
    }

    [Fact]
    public void TaskDefinition_WithoutCertificates_TurnsSecurityOffOnTheEmbeddedAwsOnly()
    {
        Assert.Contains(Spec(tls: false, CloudKind.Local, "127.70.1.11").ContainerDefinitions[0].Environment, pair =>
            pair is { Name: "xpack.security.enabled", Value: "false" });
        Assert.DoesNotContain(Spec(tls: false).ContainerDefinitions[0].Environment, pair => pair.Name == "xpack.security.enabled");
    }

    [Fact]
    public void Content_WhatEcsGivesBack_EqualsWhatWasAskedFor()
    {
        var asked = Spec();
        var container = Spec().ContainerDefinitions[0];
        container.Cpu = 0;
        container.PortMappings = [];
        container.VolumesFrom = [];
        container.SystemControls = [];
        container.Environment.Reverse();
        container.Secrets.Reverse();
        var given = new TaskDefinition
        {
            TaskDefinitionArn = Make.Arn("es-a1", 4),
            Revision = 4,
            Status = TaskDefinitionStatus.ACTIVE,
            Family = asked.Family,
            TaskRoleArn = asked.TaskRoleArn,
            ExecutionRoleArn = asked.ExecutionRoleArn,
            NetworkMode = asked.NetworkMode,
            RequiresCompatibilities = ["EC2"],
            Compatibilities = ["EXTERNAL", "EC2"],
            Volumes = asked.Volumes,
            PlacementConstraints = asked.PlacementConstraints,
            ContainerDefinitions = [container],
            RegisteredBy = "somebody",
        };
        Assert.Equal(TaskDefinitionContent.Of(asked), TaskDefinitionContent.Of(given));
        container.StopTimeout = 30;
        Assert.NotEqual(TaskDefinitionContent.Of(asked), TaskDefinitionContent.Of(given));
    }
}

public sealed class EcsReadingTests
{
    private const string Scheduler = "ServiceSchedulerInitiated", Scaling = "Scaling activity initiated by (deployment d1)";
    private static readonly DateTime Then = new(2026, 11, 24, 8, 0, 0, DateTimeKind.Utc);

    private static SlotService Read(params EcsTask[] tasks)
    {
        var service = new Service
        {
            Status = "ACTIVE",
            TaskDefinition = "td:2",
            DesiredCount = 1,
            Deployments =
            [
                new Deployment { Id = "d2", Status = "PRIMARY", RolloutState = "IN_PROGRESS", FailedTasks = 0, CreatedAt = Then },
                new Deployment { Id = "d1", Status = "ACTIVE", FailedTasks = 9 },
            ],
        };
        return EcsReading.Of(service, tasks, ElasticsearchVersion.Unknown, instanceReady: true);
    }

    private static EcsTask Stopped(string arn, string code, string reason, int? exit, int minute, string definition = "td:2") => new()
    {
        TaskArn = arn,
        TaskDefinitionArn = definition,
        LastStatus = "STOPPED",
        DesiredStatus = "STOPPED",
        StopCode = code,
        StoppedReason = reason,
        CreatedAt = Then.AddMinutes(minute),
        StoppingAt = Then.AddMinutes(minute + 1),
        ExecutionStoppedAt = Then.AddMinutes(minute + 1).AddSeconds(30),
        StoppedAt = Then.AddMinutes(minute + 2),
        Containers = [new Container { Name = "elasticsearch", ExitCode = exit }],
    };

    [Fact]
    public void Read_CrashLoopThatEcsDoesNotCount_CountsTheTasksThatEnded()
    {
        var slot = Read(
            Stopped("t1", "EssentialContainerExited", "Essential container in task exited", 78, 1),
            Stopped("t2", "EssentialContainerExited", "x", 78, 3));
        Assert.Equal((2, 78, null), (slot.FailedTasks, slot.LastFailure!.ExitCode, slot.LastStop));
    }

    [Fact]
    public void Read_ScaledDown_IsADeliberateStopWithItsDuration()
    {
        var slot = Read(Stopped("t1", Scheduler, Scaling, 143, 1, "td:1"));
        Assert.Equal((143, TimeSpan.FromSeconds(30), 0), (slot.LastStop!.ExitCode, slot.LastStop.Took, slot.FailedTasks));
    }

    [Fact]
    public void Read_KilledAndThenStoppedBeforeItRan_TellsBoth()
    {
        var slot = Read(Stopped("t1", Scheduler, Scaling, 137, 1), Stopped("t2", Scheduler, Scaling, null, 3));
        Assert.Equal(("t1", "t2"), (slot.LastKilled!.TaskArn, slot.LastStop!.TaskArn));
    }

    [Fact]
    public void Read_KilledByItsHealthCheck_IsAFailure() =>
        Assert.NotNull(Read(Stopped("t1", Scheduler, "Task failed container health checks", 143, 1)).LastFailure);

    [Fact]
    public void Read_TaskOnItsWayDown_StillLives()
    {
        var slot = Read(new EcsTask
        {
            TaskArn = "t1",
            TaskDefinitionArn = "td:1",
            LastStatus = "DEACTIVATING",
            DesiredStatus = "STOPPED",
            CreatedAt = Then,
            StoppingAt = Then,
        });
        Assert.Equal((1, TaskPhase.Stopping, "d2"), (slot.LiveTasks, slot.Task!.Phase, slot.Deployment));
    }

    [Fact]
    public void Read_InactiveService_CountsAsNone() => Assert.False(
        EcsReading.Of(new Service { Status = "INACTIVE", TaskDefinition = "td:2" }, [], ElasticsearchVersion.Unknown, true).Exists);
}

public sealed class RollRecordTextTests
{
    [Theory]
    [InlineData(30, "es-")]
    [InlineData(42, "es-a-name-of-20-letters-")]
    public void Record_OfTheMostSlots_FitsAParameterAndComesBackTheSame(int perZone, string prefix)
    {
        var slots = Make.Goal(3, perZone, version: "8.18.0").Slots;
        var goal = new Goal("q", slots.Select(slot => slot with { Name = slot.Name.Replace("es-", prefix) }));
        var record = new RollRecord
        {
            RollId = "20261124-080000-abcd",
            Fingerprint = goal.Fingerprint,
            Direction = RollDirection.Back,
            BackReason = "es-a1 did not come back",
            Since = Make.Now,
            Previous =
            [
                .. goal.Slots.Select(
                    (slot, index) =>
                        index == 4
                            ? null
                            : new PreviousRevision(
                                Make.Arn(slot.Name, 1234),
                                new ElasticsearchVersion(8, 17, 2),
                                index == 7 ? Make.Arn(slot.Name, 1235) : null)),
            ],
            SetsDone = 3,
            ChangesRoles = true,
            CanaryDone = Make.Now.AddMinutes(3),
            Replaced = [.. goal.Slots.Select((_, slot) => slot < 30 ? "i-0123456789abcdef0" : null)],
            Nodes = [.. goal.Slots.Select((_, slot) => slot < 30 ? "aB3-_x" : null)],
            AllocationSet = true,
            Pace = new RollPace(2, TimeSpan.FromSeconds(600), 1, TimeSpan.FromSeconds(40)),
            LastPace = new RollPace(4, TimeSpan.FromSeconds(1200), 3, TimeSpan.FromSeconds(90)),
            End = RollEnd.Halted,
            EndReason = "because",
        };
        record = record.Open(SlotSet.Of(1));
        foreach (var zone in Enumerable.Range(0, 3)) record = record.Open(goal.InZone(zone));
        var text = RollRecordText.Write(goal, record);
        Assert.InRange(text.Length, 500, RollRecordText.MaxLength);
        var back = RollRecordText.Read(goal, text)!;
        Assert.Equal(record.Previous.AsEnumerable(), back.Previous.AsEnumerable());
        Assert.Equal(record.Touched.AsEnumerable(), back.Touched.AsEnumerable());
        Assert.Equal(
            record with { Previous = [], Touched = [] },
            back with { Previous = [], Touched = [], Replaced = record.Replaced, Nodes = record.Nodes });
        Assert.Equal(record.Replaced.AsEnumerable(), back.Replaced.AsEnumerable());
        Assert.Equal(record.Nodes.AsEnumerable(), back.Nodes.AsEnumerable());
    }

    [Fact]
    public void Record_Garbled_ReadsAsNone() => Assert.Null(RollRecordText.Read(Make.Goal(3, 1), "{\"id\":"));
}

public sealed class ShardTableTests
{
    [Fact]
    public void Table_CopyOutsideTheInSyncSet_DoesNotCountAsStarted()
    {
        var goal = Make.Goal(3, 1);
        ShardCopy[] copies =
        [
            new("logs", 0, true, ShardState.Started, "es-a1", "n0"),
            new("logs", 0, false, ShardState.Started, "es-b1", "n1"),
            new("logs", 1, true, ShardState.Started, "stranger", "n9"),
            new("logs", 1, false, ShardState.Unassigned, null, null, "NODE_LEFT"),
        ];
        var settings = new Dictionary<string, string> { ["index.write.wait_for_active_shards"] = "all" };
        var table = ShardTable.Of(goal, copies, [new InSyncShard("logs", 0, ["n0"])], [new IndexSettings("logs", settings)]);
        Assert.Equal(SlotSet.Of(0), table[0].Started);
        Assert.Equal(SlotSet.Of(0, 1), table[0].Placed);
        Assert.Equal(2, table[0].WaitForActive);
        Assert.Equal(1, table[1].StartedElsewhere);
        Assert.Equal(1, table[1].Unassigned);
    }

    [Theory]
    [InlineData("85%", 0.85)]
    [InlineData("0.9", 0.9)]
    [InlineData("20gb", 0.8)]
    [InlineData(null, 0.85)]
    [InlineData("nonsense", 0.85)]
    public void Watermark_InAnyNotation_IsAFractionInUse(string? text, double expected) =>
        Assert.Equal(expected, DiskWatermark.Parse(text).ShareOn(new NodeStats("n", DiskTotalBytes: 100L << 30)), 6);
}
