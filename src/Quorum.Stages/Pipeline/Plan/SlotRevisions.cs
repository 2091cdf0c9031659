using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>
/// Builds and hashes the slots' task definitions without AWS access. Constant placeholders replace the values that would come from AWS. A
/// slot's hash therefore differs between two checkouts only if the slot would get a different revision.
/// </summary>
/// <param name="tag">The image's tag, which is used in place of its digest.</param>
internal sealed class SlotRevisions(QuorumSettings settings, ResourceGraph graph, string tag)
{
    private readonly InfraOutputs? _infra = StackSlots.Of(graph);

    public IReadOnlyList<SlotOutputs> Slots => _infra?.Slots ?? [];

    public Dictionary<string, string> Hashes => Slots.ToDictionary(slot => slot.Name, HashOf);

    public string HashOf(SlotOutputs slot)
    {
        var image = new PushedImage(graph.Config.GetValueOrDefault("repositoryName", ""), tag, Digest: tag);
        var https = graph.Config.GetValueOrDefault("httpsCertificate", "");
        var secrets = new TaskSecrets(_infra!, TlsState.First with { Https = https == "" ? null : https });

        // Clear the checkout's path so that it does not affect the hash: tasks on the embedded AWS mount a folder below that path.
        var spec = new TaskDefinitionSpec(settings with { Root = "" }, _infra!, image, secrets);
        return ShortHash.Of(TaskDefinitionContent.Of(spec.For(slot, address: null)));
    }
}
