using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Certificates;

/// <summary>
/// Reads the certificates' expiry dates. It queries only SSM and ECS, which the nightly workflow's role is allowed to do.
/// </summary>
internal sealed class CertificateReader(
    RollSite site, EcsClusterReader ecsReader, SecretStore store, SecretNames names, IClock clock)
{
    /// <param name="ecs">The slots' ECS services, if the caller has read them already.</param>
    /// <returns>Null if the cluster has no TLS, or if its CA certificate is not in SSM yet.</returns>
    public async Task<CertificateDates?> ReadAsync(CancellationToken cancellation, EcsSnapshot? ecs = null)
    {
        if (await store.ReadAsync(names.TlsState, cancellation) is not { } text) return null;

        var state = TlsState.Parse(text, names.Path);
        var published = TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
        if (CertificateValidity.AllOf(published.Cluster) is not [_, ..] cas) return null;

        // Choose the CA that signs the node certificates. During a CA rotation, the list is [old CA, new CA], and the new CA takes over in
        // the second of the rotation's three rolls.
        var ca = state.Step is null or RotationStep.Trust ? cas[0] : cas[^1];
        var signingDates = state.Signed ?? SigningDates.FromCa(ca);
        var formerSigningDates = state.Step == RotationStep.Certificates ? state.FormerSigned ?? SigningDates.FromCa(cas[0]) : null;

        var goal = site.PresentGoal;
        ecs ??= await AwsFailures.Explain(
            "The slots' tasks could not be read", "ecs:Describe*, ecs:List*",
            async () => await site.Ecs.ReadAsync(goal, cancellation));

        var slots = new List<SlotCertificates>();
        string? readError = null;
        foreach (var (slot, service) in goal.Slots.Zip(ecs.Slots).Where(pair => pair.Second.Exists))
        {
            var revision = service.Task?.TaskDefinition ?? service.TaskDefinition!;
            var https = published.HttpsCas.Length == 0 ? null : await HttpsOrNullAsync(revision);
            var isPrevious = formerSigningDates is not null && await HasPreviousGenerationAsync(state, slot.Name, revision, cancellation);
            var started = service.Task?.StartedAt;
            var expires = (isPrevious ? formerSigningDates! : signingDates).ExpiryFor(started);
            slots.Add(new(slot.Name, expires, https) { StartedAt = started, HasFormerGeneration = isPrevious });
        }

        return new(clock.Now, state, signingDates, ca, slots) { FormerSigning = formerSigningDates, HttpsReadError = readError };

        async Task<CertificateValidity?> HttpsOrNullAsync(string revision)
        {
            try
            {
                return await ReadHttpsValidityAsync(state, revision, cancellation);
            }
            catch (StageException refused) when (refused.InnerException is RefusedPortException)
            {
                readError = refused.Message;
                return null;
            }
        }
    }

    /// <summary>
    /// Returns the validity period of the team's HTTPS certificate in a task definition revision, or null if it has none.
    /// </summary>
    public async Task<CertificateValidity?> ReadHttpsValidityAsync(TlsState state, string revision, CancellationToken cancellation)
    {
        if (await FindParameterArnAsync(revision, TaskSecrets.HttpsVariable, cancellation) is not { } parameter) return null;

        var id = parameter.Split('/')[^2];
        if (id == state.Https && state.HttpsLife is { } recorded) return recorded;

        var chain = await store.ReadAsync(names.HttpsCertificate(id), cancellation);
        var root = await store.ReadAsync(names.HttpsCa(id), cancellation);
        return chain is null ? null : CertificateValidity.ShortestOf($"{chain}\n{root}");
    }

    private async Task<bool> HasPreviousGenerationAsync(TlsState state, string slot, string revision, CancellationToken cancellation)
    {
        var parameter = await FindParameterArnAsync(revision, TaskSecrets.CertificateVariable, cancellation);
        return parameter?.EndsWith(names.Certificate(state.Certificates - 1, slot), StringComparison.Ordinal) == true;
    }

    /// <summary>Returns the ARN of the parameter from which a task definition revision reads an environment variable, or null.</summary>
    private async Task<string?> FindParameterArnAsync(string revision, string variable, CancellationToken cancellation)
    {
        var definition = await AwsFailures.Explain(
            $"Task definition {revision} could not be read", "ecs:DescribeTaskDefinition",
            () => ecsReader.DefinitionAsync(revision, cancellation));
        return TaskDefinitionSpec.ContainerOf(definition)?.Secrets?.Find(secret => secret.Name == variable)?.ValueFrom;
    }
}
