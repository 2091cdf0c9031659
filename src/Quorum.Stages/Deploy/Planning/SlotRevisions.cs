using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Stack.Graph;

namespace Quorum.Deploy.Planning;

/// <summary>
/// Makes the slots' task definitions as a roll does, but without an account. What only the account knows gets a fixed
/// value, so two hashes differ only if the two checkouts give the slot different revisions.
/// </summary>
/// <param name="tag">The tag of the image, which stands for its digest.</param>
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

        // A task of the embedded AWS mounts a folder of the checkout, and each checkout has another.
        var spec = new TaskDefinitionSpec(settings with { Root = "" }, _infra!, image, secrets);
        return ShortHash.Of(TaskDefinitionContent.Of(spec.For(slot, address: null)));
    }
}
