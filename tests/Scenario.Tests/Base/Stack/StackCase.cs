using System.Net;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Stack;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Base.Stack;

internal enum CallFault { Refused, DeadBefore, DeadAfter, Unanswered }

/// <param name="WriteIndex">The index of the resource's API call among all writes of the command.</param>
internal sealed record FaultPoint(string Resource, int WriteIndex, CallFault Fault);

/// <summary>
/// Checks that a stack change can be finished after a failed call, a killed run or a lost response at any resource. The first suggested
/// command must finish the change, even from another machine. The account and the stack must then be the same as after a run without the
/// fault.
/// </summary>
internal sealed partial class StackCase(Lab lab, StackChange change, SavedState start)
{
    private static readonly string[] TypesHoldingData =
        [ResourceTypes.Bucket, ResourceTypes.KmsKey, ResourceTypes.LogGroup, ResourceTypes.Volume, ResourceTypes.HostedZone];

    private List<string> _expectedFacts = [];
    private Dictionary<string, LocalCloud.Apply.GraphResource> _appliedResources = [];
    private SavedState? _stateAfterChange;

    public List<FaultPoint> Points { get; } = [];

    /// <summary>The resources that the account has when the change is done.</summary>
    public List<string> ExpectedResources { get; } = [];

    private ResourceStore Account => lab.World.Get<ResourceStore>();

    private string LockFile => Path.Combine(lab.Copy.LocalFolder, "stack.lock");

    /// <summary>Runs the change without a fault, and collects the points at which a fault can be injected.</summary>
    public static async Task<StackCase> BeginAsync(Lab lab, StackChange change)
    {
        await change.SetUp(lab);
        var start = await lab.SaveAsync();
        var testCase = new StackCase(lab, change, start);

        await lab.RestoreAsync(start);
        var typesBefore = testCase.Account.Graph.Resources.Select(resource => resource.Type).ToList();
        var runner = new Runner();
        await runner.RunAsync(() => change.AlwaysFails ? testCase.RunAsync(change.Command) : testCase.MustAsync(change.Command));
        testCase._appliedResources = testCase.Account.Graph.Resources
            .DistinctBy(resource => resource.Name)
            .ToDictionary(resource => resource.Name);
        testCase.NewTypes.AddRange(testCase._appliedResources.Values.Select(resource => resource.Type).Except(typesBefore));
        if (change.AlwaysFails) await testCase.RetryWithAdviceAsync(change.AbandonCommand!(lab));
        else if (change.AbandonCommand is not null) await testCase.MustAsync(change.AbandonCommand(lab));

        testCase._expectedFacts = await testCase.FactsAsync();
        testCase.ExpectedResources.AddRange(
            testCase.Account.Graph.Resources.Where(resource => resource.Custom).Select(resource => resource.Name));

        // ECS refuses to delete a cluster that has services.
        if (change.HasNodes) testCase.ExpectedResources.Remove("ecs-cluster");

        testCase.Points.AddRange(
            from write in runner.Writes.Index()
            where write.Item.Resource is not null
            from fault in Enum.GetValues<CallFault>()
            select new FaultPoint(write.Item.Resource!, write.Index, fault));
        testCase._stateAfterChange = await lab.SaveAsync();
        return testCase;
    }

    /// <param name="plantedBug">Corrupts the state after the fault, to prove that the test can fail.</param>
    public async Task CheckAsync(FaultPoint point, Action? plantedBug = null)
    {
        var nextCommand = await InjectFaultAsync(point);
        plantedBug?.Invoke();

        await FinishAsync(nextCommand);
        await RequireFinalStateAsync();
    }

    /// <returns>The command that a user runs next, or null if the change finished despite the fault.</returns>
    private async Task<string?> InjectFaultAsync(FaultPoint point)
    {
        await lab.RestoreAsync(start);
        var output = await (point.Fault switch
        {
            CallFault.Refused => RefuseAsync(point),
            CallFault.Unanswered => LoseTheResponseAsync(point),
            _ => KillRunnerAsync(point),
        });
        RequirePrivateBucket();
        if (change.AbandonCommand is null && output is null) return null;

        var nextCommand = change.AbandonCommand?.Invoke(lab) ?? PrintedAdvice.First(output!)?.Commands[0];
        Require(nextCommand is not null, "no command was printed");

        // The record of an unfinished command does not store --confirm or --allow, so the user passes the option again.
        var consentOption = Regex.Match(change.Command, @" --(confirm|allow) \S+").Value;
        return nextCommand!.Contains(consentOption) ? nextCommand : nextCommand + consentOption;
    }

    private async Task FinishAsync(string? command)
    {
        var volumes = lab.World.Get<Inventory>().Volumes.ToDictionary(volume => volume.Slot, volume => volume.Id);
        if (command is not null) await new Runner().RunAsync(() => MustAsync(command));

        foreach (var volume in lab.World.Get<Inventory>().Volumes)
            Require(volumes.GetValueOrDefault(volume.Slot, volume.Id) == volume.Id, $"the volume of {volume.Slot} was made anew");
    }

    /// <summary>
    /// Deletes a resource manually after the change. Both a dry run and a real run must report the deletion and any lost data. A run as the
    /// deploy role must recreate the resource, or print the command for an administrator.
    /// </summary>
    public async Task DeleteByHandAsync(string name)
    {
        await lab.RestoreAsync(_stateAfterChange!);
        var resource = Account.Graph.Resources.Single(each => each.Name == name);
        if (resource.Type == ResourceTypes.Volume) new ManualVolumeChanges(lab, resource.Slot).Delete();
        else lab.World.Do(() => lab.World.Get<Provider>().Remove(resource));

        var planned = await lab.MustAsync("ProvisionInfra --dry-run");
        var run = await RunAsync("ProvisionInfra");

        // A deploy role that has lost its own permissions cannot take the lock, so an administrator must run the command.
        if (run.Output.Contains("the cluster's lock cannot be taken") && run.Output.Contains("check your permissions"))
            run = await lab.MustAsync("ProvisionInfra");

        foreach (var output in (string[])[planned.Output, run.Output])
        {
            Require(output.Contains($"{name}: is gone"), $"it is not named as gone: {output}");
            Require(
                Regex.IsMatch(output, "warning: .* (is|are) (lost|deleted)") == TypesHoldingData.Contains(resource.Type),
                $"its loss: {output}");
        }

        if (!run.Succeeded)
        {
            Require(run.Output.Contains("Log in as an administrator"), run.Output);
            run = await lab.MustAsync("ProvisionInfra");
        }

        Require(Regex.IsMatch(run.Output, $@"will recreate: \w+ {name}\b"), $"its repair is not named: {run.Output}");
        if (change.HasNodes) await MustAsync("Deploy");
        await RequireFinalStateAsync();
    }

    private async Task RequireFinalStateAsync()
    {
        var actualFacts = await FactsAsync();
        string[] differences =
        [
            .. actualFacts.Except(_expectedFacts).Select(fact => $"too much: {fact}"),
            .. _expectedFacts.Except(actualFacts).Select(fact => $"missing: {fact}")
        ];
        Require(differences is [], string.Join('\n', differences));
    }

    /// <returns>The command's output, or null if the command succeeded despite the lost response.</returns>
    private async Task<string?> LoseTheResponseAsync(FaultPoint point)
    {
        LabRun run = null!;
        lab.World.Do(() => lab.World.Get<Provider>().LostResponses.Add(point.Resource));
        await new Runner().RunAsync(async () => run = await RunAsync(change.Command));
        Require(lab.World.Get<Provider>().LostResponses.Count == 0, "no answer was lost");
        Require(run.Output.Contains($"{point.Resource}: {(run.Succeeded ? "adopted" : "RequestError")}"), $"it is not named: {run.Output}");
        return run.Succeeded ? null : run.Output;
    }

    private async Task<string?> RefuseAsync(FaultPoint point)
    {
        LabRun run = null!;
        await new Runner().RunAsync(async () => run = await lab.WhileRefusingAsync(point.Resource, () => RunAsync(change.Command)));
        Require(!run.Succeeded && run.Output.Contains($"{point.Resource}: LimitExceeded"), "the failure does not name its cause");
        return run.Output;
    }

    private async Task<string?> KillRunnerAsync(FaultPoint point)
    {
        var runner = new Runner(point.WriteIndex, lastWriteArrives: point.Fault == CallFault.DeadAfter);
        await runner.RunAsync(() => RunAsync(change.Command));
        Require(runner.IsDead && runner.Writes[^1].Resource == point.Resource, "the command wrote in another order than before");

        MoveToAnotherMachine();
        await lab.Clock.Delay(RollPolicies.For(lab.Settings).Lock.Expiry + TimeSpan.FromSeconds(1), lab.Cancellation);
        return (await RunAsync("Status")).Output;
    }

    /// <summary>Changes the host name in the killed run's lock file and SSM record, as if the run had been on another machine.</summary>
    private void MoveToAnotherMachine() => lab.World.Do(() =>
    {
        File.WriteAllText(LockFile, File.ReadAllText(LockFile).Replace($"@{Dns.GetHostName()} ", "@elsewhere "));
        var parameters = lab.World.Get<ParameterStore>();
        var record = parameters.Find(lab.Settings.ParameterPath + RecordName.Stack)!;
        parameters.Put(record with { Kept = Regex.Replace(record.Kept, "(?<=\"(host|place)\":\")[^\"]*", "elsewhere") });
    });

    private void RequirePrivateBucket()
    {
        var protectionCount = Account.Graph.Resources
            .Count(resource => resource.Name is "snapshot-bucket-closed" or "snapshot-bucket-policy");
        Require(protectionCount == 2 || !File.Exists(StackChange.SnapshotFileOf(lab)), "a bucket with a snapshot is open");
    }

    private async Task MustAsync(string command)
    {
        // SNS lists no id for an unconfirmed subscription. If such a subscription is missing from the stack, it is deleted with its topic
        // and is not counted.
        var (stack, _) = await new ProvisionStage(lab.Clock).ReadAsync(lab.Settings, lab.Cancellation);
        var before = Account.Graph.Resources.Count(each => each.Type != GraphTopics.SubscriptionType || stack.ByUrn(each.Urn) is not null);
        var run = await RunAsync(command);
        Require(run.Succeeded, $"{command} failed: {run.Output}");
        if (!command.StartsWith("Destroy")) return;

        var deleted = before - Account.Keys.Count();
        var countText = deleted == 1 ? "1 resource" : $"{deleted} resources";
        Require(Regex.IsMatch(run.Output, $@"\b{countText} of \S+ will be deleted"), $"it deleted {deleted}, and announced others");
    }

    private Task<LabRun> RunAsync(string command) =>
        lab.RunAsync(
            PrintedAdvice.SplitArguments(command), new() { Role = change.HasNodes && !change.NeedsAdministrator ? DeployRole() : null });

    private SessionAWSCredentials DeployRole()
    {
        var role = lab.Settings.Infra.RoleName("deploy");
        var arn = $"arn:aws:sts::{lab.Settings.AccountId}:assumed-role/{role}/GitHubActions";
        var session = new Session("ASIADEPLOY", role, arn, "AROADEPLOY:GitHubActions", lab.Clock.Now.AddHours(1), "its key", "its-token");
        lab.World.Do(() => lab.World.Get<Sessions>().Add(session));
        return new(session.AccessKeyId, session.Secret, session.Token);
    }

    private async Task<List<string>> FactsAsync()
    {
        var stack = await new ProvisionStage(lab.Clock).ReadAsync(lab.Settings, lab.Cancellation);
        var books = change.HasNodes ? await (await lab.ClientAsync()).CountAsync(Lab.Books, lab.Cancellation) : 0;
        return
        [
            .. Account.Graph.Resources.Select(resource => $"the account has {resource.Id} with {resource.Inputs.ToJsonString()}"),
            .. stack.Graph.Resources.Where(each => each.Custom).Select(each => $"the stack has {each.Name}, protected: {each.Protect}"),
            $"{stack.Pending.Count} pending operations",
            $"locked: {File.Exists(LockFile)}",
            $"a snapshot: {File.Exists(StackChange.SnapshotFileOf(lab))}",
            $"{books} documents",
        ];
    }
}
