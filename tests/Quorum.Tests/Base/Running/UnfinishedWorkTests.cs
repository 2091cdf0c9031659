using System.Text;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Inspection;
using Quorum.Features.Logins;
using Quorum.Features.Snapshots;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Destroying;
using Quorum.Operations.Restore;
using Quorum.Operations.Roll;
using Quorum.Operations.Rollback;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Rollout.Observing;
using Ssm = Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Tests.Base.Running;

/// <summary>Tests the record of unfinished commands: its format, which calls count as a change, and how Status reports it.</summary>
public sealed class UnfinishedWorkTests
{
    private static readonly string[] Commands =
    [
        "Deploy", "RollService", "ProvisionInfra", "Rollback", "RotateSecrets", "RefreshInstances", "WipeSlot", "Drill",
        "Snapshot", "RestoreDrill", "RestoreData", "Application", "Smoke", "Destroy",
    ];

    public static TheoryData<string> EachCommand => [.. Commands];

    [Fact]
    public void Text_OfAnyWorks_FitsAParameterAndKeepsTheNewest()
    {
        var random = new Random(56);
        for (var round = 0; round < 100; round++)
        {
            var records = Enumerable.Range(0, random.Next(1, 30)).Select(_ => RandomWork(random)).ToList();

            var kept = WorkText.TrimToFit(records);
            var text = WorkText.Write(kept);

            Assert.InRange(Encoding.UTF8.GetByteCount(text), 2, RecordStore.MaxBytes);
            Assert.DoesNotContain("{{", text, StringComparison.Ordinal);
            Assert.Equal(records[0].Since, kept[0].Since);
            Assert.Equal(kept.Select(work => $"{work.FinishAdvice}"), WorkText.Read(text)!.Select(work => $"{work.FinishAdvice}"));
        }
    }

    [Fact]
    public void Text_Damaged_IsReadOrRefusedWithoutAnException()
    {
        var random = new Random(57);
        string[] pieces = ["null", "[]", "{}", "\"", ",", "7", "", "[null]"];
        var wipe = Work("WipeSlot") with { Options = [new("--slot-to-wipe", "es-a1")], Commit = "a" };
        var validText = WorkText.Write([wipe]);
        var refused = 0;
        for (var round = 0; round < 3000; round++)
        {
            var cutStart = random.Next(validText.Length);
            var cutEnd = Math.Min(validText.Length, cutStart + random.Next(50));

            var records = WorkText.Read(validText[..cutStart] + pieces[random.Next(pieces.Length)] + validText[cutEnd..]);

            if (records is null) refused++;
            else Assert.All(records, work => Assert.NotEmpty($"{work} {work.Origin} {work.FinishAdvice}"));
        }

        Assert.InRange(refused, 1, 2999);
    }

    [Fact]
    public void Finish_OfACommand_HasItsOptionsAndNoConsentOrBody()
    {
        Assert.Equal("--delete-data es-a1-data", OptionsOf(new DestroyCommand("es-a1-data", Confirm: "prod")));
        Assert.Equal("--ecs-alone", OptionsOf(new RollbackCommand(EcsAlone: true)));
        Assert.Equal("--write-probe true", OptionsOf(new SmokeCommand("/home/ann", "smoke.json", WriteProbe: true)));
        Assert.Equal(
            "--shipper-name beat --shipper-indices a-*+b --login-key 30d",
            OptionsOf(new ShipperCommand("beat", "a-*+b", LoginAction: null, LoginKey: "30d")));
        Assert.False(new CurlCommand("/_security/user/ann", "PUT", """{"password":"x"}""", null, "prod").IsRecorded);

        static string OptionsOf(Command command) => string.Join(' ', command.ResumeCommand.ToArguments());
    }

    [Theory]
    [InlineData("POST", "/books/_search", "None")]
    [InlineData("POST", "/_ingest/pipeline/_simulate", "None")]
    [InlineData("PUT", "/_snapshot/quorum/nightly", "Prepares")]
    [InlineData("POST", "/_snapshot/quorum/nightly/_restore", "Lasting")]
    [InlineData("POST", "/_an_api_of_a_later_version", "Lasting")]
    public void Call_ToElasticsearch_CountsAsAChangeUnlessItIsKnownNotTo(string method, string path, string change) =>
        Assert.Equal(change, $"{ElasticsearchChanges.Of(new(method), path)}");

    [Fact]
    public void Call_ToAws_CountsAsAChangeUnlessItIsKnownNotTo()
    {
        Assert.Equal(Change.None, AwsChanges.Of(new Ssm.PutParameterRequest { Name = "/quorum/a/roll/lock" }));
        Assert.Equal(Change.None, AwsChanges.Of(new Ssm.SendCommandRequest()));
        Assert.Equal(Change.Prepares, AwsChanges.Of(new Amazon.ECR.Model.PutImageRequest()));
        Assert.Equal(Change.Lasting, AwsChanges.Of(new Ssm.PutParameterRequest { Name = "/quorum/a/tls/state" }));
        Assert.Equal(Change.Lasting, AwsChanges.Of(new Amazon.ECS.Model.UpdateServiceRequest()));
    }

    [Theory]
    [MemberData(nameof(EachCommand))]
    public void GettingDataBack_BesideAnyUnfinishedWork_NeverWaits(string unfinished)
    {
        Command[] emergencyCommands =
        [
            new SnapshotCommand(SnapshotChecksums: false),
            new WipeSlotCommand("es-a1"),
            new RestoreDataCommand(null, "books", null, null, null),
        ];

        Assert.DoesNotContain(
            emergencyCommands,
            command => UnfinishedWorkRules.HandlingOf(command.ResumeCommand, Work(unfinished)) == WorkHandling.IsRefused);
    }

    [Theory]
    [MemberData(nameof(EachCommand))]
    public void Status_OfAnyUnfinishedWork_NamesItBesideEveryOtherProblem(string command)
    {
        var symptoms = CreateSymptoms(SlotState.Stopped) with { ExpiringCertificates = "in 3 days" };

        var problems = ProblemList.Of(symptoms, [Work(command)]);

        Assert.Contains(problems, problem => $"{problem.Next}" == $"finish it with {Advice.To(command)}");
        Assert.Contains(problems, problem => problem.Name == "stopped");
        Assert.Contains(problems, problem => problem.Name == "certificate");
    }

    [Theory]
    [InlineData("Rollback")]
    [InlineData("RotateSecrets")]
    [InlineData("Destroy")]
    public void Status_OfASlotThatTheWorkHasStopped_AdvisesOnlyThatWork(string command)
    {
        var symptoms = CreateSymptoms(SlotState.Stopped) with { UnfinishedChanges = ["the last roll was interrupted"] };

        var steps = ProblemList.Of(symptoms, [Work(command)]).Select(problem => $"{problem.Next}").Distinct();

        Assert.Equal([$"finish it with {Advice.To(command)}"], steps);
    }

    [Fact]
    public void Status_OfARotationThatAReleaseLeft_NamesItBehindTheStoppedSlot()
    {
        var symptoms = CreateSymptoms(SlotState.Stopped) with { Rotation = Quorum.Base.Cluster.Security.RotationStep.Trust };

        Assert.Equal(["stopped", "rotating"], ProblemList.Of(symptoms, []).Select(problem => problem.Name));
    }

    private static Symptoms CreateSymptoms(SlotState firstSlotState) =>
        new("prod", "parameters.json", [new("es-a1", firstSlotState), new("es-b1", SlotState.Joined), new("es-c1", SlotState.Joined)])
        {
            BootstrappedUuid = "uuid",
            CurrentUuid = "uuid",
            Health = HealthStatus.Yellow,
        };

    private static WorkRecord Work(string command) => new(command, "ann on desk", DateTimeOffset.UnixEpoch);

    private static WorkRecord RandomWork(Random random)
    {
        var length = random.Next(4) == 0 ? random.Next(6000) : random.Next(40);
        var value = new string(random.GetItems<char>("ab{{}\"\\ü+ ", length));
        return Work(Commands[random.Next(Commands.Length)]) with
        {
            Since = DateTimeOffset.UnixEpoch.AddSeconds(random.Next()),
            Options = [new("--restore-indices", value)],
        };
    }
}
