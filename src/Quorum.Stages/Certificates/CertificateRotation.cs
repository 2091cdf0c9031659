using Quorum.Certificates;
using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Provisioning;

namespace Quorum.Secrets;

/// <summary>
/// Replaces the CA and all certificates while nodes and clients always trust each other. Roll 1 makes every node trust both CAs, roll 2
/// gives each node its new certificate, and roll 3 makes every node forget the old CA, because a node reads the CAs only when it starts.
/// Each step is written to SSM before its roll, so that a killed run can continue, and a node that restarts by itself gets matching
/// certificates.
/// </summary>
/// <param name="roll">Rolls every slot to the present state in SSM; throws when the roll does not complete.</param>
public sealed class CertificateRotation(
    SecretStore store, SecretNames names, InfraOutputs infra, ClusterMaterial material,
    Func<string, CancellationToken, Task> roll, IClock clock)
{
    /// <summary>
    /// Whether the clients have restarted, which makes them load the new CA. If false, and any client has a login, the rotation pauses
    /// after roll 1.
    /// </summary>
    public bool ClientsRestarted { get; init; }

    /// <returns>When the new certificates expire; null when the rotation waits for the clients.</returns>
    public async Task<DateTimeOffset?> RunAsync(CancellationToken cancellation)
    {
        var state = await material.StateAsync(cancellation)
            ?? throw new StageException("This cluster has no certificates to rotate.", $"create the cluster first with {Advice.Deploy}");
        // Create the rescue login's parameters before the state refers to them, because a task does not start if a parameter is missing.
        var rescue = new RescueLogin(store, names);
        await rescue.EnsureAsync(
            state with { Step = state.Step ?? RotationStep.Trust }, await store.NamesAsync(names.Path, cancellation), cancellation);
        if (state.Step is null) state = await TrustBothAsync(state, cancellation);
        if (state.Step == RotationStep.Trust)
        {
            state = await RollAsync("roll 1: every slot trusts the old and the new CA", cancellation);
            if (!ClientsRestarted && state.Https is null && (await store.NamesAsync(names.Logins, cancellation)).Count > 0) return null;
            state = await IssueAsync(state, cancellation);
        }
        if (state.Step == RotationStep.Certificates)
        {
            state = await RollAsync("roll 2: every slot presents its new certificate", cancellation);
            await rescue.RetireAsync(state, cancellation);
            state = await DropOldAsync(state, cancellation);
        }
        state = await RollAsync("roll 3: no slot trusts the old CA", cancellation);
        await SaveAsync(state with { Step = null }, cancellation);
        return state.Signed?.Ends ?? clock.Now + CertificateAuthority.NodeValidity;
    }

    /// <returns>The TLS state after the roll, which may have renewed certificates and recorded their new dates.</returns>
    private async Task<TlsState> RollAsync(string what, CancellationToken cancellation)
    {
        await roll(what, cancellation);
        return (await material.StateAsync(cancellation))!;
    }

    private async Task<TlsState> TrustBothAsync(TlsState state, CancellationToken cancellation)
    {
        using (var made = CertificateAuthority.Create(infra.ClusterName, clock.Now))
            await store.WriteSecretAsync(names.NextCa, made.ToPem(), overwrite: false, cancellation);
        using var next = await NextAsync(cancellation) ?? throw Gone();
        var trusted = TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
        if (trusted.WithCluster(next.CertificatePem) is var both && both != trusted)
            await store.WriteAsync(names.TrustedCas, both.ToText(), overwrite: true, cancellation);
        return await SaveAsync(state with { Trust = state.Trust + 1, Step = RotationStep.Trust }, cancellation);
    }

    private async Task<TlsState> IssueAsync(TlsState state, CancellationToken cancellation)
    {
        using var next = await NextAsync(cancellation) ?? throw Gone();
        var there = await store.NamesAsync(names.Tls, cancellation);
        foreach (var slot in infra.Slots) await material.IssueAsync(next, state.Certificates + 1, slot, there, cancellation);

        var life = await material.LifeAsync(state.Certificates + 1, cancellation);
        state = state with { Signed = Signing.Of(life!), FormerSigned = state.Signed, FormerCaEnds = null };
        return await SaveAsync(state with { Certificates = state.Certificates + 1, Step = RotationStep.Certificates }, cancellation);
    }

    private async Task<TlsState> DropOldAsync(TlsState state, CancellationToken cancellation)
    {
        // When there is no next CA, an earlier run has already removed it.
        using (var next = await NextAsync(cancellation))
        {
            if (next is not null)
            {
                var https = state.Https is null ? null : await store.ReadAsync(names.HttpsCa(state.Https), cancellation);
                var trusted = new TrustBundle(next.CertificatePem, https ?? "");
                await store.WriteAsync(names.TrustedCas, trusted.ToText(), overwrite: true, cancellation);
                await store.WriteSecretAsync(names.CurrentCa, next.ToPem(), overwrite: true, cancellation);
                await store.DeleteAsync(names.NextCa, cancellation);
            }
        }
        List<string> kept = [names.TlsState, $"{names.Tls}/{state.Certificates}/"];
        if (state.Https is not null) kept.Add(names.Https(state.Https));
        foreach (var name in await store.NamesAsync(names.Tls, cancellation))
            if (!kept.Exists(start => name.StartsWith(start, StringComparison.Ordinal))) await store.DeleteAsync(name, cancellation);
        return await SaveAsync(state with { Step = RotationStep.Distrust, FormerSigned = null }, cancellation);
    }

    private async Task<CertificateAuthority?> NextAsync(CancellationToken cancellation) =>
        await store.ReadAsync(names.NextCa, cancellation) is { } pem ? CertificateAuthority.Read(pem) : null;

    private async Task<TlsState> SaveAsync(TlsState state, CancellationToken cancellation)
    {
        await store.WriteAsync(names.TlsState, state.ToText(), overwrite: true, cancellation);
        return state;
    }

    private StageException Gone() =>
        new(
            $"A certificate rotation is in progress, but its new CA is missing from the SSM parameter {names.NextCa}.",
            $"remove only the key \"step\" from the JSON in {names.TlsState}, then start over "
                + $"with another new CA: {Advice.RotateSecrets}");
}
