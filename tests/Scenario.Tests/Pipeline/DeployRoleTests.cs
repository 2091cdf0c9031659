using System.Text.Json.Nodes;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.ApiModels;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Iam;
using Quorum.Operations.Roll;

namespace Quorum.Scenarios.Pipeline;

/// <summary>
/// The calls of a whole run (deployment, roll, preflight, smoke test, rotation, snapshot, rollback, replaced instances), as the embedded
/// AWS saw them, against the policies of the deploy role as infra/ makes them: every call is allowed with its resource and conditions, and
/// no statement is there for nothing.
/// </summary>
[Trait("Fixture", nameof(DeployRoleTests))]
[NeedsProcess("the bastion's shell")]
public sealed class DeployRoleTests(DeployRoleTests.Run run) : IClassFixture<DeployRoleTests.Run>
{
    [Fact]
    public void Calls_OfAWholeRun_AreAllowedToTheDeployRole()
    {
        Assert.Contains(run.Calls, call => call.Action == "ecs:UpdateService");
        Assert.Contains(run.Calls, call => call.Action == "iam:PassRole");
        Assert.Contains(run.Calls, call => call.Action == "ssm:SendCommand");
        Assert.Contains(run.Calls, call => call.Action == "sts:AssumeRole");
        Assert.DoesNotContain(run.Calls, call => call.Resource.Length == 0);
        Assert.DoesNotContain(run.Calls, call => !run.Policies.Allow(call));
    }

    [Fact]
    public void Requests_OfAWholeRun_FitTheApiModels() =>
        Assert.Empty(run.Requests.SelectMany(sent => ApiModel.Of(sent.Service).Problems(sent.Operation, sent.Request)));

    /// <summary>A new call must be made in the run, so that it is checked too.</summary>
    [Fact]
    public void Requests_OfAWholeRun_AreOfEveryKindThatThePipelineMakes() => Assert.Equal(
        // SessionTunnelTests, ImageRetentionTests, AwsProfileTests, ComplianceTests,
        // AccountCompatibilityTests and OutageRecoveryTests check these.
        // The embedded AWS has neither S3 nor KMS. The tests of the stack and of backups make their calls, and DescribeSnapshots.
        // PreviousZoneTests reads the connections of VPC endpoints as the deploy role.
        // The tests of Bootstrap make its calls to S3 and KMS, which only an administrator may make.
        "AddTagsToResource BatchDeleteImage CreateKey CreateTags DeleteObjects DeleteTags DescribeAccountAttributes DescribeAddresses "
            + "DescribeDhcpOptions DescribeSnapshots DescribeVolumeStatus DescribeVpcEndpointConnections "
            + "DescribeVpcs GetBucketPolicy GetBucketVersioning GetConsoleOutput "
            + "GetEbsDefaultKmsKeyId ListBuckets ListGrants ListKeys ListObjectsV2 ListVersions PutBucket PutBucketPolicy "
            + "PutBucketVersioning PutPublicAccessBlock StartSession TagResource TerminateSession",
        string.Join(
            ' ', SentRequests.PossibleOperations().Except(run.Requests.Select(sent => sent.Operation)).Order(StringComparer.Ordinal)));

    [Fact]
    public void Parameters_OfAWholeRun_AreNotCreatedRightAfterTheirDeletion() => Assert.Empty(run.CreatedTooSoon);

    [Fact]
    public void Deploy_ThroughTheBastion_RollsUnderTheWriteProof()
    {
        var (first, roll, rolled, comments) = run.ThroughTheBastion;
        Assert.Equal((StageResult.Changed, StageResult.Changed), (first.Result, roll.Result));
        Assert.Equal(3, rolled.Report!.Touched.Count);
        Assert.True(rolled.Proof?.Proved, rolled.Proof?.ToString() ?? "no proof was made");
        // What SSM keeps of it: the same script each time, and no password.
        Assert.NotEmpty(comments);
        Assert.All(comments, comment => Assert.StartsWith("quorum ", comment));
    }

    /// <summary>The nightly role reaches the private cluster by one document, which always asks as the smoke user.</summary>
    [Fact]
    public async Task Calls_OfASmokeTestThroughTheBastion_AreAllowedToTheNightlyRole()
    {
        var nightly = await Policies.MakeAsync(Policies.Config, "policy-nightly");
        Assert.Contains(
            run.SmokeCalls,
            call => call.Action == "ssm:SendCommand" && call.Resource.EndsWith(":document/quorum-test-smoke", StringComparison.Ordinal));
        Assert.DoesNotContain(run.SmokeCalls, call => !nightly.Allow(call));
        // What the deploy role's writes go by is a shell: the nightly role has none.
        Assert.DoesNotContain(
            run.Calls, call => call.Resource.EndsWith("/AWS-RunShellScript", StringComparison.Ordinal) && nightly.Allow(call));
    }

    [Fact]
    public async Task Calls_OfAnotherCluster_AreNot()
    {
        // That the policies would refuse something: the same calls on a cluster of another name.
        var other = await Policies.MakeAsync(Policies.Config with { ClusterName = "another" });
        var refused = run.Calls.Where(call => !other.Allow(call)).Select(call => call.Action).Distinct().ToList();
        foreach (var action in new[]
        {
            "ecs:UpdateService", "ecs:ListTasks", "ecs:ListServices", "ssm:PutParameter", "ssm:SendCommand", "iam:PassRole",
            "sts:AssumeRole", "ec2:TerminateInstances",
        })
            Assert.Contains(action, refused);
        Assert.DoesNotContain("ec2:DescribeInstances", refused);
    }

    public static async Task<IEnumerable<TheoryDataRow<string>>> Statements() =>
        (await Policies.MakeAsync(Policies.Config)).Names.Select(name => new TheoryDataRow<string>(name));

    [Theory]
    [MemberData(nameof(Statements))]
    public void Statement_Removed_TakesAwayACallThatIsMade(string statement)
    {
        var without = run.Policies.Without(statement);
        var lost = run.Calls.FirstOrDefault(call => !without.Allow(call));
        if (lost is null)
            Assert.True(
                Elsewhere.ContainsKey(statement),
                $"{statement} can go: nothing that was called needs it, and no call of another kind of run is named for it");
        if (Elsewhere.GetValueOrDefault(statement) is not { } elsewhere) return;
        Assert.True(lost is null, $"{statement}: {lost} is seen here, so that it need not be named");
        Assert.True(run.Policies.Allow(elsewhere), $"{statement}: {elsewhere}");
        Assert.False(without.Allow(elsewhere), $"{statement}: {elsewhere} is allowed without it");
    }

    // Calls that a run in which nothing fails does not make. What Pulumi calls is compared in DeployRightsTests.
    private static readonly Dictionary<string, Call> Elsewhere = new()
    {
        ["DeadInstancesLeaveTheCluster"] = new(
            "ecs:DeregisterContainerInstance",
            "arn:aws:ecs:eu-central-1:000000000000:cluster/quorum-test",
            new Dictionary<string, string>()),
        ["EnhancedScansHaveNoResourceLevel"] = new("inspector2:ListFindings", "*", new Dictionary<string, string>()),
        // TunnelScenarioTests makes these as the deploy role.
        ["TunnelsToThisClusterOnly"] = new(
            "ssm:StartSession", "arn:aws:ssm:eu-central-1:000000000000:document/quorum-test-tunnel", new Dictionary<string, string>()),
        ["ItsOwnSessions"] = new(
            "ssm:TerminateSession",
            "arn:aws:ssm:eu-central-1:000000000000:session/job-1",
            new Dictionary<string, string> { ["aws:userid"] = "AROA1:job", ["ssm:resourceTag/aws:ssmmessages:session-id"] = "AROA1:job" }),
        ["AChannelNeedsItsSessionsToken"] = new(
            "ssmmessages:OpenDataChannel", "arn:aws:ssm:eu-central-1:000000000000:session/job-1", new Dictionary<string, string>()),
        ["ASlotStandsInForALostBastion"] = new(
            "ssm:SendCommand",
            "arn:aws:ec2:eu-central-1:000000000000:instance/i-1",
            new Dictionary<string, string>
            {
                ["ssm:resourceTag/quorum:cluster"] = "quorum-test",
                ["ssm:resourceTag/quorum:slot"] = "es-a1",
            }),
    };

    /// <summary>One right that a call needed.</summary>
    public sealed record Call(string Action, string Resource, IReadOnlyDictionary<string, string> Context)
    {
        public override string ToString() =>
            $"{Action} on {Resource}{string.Concat(Context.Select(pair => $", {pair.Key} = {pair.Value}"))}";
    }

    /// <summary>What is attached to the deploy role.</summary>
    public sealed class Policies
    {
        private static readonly string[] Documents =
            ["policy-deploy", "policy-provision-ec2", "policy-provision-named", "policy-provision-state"];

        private readonly List<(string Document, JsonObject Statement)> _statements;

        private Policies(IEnumerable<(string, JsonObject)> statements) => _statements = [.. statements];

        internal static InfraConfig Config { get; } = new()
        {
            ClusterName = "quorum-test",
            Region = "eu-central-1",
            AccountId = "000000000000",
            GitHubRepository = "octo-org@1234/octo-repo@5678",
        };

        /// <summary>Of the statements that are for the pipeline's own calls and that allow.</summary>
        internal IEnumerable<string> Names =>
            _statements.Where(each => each.Document == "policy-deploy" && (string?)each.Statement["Effect"] == "Allow")
                .Select(each => (string)each.Statement["Sid"]!);

        /// <param name="documents">Names in the graph; those of the deploy role when none is given.</param>
        internal static async Task<Policies> MakeAsync(InfraConfig config, params string[] documents)
        {
            var graph = JsonNode.Parse(await GraphExport.ExportAsync(config, "dev"))!["resources"]!.AsArray();
            return new(
                (documents.Length > 0 ? documents : Documents).SelectMany(
                    name => JsonNode.Parse(
                        (string)graph.Single(
                            resource => (string?)resource!["name"] == name)!["inputs"]!["policy"]!)!["Statement"]!.AsArray()
                        .Select(one => (name, one!.AsObject()))));
        }

        internal Policies Without(string name) =>
            new(_statements.Where(each => !(each.Document == "policy-deploy" && (string?)each.Statement["Sid"] == name)));

        internal bool Allow(Call call) => PolicyEvaluator.Evaluate(
            [new JsonObject { ["Statement"] = new JsonArray([.. _statements.Select(each => each.Statement.DeepClone())]) }.ToJsonString()],
            call.Action, call.Resource,
            new Dictionary<string, string>(call.Context) { ["aws:RequestedRegion"] = Config.Region }) == Ruling.Allowed;
    }

    /// <summary>The run, once for all of these tests.</summary>
    public sealed class Run : IAsyncLifetime
    {
        public IReadOnlyList<Call> Calls { get; private set; } = [];

        /// <summary>Of a smoke test that only looks, as in the night.</summary>
        public IReadOnlyList<Call> SmokeCalls { get; private set; } = [];

        public IReadOnlyList<(string Service, string Operation, JsonNode Request)> Requests { get; private set; } = [];

        public IReadOnlyList<string> CreatedTooSoon { get; private set; } = [];

        public Policies Policies { get; private set; } = null!;

        /// <summary>The first deployment and a roll, each REST call by the bastion.</summary>
        internal (StageOutcome First, StageOutcome Roll, RolledCluster Rolled, string[] Comments) ThroughTheBastion { get; private set; }

        public async ValueTask InitializeAsync()
        {
            Policies = await Policies.MakeAsync(Policies.Config);
            await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
            using var requests = new SentRequests(lab.Settings.LocalEndpoint);
            string[] ssm = ["--cluster-access", "ssm"];
            var first = await lab.MustDeployAsync(ssm);
            lab.ConfigureRecovery("60mb");
            var second = await lab.MustDeployAsync(ssm);
            await lab.MustAsync("Rollback");
            await lab.MustAsync(["Smoke", .. ssm]);
            await lab.MustAsync("Snapshot");
            await lab.MustAsync("Verify");
            await lab.MustAsync("RotateSecrets");
            await RefreshAsync(lab);
            await lab.OnClusterAsync((_, cluster) => cluster.LogsAsync("es-a1", default));
            Calls = await RecordedAsync(lab);
            using (var aws = new AwsClients(lab.Settings, lab.Clock))
            {
                var sent = await aws.Ssm.ListCommandInvocationsAsync(new ListCommandInvocationsRequest());
                string[] comments = [.. sent.CommandInvocations.Select(command => command.Comment)];
                ThroughTheBastion = (first["RollService"], second["RollService"], second.Rolled!, comments);
            }

            using (var http = new LocalAccessKey(lab.Settings.LocalKeyFile).Client())
                await http.DeleteAsync(new Uri($"{lab.Settings.LocalEndpoint}/_quorum/calls"));
            await lab.MustAsync(["Smoke", "--write-probe", "false", .. ssm]);
            SmokeCalls = await RecordedAsync(lab);

            await RareCallsAsync(lab);
            Requests = [.. requests.All];
            CreatedTooSoon = lab.FilesWith(["created again too soon"]);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        /// <summary>A repository that somebody changed, a slot that cannot start, and the cluster's end.</summary>
        private static async Task RareCallsAsync(Lab lab)
        {
            using var context = new StageContext(lab.Settings, lab.Clock);
            var (ecr, name) = (context.Aws.Ecr, lab.Settings.RepositoryName);
            await ecr.PutImageTagMutabilityAsync(new() { RepositoryName = name, ImageTagMutability = "MUTABLE" });
            await ecr.PutImageScanningConfigurationAsync(
                new() { RepositoryName = name, ImageScanningConfiguration = new() { ScanOnPush = false } });

            // The correction ends the rollback that is in effect.
            lab.ConfigureRecovery("41mb");
            lab.BreakConfiguration();
            await lab.FailureOfAsync("Deploy");
            Assert.Equal("rolled back", lab.LastRoll.Report!.Outcome);
            await new EcsClusterReader(context.Aws.Ecs, "quorum-test").NewestRevisionsAsync("quorum-test-es-a1", 2, default);
            await lab.DisconnectAgentAsync("es-b1");
            await lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
        }

        private static async Task RefreshAsync(Lab lab)
        {
            const string newAmi = "--infra-options amiId=ami-0fedcba9876543210";
            await lab.MustAsync($"ProvisionInfra {newAmi}");
            await lab.MustAsync($"RefreshInstances {newAmi}");
        }

        // What roles called is their own affair: the execution role's in the preflight.
        internal static async Task<IReadOnlyList<Call>> RecordedAsync(Lab lab)
        {
            using var http = new LocalAccessKey(lab.Settings.LocalKeyFile).Client();
            var record = JsonNode.Parse(await http.GetStringAsync(new Uri($"{lab.Settings.LocalEndpoint}/_quorum/calls")))!;
            Assert.Equal(0, (int)record["leftOut"]!);
            return [.. record["calls"]!.AsArray().Where(call => (string?)call!["role"] == "").Select(
                call => new Call((string)call!["action"]!, (string)call["resource"]!, call["context"]!.AsObject()
                    .ToDictionary(pair => pair.Key, pair => (string)pair.Value!)))];
        }
    }
}
