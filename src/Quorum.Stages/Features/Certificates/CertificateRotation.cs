using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>
/// Replaces the CA and all certificates without interrupting TLS connections. A node reads its CAs only at startup, so this takes three
/// rolls. Roll 1 makes every node trust both CAs, roll 2 gives each node its new certificate, and roll 3 removes the old CA. Each step is
/// saved in SSM before its roll. An interrupted run can therefore resume, and a node that restarts unexpectedly gets the right
/// certificates.
/// </summary>
/// <param name="roll">Restarts every slot with the certificates that are now in SSM. Throws if the roll does not complete.</param>
internal sealed class CertificateRotation(
    SecretStore store, SecretNames names, InfraOutputs infra, ClusterMaterial material,
    Func<string, CancellationToken, Task> roll, IClock clock)
{
    /// <summary>
    /// Whether the client applications have restarted and loaded the new CA. Until they have, the rotation pauses before the nodes get
    /// their new certificates. It does not pause if the cluster has no clients.
    /// </summary>
    public bool ClientsRestarted { get; init; }

    /// <summary>Returns true if the cluster has credentials that were made by hand, and are therefore not in SSM.</summary>
    internal Func<CancellationToken, Task<bool>> HasOtherClients { get; init; } = _ => Task.FromResult(false);

    /// <summary>Returns the slots that ECS shows with other certificates or CAs than those of the given state.</summary>
    internal Func<TlsState, CancellationToken, Task<List<string>>> FindOutdatedSlots { get; init; } =
        (_, _) => Task.FromResult<List<string>>([]);

    /// <returns>When the new certificates expire; null when the rotation waits for the clients.</returns>
    public async Task<DateTimeOffset?> RunAsync(CancellationToken cancellation)
    {
        var state = await material.StateAsync(cancellation)
            ?? throw new StageException("This cluster has no certificates to rotate.", $"create the cluster first with {Advice.Deploy}");
        // Create the SSM parameters of the rescue login (the file realm superuser) first. An ECS task cannot start if it refers to a
        // missing parameter.
        var rescue = new RescueLogin(store, names);
        await rescue.EnsureAsync(
            state with { Step = state.Step ?? RotationStep.Trust }, await store.NamesAsync(names.Path, cancellation), cancellation);
        if (state.Step is null) state = await TrustBothAsync(state, cancellation);
        if (state.Step == RotationStep.Trust)
        {
            state = await RollAsync(state, "roll 1 of 3: making every slot trust both the old and the new CA", cancellation);
            if (!ClientsRestarted && state.Https is null && await HasClientsAsync(cancellation)) return null;
            state = await IssueAsync(state, cancellation);
        }
        if (state.Step == RotationStep.Certificates)
        {
            state = await RollAsync(state, "roll 2 of 3: giving every slot its new certificate", cancellation);
            await rescue.DeletePreviousPasswordAsync(state, cancellation);
            state = await DropOldCaAsync(state, cancellation);
        }
        state = await RollAsync(state, "roll 3 of 3: removing the old CA from every slot", cancellation);
        await SaveAsync(state with { Step = null }, cancellation);
        return state.Signed?.Ends ?? clock.Now + CertificateAuthority.NodeValidity;
    }

    private async Task<bool> HasClientsAsync(CancellationToken cancellation) =>
        (await store.NamesAsync(names.Logins, cancellation)).Count > 0 || await HasOtherClients(cancellation);

    /// <summary>Rolls, and confirms the result in ECS. The next step would lock out any node that has missed this one.</summary>
    /// <returns>The SSM parameter <c>tls/state</c>, read again because the roll may have updated its certificate dates.</returns>
    private async Task<TlsState> RollAsync(TlsState state, string what, CancellationToken cancellation)
    {
        await roll(what, cancellation);
        if (await FindOutdatedSlots(state, cancellation) is [_, ..] outdated)
        {
            await roll($"{what} (once more, for {Words.List(outdated)})", cancellation);
            if (await FindOutdatedSlots(state, cancellation) is [_, ..] outdatedSlots) throw HaltedError(what, outdatedSlots);
        }

        return (await material.StateAsync(cancellation))!;
    }

    private async Task<TlsState> TrustBothAsync(TlsState state, CancellationToken cancellation)
    {
        using (var newCa = CertificateAuthority.Create(infra.ClusterName, clock.Now))
            await store.WriteSecretAsync(names.NextCa, newCa.ToPem(), overwrite: false, cancellation);
        using var next = await ReadNextCaAsync(cancellation) ?? throw MissingCaError();
        var trusted = TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
        if (trusted.WithClusterCa(next.CertificatePem) is var withBothCas && withBothCas != trusted)
            await store.WriteAsync(names.TrustedCas, withBothCas.ToText(), overwrite: true, cancellation);
        return await SaveAsync(state with { Trust = state.Trust + 1, Step = RotationStep.Trust }, cancellation);
    }

    private async Task<TlsState> IssueAsync(TlsState state, CancellationToken cancellation)
    {
        using var next = await ReadNextCaAsync(cancellation) ?? throw MissingCaError();
        var existingNames = await store.NamesAsync(names.Tls, cancellation);
        foreach (var slot in infra.Slots) await material.IssueAsync(next, state.Certificates + 1, slot, existingNames, cancellation);

        var validity = await material.ReadValidityAsync(state.Certificates + 1, cancellation);
        state = state with { Signed = SigningDates.Of(validity!), FormerSigned = state.Signed, FormerCaEnds = null };
        return await SaveAsync(state with { Certificates = state.Certificates + 1, Step = RotationStep.Certificates }, cancellation);
    }

    private async Task<TlsState> DropOldCaAsync(TlsState state, CancellationToken cancellation)
    {
        // Move the new CA from its temporary SSM parameter to the permanent one. If the temporary parameter is gone, an earlier run has
        // already done this.
        using (var next = await ReadNextCaAsync(cancellation))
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
        List<string> keptPrefixes = [names.TlsState, $"{names.Tls}/{state.Certificates}/"];
        if (state.Https is not null) keptPrefixes.Add(names.Https(state.Https));
        foreach (var name in await store.NamesAsync(names.Tls, cancellation))
            if (!keptPrefixes.Exists(start => name.StartsWith(start, StringComparison.Ordinal)))
                await store.DeleteAsync(name, cancellation);
        return await SaveAsync(state with { Step = RotationStep.Distrust, FormerSigned = null }, cancellation);
    }

    private async Task<CertificateAuthority?> ReadNextCaAsync(CancellationToken cancellation) =>
        await store.ReadAsync(names.NextCa, cancellation) is { } pem ? CertificateAuthority.Read(pem, names.NextCa) : null;

    private async Task<TlsState> SaveAsync(TlsState state, CancellationToken cancellation)
    {
        await store.WriteAsync(names.TlsState, state.ToText(), overwrite: true, cancellation);
        return state;
    }

    private static StageException HaltedError(string what, List<string> slots) => new(
        $"The rotation has halted after two attempts at {what}. "
            + $"ECS still shows the previous certificates or CAs for {Words.List(slots)}.",
        $"make sure that nothing else changes these slots' ECS services, then run {Advice.RotateSecrets}\n"
            + $"to see the state of each slot, run {Advice.Status}");

    private StageException MissingCaError() =>
        new(
            $"A certificate rotation is in progress, but its new CA is missing from the SSM parameter {names.NextCa}.",
            $"remove only the key \"step\" from the JSON in {names.TlsState}, then start over "
                + $"with another new CA: {Advice.RotateSecrets}");
}
