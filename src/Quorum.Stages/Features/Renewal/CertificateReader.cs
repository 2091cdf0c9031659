using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Features.Roll;
using Quorum.Features.Secrets.Certificates;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Features.Renewal;

/// <summary>Reads when the certificates end. It asks only SSM and ECS, and the nightly's role may do so.</summary>
internal sealed class CertificateReader(
    RollSite site, EcsClusterReader revisions, SecretStore store, SecretNames names, IClock clock)
{
    /// <param name="ecs">The services of the present slots, if the caller has read them already.</param>
    /// <returns>Null for a cluster without TLS, and while its CA is not published.</returns>
    public async Task<CertificateLives?> ReadAsync(CancellationToken cancellation, EcsSnapshot? ecs = null)
    {
        if (await store.ReadAsync(names.TlsState, cancellation) is not { } text) return null;

        var state = TlsState.Parse(text);
        var published = TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
        if (CertificateLife.AllOf(published.Cluster) is not [_, ..] cas) return null;

        // A rotation adds its CA at the end, and that one signs from the second roll on.
        var ca = state.Step == RotationStep.Trust ? cas[0] : cas[^1];
        var signed = state.Signed ?? Signing.Along(ca);

        var goal = site.Present;
        ecs ??= await AwsFailures.Explain(
            "The slots' tasks could not be read", "ecs:Describe*, ecs:List*",
            async () => await site.Ecs.ReadAsync(goal, cancellation));

        var slots = new List<SlotCertificates>();
        string? whyUnread = null;
        foreach (var (slot, service) in goal.Slots.Zip(ecs.Slots).Where(pair => pair.Second.Exists))
        {
            var https = published.Https.Length == 0 ? null : await HttpsOrNullAsync(service);
            slots.Add(new(slot.Name, signed.EndsFor(service.Task?.StartedAt), https));
        }

        return new(clock.Now, state, signed, ca, slots) { WhyHttpsIsUnread = whyUnread };

        async Task<CertificateLife?> HttpsOrNullAsync(SlotService service)
        {
            try
            {
                return await HttpsAsync(state, service.Task?.TaskDefinition ?? service.TaskDefinition!, cancellation);
            }
            catch (StageException refused) when (refused.InnerException is RefusedPortException)
            {
                whyUnread = refused.Message;
                return null;
            }
        }
    }

    /// <summary>Returns the life of the team's certificate that a revision names, or null when it names none.</summary>
    public async Task<CertificateLife?> HttpsAsync(TlsState state, string revision, CancellationToken cancellation)
    {
        var definition = await AwsFailures.Explain(
            $"{revision} could not be read", "ecs:DescribeTaskDefinition",
            () => revisions.DefinitionAsync(revision, cancellation));
        var secrets = TaskDefinitionSpec.ContainerOf(definition)?.Secrets ?? [];
        if (secrets.Find(secret => secret.Name == TaskSecrets.HttpsVariable) is not { } named) return null;

        var id = named.ValueFrom.Split('/')[^2];
        if (id == state.Https && state.HttpsLife is { } noted) return noted;

        var chain = await store.ReadAsync(names.HttpsCertificate(id), cancellation);
        var root = await store.ReadAsync(names.HttpsCa(id), cancellation);
        return chain is null ? null : CertificateLife.ShortestOf($"{chain}\n{root}");
    }
}
