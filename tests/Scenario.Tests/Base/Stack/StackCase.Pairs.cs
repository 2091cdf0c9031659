using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Slots;
using Quorum.LocalCloud.Apply;
using Quorum.Models.Kernel;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Base.Stack;

internal enum SecondFault { OthersTag, KeyIsScheduledForDeletion, RefreshFails, RepairIsKilled }

/// <param name="IsNameTaken">True if another team uses the name of the resource at which the first run failed.</param>
/// <param name="KilledAtWrite">The index of the write at which the repair run is killed.</param>
internal sealed record FaultPair(FaultPoint First, SecondFault Second, bool IsNameTaken, int KilledAtWrite = 0);

// Even after two faults, the change must finish, and other teams' resources must stay unchanged.
internal sealed partial class StackCase
{
    private const string ForeignTag = "Backup";
    private const int RepairWriteCount = 12;

    private Provider Provider => lab.World.Get<Provider>();

    /// <summary>Sets or removes a tag, if the resource has tags at all.</summary>
    public static void SetTag(JsonObject inputs, string key, string? value)
    {
        (inputs["tags"] as JsonArray)?.RemoveAll(tag => $"{tag!["key"]}" == key);
        (inputs["tags"] as JsonObject)?.Remove(key);
        if (value is null) return;

        (inputs["tags"] as JsonArray)?.Add(new JsonObject { ["key"] = key, ["value"] = value });
        (inputs["tags"] as JsonObject)?.Add(key, value);
    }

    /// <summary>Picks the same number of random failure points for each kind of second fault, with and without a name conflict.</summary>
    public List<FaultPair> Pairs(SeededRandom random, int countPerKind) =>
    [
        .. from second in Enum.GetValues<SecondFault>()
           where second != SecondFault.KeyIsScheduledForDeletion || change.Name == "first-run"
           from isNameTaken in (bool[])[false, true]
           from point in Points
               .Where(each => !isNameTaken || CanHaveNameConflict(each))
               .OrderBy(_ => random.NextUInt64())
               .Take(countPerKind)
           select new FaultPair(point, second, isNameTaken, (int)(random.NextUInt64() % RepairWriteCount)),
    ];

    /// <param name="plantedBug">Corrupts the state after the second fault, to prove that the test can fail.</param>
    public async Task CheckAsync(FaultPair pair, Action? plantedBug = null)
    {
        var nextCommand = await InjectFaultAsync(pair.First) ?? change.Command;
        var tagged = pair.Second == SecondFault.OthersTag ? SetTagEverywhere("daily") : [];
        var foreign = pair.IsNameTaken ? CreateNameConflict(_appliedResources[pair.First.Resource]) : null;
        var originalInputs = $"{foreign?.Inputs}";
        await (pair.Second switch
        {
            SecondFault.KeyIsScheduledForDeletion => ScheduleAndCancelKeyDeletionAsync(nextCommand),
            SecondFault.RefreshFails => FailTheRefreshAsync(nextCommand, pair.First.Resource),
            SecondFault.RepairIsKilled => KillTheRepairAsync(nextCommand, pair.KilledAtWrite),
            _ => Task.CompletedTask,
        });
        plantedBug?.Invoke();

        if (foreign is not null)
        {
            var run = await RunAsync(nextCommand);
            Require($"{Account.Find(foreign.Urn)?.Inputs}" == originalInputs, $"another team's {foreign.Name} was changed or deleted");
            Require(
                change.AbandonCommand is not null || run.Output.Contains("The existing resource is not adopted"),
                $"the name conflict is not reported: {run.Output}");
            lab.World.Do(() => Account.Remove(foreign.Urn));
        }

        await FinishAsync(nextCommand);
        foreach (var resource in Account.Graph.Resources.IntersectBy(tagged, each => each.Urn))
            Require(resource.Tags().ContainsKey(ForeignTag), $"another team's tag was removed from {resource.Name}");

        SetTagEverywhere(null);
        await RequireFinalStateAsync();
    }

    // Launch templates and Auto Scaling groups are excluded. The embedded AWS lists them only with their instances, and the other team has
    // no instances in this test.
    private bool CanHaveNameConflict(FaultPoint point) =>
        point.Fault is CallFault.Refused or CallFault.DeadBefore
        && change.Command == "ProvisionInfra"
        && _appliedResources[point.Resource] is { Type: not (ResourceTypes.LaunchTemplate or ResourceTypes.Group) } resource
        && ResourceTypes.UniqueNameInputs.ContainsKey(resource.Type);

    /// <summary>
    /// Creates another team's resource with the same name, but without the cluster's tags or references to its resources.
    /// </summary>
    private GraphResource CreateNameConflict(GraphResource original)
    {
        var inputs = original.Inputs.DeepClone().AsObject();
        foreach (var name in (string[])["permissionsBoundary", "role", "securityGroups", "subnets", "targetKeyId", "vpcId"])
            inputs.Remove(name);
        if (inputs.ContainsKey("tags")) inputs["tags"] = new JsonObject { ["team"] = "films" };

        var foreign = new GraphResource(original.Type, original.Name, original.Urn, inputs, Custom: true, original.Id);
        lab.World.Do(() => Account.Put(foreign));
        return foreign;
    }

    /// <returns>The URNs of the resources that have tags.</returns>
    private List<string> SetTagEverywhere(string? value) => lab.World.Do(() =>
    {
        var tagged = Account.Graph.Resources.Where(resource => resource.Tags().Count > 0).ToList();
        foreach (var resource in tagged) SetTag(resource.Inputs, ForeignTag, value);
        return tagged.ConvertAll(resource => resource.Urn);
    });

    // A key that no volume uses yet is simply created again.
    private async Task ScheduleAndCancelKeyDeletionAsync(string command)
    {
        if (!Account.Graph.OfType(ResourceTypes.Volume).Any()) return;

        var key = Account.Graph.OfType(ResourceTypes.KmsKey).Single();
        key.Inputs[LookupArea.KeyStateInput] = "PendingDeletion";
        var run = await RunAsync(command);
        Require(!run.Succeeded && run.Output.Contains("cancel-key-deletion"), $"the key's rescue is not advised: {run.Output}");
        key.Inputs.Remove(LookupArea.KeyStateInput);
    }

    private async Task FailTheRefreshAsync(string command, string resource)
    {
        Provider.UnreadableResources.Add(resource);
        await RunAsync(command);
        Provider.UnreadableResources.Clear();
    }

    private async Task KillTheRepairAsync(string command, int write)
    {
        await new Runner(write, lastWriteArrives: true).RunAsync(() => RunAsync(command));
        await lab.Clock.Delay(RollPolicies.For(lab.Settings).Lock.Expiry * 2, lab.Cancellation);
    }
}
