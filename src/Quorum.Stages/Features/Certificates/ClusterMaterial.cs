using System.Net;
using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>
/// Creates missing certificates and passwords in SSM. It never overwrites a key or a password, so an interrupted run can be repeated and
/// concurrent runs get the same result. <c>tls/state</c> is written last, to show that everything exists.
/// </summary>
internal sealed class ClusterMaterial(SecretStore store, SecretNames names, InfraOutputs infra, IClock clock)
{
    /// <returns>Names of the created parameters; empty when nothing was missing.</returns>
    public async Task<IReadOnlyList<string>> EnsureAsync(CancellationToken cancellation)
    {
        var created = new List<string>();
        var state = await StateAsync(cancellation);
        string[] keystoreNames = [SecureSettings.PasswordParameter(names), SecureSettings.PasswordIdParameter(names)];
        var existingNames = await store.NamesAsync([names.Tls], [names.ElasticPassword, names.TrustedCas, .. keystoreNames], cancellation);
        if (!existingNames.Contains(names.ElasticPassword) && await CreateElasticPasswordAsync(state, cancellation))
            created.Add(names.ElasticPassword);
        created.AddRange(await SecureSettings.EnsureEncryptionAsync(store, names, existingNames, cancellation));
        created.AddRange(await new RescueLogin(store, names).EnsureAsync(state ?? TlsState.First, existingNames, cancellation));
        var generation = (state ?? TlsState.First).Certificates;
        var slots = WithoutCertificate(generation, existingNames);
        if (slots.Count > 0 || !existingNames.Contains(names.TrustedCas))
        {
            // Reuse the CA if slots already have certificates. No node would trust a new CA without a rotation.
            using var ca = await GetOrCreateCaAsync(state, created, cancellation);
            if (!existingNames.Contains(names.TrustedCas) && await PublishCasAsync(ca, state, cancellation))
                created.Add(names.TrustedCas);
            foreach (var slot in slots) await IssueAsync(ca, generation, slot, existingNames, cancellation);
            created.AddRange(slots.Select(slot => names.Certificate(generation, slot.Name)));
        }
        if (state is null && await store.WriteAsync(names.TlsState, TlsState.First.ToText(), overwrite: false, cancellation))
            created.Add(names.TlsState);
        return created;
    }

    /// <exception cref="StageException">A slot lacks its certificate or key, so it would not start again once it is stopped.</exception>
    public async Task RequireCertificatesAsync(CancellationToken cancellation)
    {
        if (await StateAsync(cancellation) is not { } state) return;
        var slots = WithoutCertificate(state.Certificates, await store.NamesAsync(names.Tls, cancellation));
        if (slots.Count == 0) return;
        throw new StageException(
            $"Nothing was changed: the certificate or key of {string.Join(", ", slots.Select(slot => slot.Name))} is missing in SSM.",
            $"to recreate the missing certificate or key, run {Advice.ProvisionInfra}");
    }

    /// <summary>
    /// Returns a DNS name of the cluster that its certificates do not cover because the name was added later, or null if they cover all
    /// names.
    /// </summary>
    public async Task<string?> MissingNameAsync(CancellationToken cancellation)
    {
        var slot = infra.Slots[0];
        if (await StateAsync(cancellation) is not { } state
            || await ReadCertificatesAsync(state.Certificates, cancellation) is not [{ } pem, ..])
            return null;
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return DnsNames(slot).FirstOrDefault(name => !certificate.MatchesHostname(name, allowCommonName: false));
    }

    /// <summary>Reads the SSM parameter <c>tls/state</c>. Returns null if no certificates have been created yet.</summary>
    public async Task<TlsState?> StateAsync(CancellationToken cancellation) =>
        await store.ReadAsync(names.TlsState, cancellation) is { } text ? TlsState.Parse(text, names.Path) : null;

    /// <summary>Creates a slot's certificate and key unless both exist. A certificate without its key is useless and is replaced.</summary>
    public async Task IssueAsync(
        CertificateAuthority ca, int generation, SlotOutputs slot, IReadOnlySet<string> there, CancellationToken cancellation)
    {
        var keyName = names.Key(generation, slot.Name);
        var hasCertificate = there.Contains(names.Certificate(generation, slot.Name));
        if (hasCertificate && there.Contains(keyName)) return;
        // Store the key first, so that SSM never has a certificate without its key. An existing key is reused, never replaced.
        var identity = ca.Issue(slot.Name, DnsNames(slot), Addresses(slot), clock.Now);
        if (!await store.WriteSecretAsync(keyName, identity.KeyPem, overwrite: false, cancellation))
            identity = ca.Issue(slot.Name, DnsNames(slot), Addresses(slot), clock.Now, await store.ReadAsync(keyName, cancellation));
        await store.WriteSecretAsync(
            names.Certificate(generation, slot.Name), identity.CertificatePem, overwrite: hasCertificate, cancellation);
    }

    /// <summary>
    /// Returns the validity period of the slot certificate that expires first, or null if the slots have no certificates.
    /// </summary>
    internal async Task<CertificateValidity?> ReadValidityAsync(int generation, CancellationToken cancellation)
    {
        var pems = await ReadCertificatesAsync(generation, cancellation);
        return CertificateValidity.AllOf(string.Join('\n', pems)).MinBy(life => life.Ends);
    }

    /// <summary>Callers that need only one certificate also use this, because the run then has the response in its cache.</summary>
    private Task<List<string?>> ReadCertificatesAsync(int generation, CancellationToken cancellation) =>
        store.ReadAllAsync(infra.Slots.Select(slot => names.Certificate(generation, slot.Name)), cancellation);

    /// <summary>Returns whether the CA's key is in SSM. The manual allows users to delete it.</summary>
    internal async Task<bool> HasCaKeyAsync(TlsState state, CancellationToken cancellation) =>
        (await ReadSigningCaAsync(state, cancellation)).Pem is not null;

    /// <summary>Replaces each slot's certificate with a new certificate for the same key.</summary>
    internal async Task<CertificateValidity> SignAgainAsync(TlsState state, CancellationToken cancellation)
    {
        await RequireCertificatesAsync(cancellation);
        using var ca = await GetOrCreateCaAsync(state, created: [], cancellation);
        var now = clock.Now;
        var certificatePem = "";
        foreach (var slot in infra.Slots)
        {
            var key = await store.ReadAsync(names.Key(state.Certificates, slot.Name), cancellation);
            certificatePem = ca.Issue(slot.Name, DnsNames(slot), Addresses(slot), now, key).CertificatePem;
            await store.WriteSecretAsync(names.Certificate(state.Certificates, slot.Name), certificatePem, overwrite: true, cancellation);
        }

        return CertificateValidity.ShortestOf(certificatePem);
    }

    /// <summary>
    /// Replaces certificates that expired during a rotation with certificates from the new CA. The keys are replaced too, because a leaked
    /// key may be the reason for the rotation.
    /// </summary>
    /// <returns>Null when the new CA's key is not in SSM.</returns>
    internal async Task<CertificateValidity?> ReplaceAsync(int generation, CancellationToken cancellation)
    {
        // A rotation moves the new CA from the "next CA" parameter to the "current CA" parameter after its second roll, so check both.
        var (name, pem) = await ReadCaAsync(prefersNext: true, cancellation);
        if (pem is null) return null;

        using var ca = CertificateAuthority.Read(pem, name);
        var now = clock.Now;
        var certificatePem = "";
        foreach (var slot in infra.Slots)
        {
            // Write the certificate last, because a later run uses its expiry date to decide whether the replacement is complete.
            (certificatePem, var key) = ca.Issue(slot.Name, DnsNames(slot), Addresses(slot), now);
            await store.WriteSecretAsync(names.Key(generation, slot.Name), key, overwrite: true, cancellation);
            await store.WriteSecretAsync(names.Certificate(generation, slot.Name), certificatePem, overwrite: true, cancellation);
        }

        return CertificateValidity.ShortestOf(certificatePem);
    }

    /// <summary>
    /// Generates a password for the user <c>elastic</c> and stores it in SSM, because no task starts without that parameter. An existing
    /// cluster does not know this password yet. In that case it is also stored in <c>elastic-password-next</c>, which marks a password
    /// change as pending.
    /// </summary>
    private async Task<bool> CreateElasticPasswordAsync(TlsState? state, CancellationToken cancellation)
    {
        var password = Passwords.Make();
        if (state is not null)
        {
            await store.WriteSecretAsync(names.NextElasticPassword, password, overwrite: false, cancellation);
            password = await store.ReadAsync(names.NextElasticPassword, cancellation) ?? password;
        }

        return await store.WriteSecretAsync(names.ElasticPassword, password, overwrite: false, cancellation);
    }

    /// <summary>Publishes the trusted CAs. During a rotation, both the old and the new CA are included.</summary>
    private async Task<bool> PublishCasAsync(CertificateAuthority signer, TlsState? state, CancellationToken cancellation)
    {
        var bundle = new TrustBundle(signer.CertificatePem, "");
        string[] rotationCaNames = state?.Step is null ? [] : [names.CurrentCa, names.NextCa];
        foreach (var name in rotationCaNames)
        {
            var pem = await store.ReadAsync(name, cancellation);
            if (pem is null) continue;

            using var ca = CertificateAuthority.Read(pem, name);
            bundle = bundle.WithClusterCa(ca.CertificatePem);
        }

        var https = state?.Https is null ? null : await store.ReadAsync(names.HttpsCa(state.Https), cancellation);
        if (https is not null) bundle = bundle.WithHttpsCa(https);

        return await store.WriteAsync(names.TrustedCas, bundle.ToText(), overwrite: false, cancellation);
    }

    private List<SlotOutputs> WithoutCertificate(int generation, IReadOnlySet<string> existingNames) =>
        [.. infra.Slots.Where(slot =>
            !existingNames.IsSupersetOf([names.Certificate(generation, slot.Name), names.Key(generation, slot.Name)]))];

    // While a CA rotation installs the new node certificates, sign with the rotation's new CA.
    private Task<(string Name, string? Pem)> ReadSigningCaAsync(TlsState? state, CancellationToken cancellation) =>
        ReadCaAsync(prefersNext: state?.Step == RotationStep.Certificates, cancellation);

    private async Task<(string Name, string? Pem)> ReadCaAsync(bool prefersNext, CancellationToken cancellation)
    {
        if (prefersNext && await store.ReadAsync(names.NextCa, cancellation) is { } next) return (names.NextCa, next);

        return (names.CurrentCa, await store.ReadAsync(names.CurrentCa, cancellation));
    }

    private async Task<CertificateAuthority> GetOrCreateCaAsync(TlsState? state, List<string> created, CancellationToken cancellation)
    {
        var (name, pem) = await ReadSigningCaAsync(state, cancellation);
        if (state is null)
        {
            using var ca = CertificateAuthority.Create(infra.ClusterName, clock.Now);
            if (await store.WriteSecretAsync(names.CurrentCa, ca.ToPem(), overwrite: false, cancellation)) created.Add(names.CurrentCa);
            pem = await store.ReadAsync(names.CurrentCa, cancellation);
        }
        return CertificateAuthority.Read(
            pem
                ?? throw new StageException(
                    $"The CA's key is gone from SSM ({names.CurrentCa}), so no certificate can be issued for a new slot.",
                    $"deploy without the new slots, replace the CA with {Advice.RotateSecrets}, then add the new slots again"),
            name);
    }

    private IEnumerable<string> DnsNames(SlotOutputs slot) =>
        infra is { LoadBalancerDnsName: { Length: > 0 } balancer, EndpointName: { } endpoint }
            ? [slot.HostName, slot.Name, endpoint, balancer, "localhost"]
            : [slot.HostName, slot.Name, "localhost"];

    // On real AWS, IP addresses change with the instances, so clients use DNS names.
    private IEnumerable<IPAddress> Addresses(SlotOutputs slot) =>
        new[] { slot.Address, infra.BalancerAddress }.OfType<string>().Select(IPAddress.Parse).Append(IPAddress.Loopback);
}
