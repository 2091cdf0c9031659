using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Foundation;

namespace Quorum.Operations.Drills;

/// <summary>
/// Does the damage of a drill and undoes it. Instances are terminated through the AWS API; inside an instance only the embedded AWS can do
/// damage.
/// </summary>
internal sealed class Strikes(IAmazonEC2 ec2, QuorumSettings settings)
{
    /// <summary>Names of the embedded AWS's faults; null: it ends by itself.</summary>
    private static readonly Dictionary<DrillKind, (string Strike, string? Mend)> Faults = new()
    {
        [DrillKind.Node] = ("kill", null),
        [DrillKind.Pause] = ("pause", "resume"),
        [DrillKind.Disk] = ("fill", "free"),
        [DrillKind.Cut] = ("cut", "heal"),
    };

    /// <summary>Throws when the cluster's lock may be another run's by now.</summary>
    public Func<Task> RequireLock { get; init; } = () => Task.CompletedTask;

    /// <exception cref="StageException">This kind of drill is impossible here.</exception>
    public void Require(DrillKind kind)
    {
        if (settings.Cloud == CloudKind.Aws && Faults.ContainsKey(kind))
            throw new StageException(
                $"A {kind.Name()} drill is not available on AWS, because no ECS or EC2 call can inject a fault inside an instance. "
                    + "Only the drill kinds instance and zone are available there.",
                $"to terminate the slot's instance instead: {Advice.Rerun.With("--drill-kind", "instance")}");
    }

    /// <exception cref="StageException">The damage could not be done, or only in part.</exception>
    public async Task StrikeAsync(DrillKind kind, IReadOnlyList<string> slots, CancellationToken cancellation)
    {
        await RequireLock();
        if (Faults.TryGetValue(kind, out var fault)) await FaultAsync(fault.Strike, slots, cancellation);
        else await TerminateAsync([.. slots], cancellation);
    }

    /// <summary>Undoes damage that does not end by itself: resumes a node, frees a disk, reconnects a network. May be repeated.</summary>
    public Task MendAsync(DrillKind kind, IReadOnlyList<string> slots) =>
        Faults.GetValueOrDefault(kind).Mend is { } mend ? FaultAsync(mend, slots, CancellationToken.None) : Task.CompletedTask;

    private async Task TerminateAsync(List<string> slots, CancellationToken cancellation)
    {
        await new DuplicateVolumes(ec2, settings, cancellation).RequireNoneAsync(slots);
        try
        {
            var running = await ec2.TaggedAsync(settings.ClusterName, TaggedInstances.SlotTag, slots, ["running"], cancellation);
            if (running.Count != slots.Count)
                throw new StageException(
                    $"No instance was terminated. Expected {Words.Count(slots.Count, "running instance")} "
                        + $"for {string.Join(", ", slots)}, but found {running.Count}.",
                    Advice.Status);
            await ec2.TerminateInstancesAsync(
                new TerminateInstancesRequest([.. running.Select(instance => instance.InstanceId)]), cancellation);
        }
        catch (AmazonEC2Exception refused)
        {
            throw new StageException(
                $"The instances of {string.Join(", ", slots)} could not be terminated: {refused.Message}",
                "if access was denied, use a role that allows ec2:TerminateInstances on the slots' instances; "
                    + "the deploy role lacks this permission",
                refused);
        }
    }

    private async Task FaultAsync(string fault, IReadOnlyList<string> slots, CancellationToken cancellation)
    {
        using var http = new LocalAccessKey(settings.LocalKeyFile).Client();
        foreach (var slot in slots)
        {
            using var answer = await http.PostAsync($"{settings.LocalEndpoint}/_quorum/nodes/{slot}/{fault}", null, cancellation);
            if (answer.IsSuccessStatusCode) continue;
            var body = await answer.Content.ReadFromJsonAsync<JsonObject>(cancellation);
            throw new StageException(
                $"The embedded AWS could not run the drill's action \"{fault}\" on slot {slot}: {body?["message"] ?? answer.ReasonPhrase}",
                "fix the cause above, or choose another kind of drill");
        }
    }
}
