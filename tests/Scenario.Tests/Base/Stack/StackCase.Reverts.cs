using System.Text.RegularExpressions;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Resources;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Base.Stack;

// A change that AWS keeps refusing can be taken back with the printed commands.
internal sealed partial class StackCase
{
    private const int MaxAttempts = 4;

    /// <summary>The types of which the change creates the account's first resource.</summary>
    public List<string> NewTypes { get; } = [];

    /// <summary>The faults at the calls that replace a volume.</summary>
    public List<FaultPoint> VolumePoints => Points.FindAll(point => _appliedResources[point.Resource].Type == ResourceTypes.Volume);

    /// <summary>Denies every action on a type for good. The change must fail, and both its revert and Destroy must work.</summary>
    public async Task CheckDeniedTypeAsync(string type)
    {
        await lab.RestoreAsync(start);
        Provider.Denied.All.Add(type);

        var denied = await lab.RunAsync(change.Command);
        Require(!denied.Succeeded && denied.Output.Contains("not authorized to perform"), $"the denial is not named: {denied.Output}");

        await RetryWithAdviceAsync(change.AbandonCommand!(lab));
        await RequireFinalStateAsync();
        await RetryWithAdviceAsync(StackChange.DestroyAll);
        Require(!Account.Keys.Any(), "Destroy has left resources");
    }

    /// <summary>Breaks a replacement of volumes. After the revert, each slot must have its old volume, and no other.</summary>
    public async Task RevertReplacementAsync(FaultPoint point)
    {
        await lab.RestoreAsync(start);
        var before = VolumeIds();
        await (point.Fault switch
        {
            CallFault.Refused => RefuseAsync(point),
            CallFault.Unanswered => LoseCreateResponseAsync(point),
            _ => KillRunnerAsync(point),
        });

        await RetryWithAdviceAsync(change.AbandonCommand!(lab));
        Require(before.SequenceEqual(VolumeIds()), "the slots do not have their old volumes");
        await RequireFinalStateAsync();

        List<string> VolumeIds() => [.. lab.World.Get<Inventory>().Volumes.Select(volume => volume.Id).Order()];
    }

    private async Task<string?> LoseCreateResponseAsync(FaultPoint point)
    {
        Provider.LostCreateResponses.Add(point.Resource);
        return (await RunAsync(change.Command)).Output;
    }

    /// <summary>Repeats a command until it succeeds. Deletes the volumes and forgets the resources that it asks for.</summary>
    private async Task RetryWithAdviceAsync(string command)
    {
        var arguments = PrintedAdvice.SplitArguments(command);
        for (var attempt = 1; ; attempt++)
        {
            LabRun run = null!;
            await new Runner().RunAsync(async () => run = await lab.RunAsync(arguments));
            if (run.Succeeded) return;

            Require(attempt < MaxAttempts, $"the printed commands do not help: {run.Output}");
            var surplusVolumeIds = Regex.Matches(run.Output, @"(?<=delete-volume --volume-id |the account also has )vol-\w+")
                .Select(id => id.Value);
            var volumes = Account.Graph.Resources.IntersectBy(surplusVolumeIds, resource => resource.Id).ToList();
            lab.World.Do(() => volumes.ForEach(Provider.Delete));
            if (volumes is []) arguments = PrintedAdvice.AllCommands(run.Output).LastOrDefault(HasForgetOption) ?? arguments;
        }

        static bool HasForgetOption(string[] printed) => printed.Any(word => word.Contains("forget-"));
    }
}
