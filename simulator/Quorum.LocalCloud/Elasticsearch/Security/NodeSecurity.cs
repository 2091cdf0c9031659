using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>One node's certificate, the CAs it trusts and its bootstrap password, as the image's entrypoint hands them over.</summary>
internal sealed class NodeSecurity
{
    /// <summary>Where the entrypoint writes the files; what <c>_ssl/certificates</c> names.</summary>
    public const string Folder = "/usr/share/elasticsearch/config/quorum";

    private const string Ca = "QUORUM_TLS_CA", Certificate = "QUORUM_TLS_CERT", Key = "QUORUM_TLS_KEY", Password = "ELASTIC_PASSWORD";

    /// <summary>Parsing a key is the slowest part of a simulated node's start, and most starts use a key that was seen before.</summary>
    private static readonly ConcurrentDictionary<(string Certificate, string Key), X509Certificate2> Identities = new();

    private NodeSecurity(X509Certificate2 own, X509Certificate2Collection trusted, string? bootstrapPassword) =>
        (Own, Trusted, BootstrapPassword) = (own, trusted, bootstrapPassword);

    public X509Certificate2 Own { get; }

    public X509Certificate2Collection Trusted { get; }

    /// <summary>The team's own certificate with its chain; null when <see cref="Own"/> serves HTTPS too.</summary>
    public SslStreamCertificateContext? Https { get; private init; }

    /// <summary>What <c>_ssl/certificates</c> lists.</summary>
    public IEnumerable<(X509Certificate2 Certificate, string File, bool HasKey)> Files =>
        Trusted.Select(ca => (ca, "ca.crt", false)).Append((Own, "node.crt", true))
            .Concat(Https is null ? [] : [(Https.TargetCertificate, "https.crt", true)]);

    /// <summary>Password of <c>elastic</c> until the cluster has one of its own.</summary>
    public string? BootstrapPassword { get; }

    /// <summary>The superusers of the file realm with their hashes, as the entry point writes them.</summary>
    public IReadOnlyDictionary<string, string> FileUsers { get; private init; } = new Dictionary<string, string>();

    /// <summary>The login of <c>elastic</c> that this node accepted last, and until when it does so without looking it up.</summary>
    public (StoredUser User, DateTimeOffset Until)? CachedElastic { get; set; }

    /// <summary>What the transport layer needs to know of it: keys that sign and keys that are trusted.</summary>
    public TransportTrust TransportSince(DateTimeOffset start) =>
        new(
            Id(Own.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier),
            [
                .. Trusted.Select(ca =>
                    Id(ca.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifierBytes)),
            ])
        {
            Since = start,
            Ends = Own.NotAfter.ToUniversalTime(),
        };

    /// <summary>What port 9200 sends: the certificate, and then its intermediate CAs.</summary>
    public IReadOnlyList<X509Certificate2> Presented =>
        Https is null ? [Own] : [Https.TargetCertificate, .. Https.IntermediateCertificates];

    /// <param name="error">Why the server would not start with it; null otherwise.</param>
    /// <returns>Null without TLS material.</returns>
    public static NodeSecurity? Read(TaskLaunch launch, out string? error)
    {
        error = null;
        string?[] given = [Value(Ca), Value(Certificate), Value(Key)];
        if (given is [null, null, null]) return null;
        if (given is not [{ } ca, { } certificate, { } key])
        {
            error = "TLS material is incomplete";
            return null;
        }
        try
        {
            var own = Identities.GetOrAdd((certificate, key), _ => Pair(certificate, key));
            return new(own, All(ca.Split("# HTTPS only")[0]), Value(Password))
            {
                FileUsers = new[] { Value("QUORUM_RESCUE_USER"), Value("QUORUM_NEXT_RESCUE_USER") }.OfType<string>()
                    .Select(line => line.Split(':', 2)).ToDictionary(parts => parts[0], parts => parts[^1]),
                Https = Value("QUORUM_HTTPS_CERT") is { } chain
                    ? SslStreamCertificateContext.Create(Pair(chain, Value("QUORUM_HTTPS_KEY") ?? ""), All(chain), offline: true)
                    : null,
            };
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            error =
                "failed to load SSL configuration [xpack.security.transport.ssl] - cannot read configured [PEM] certificate or key: "
                    + $"{e.Message}";
            return null;
        }

        string? Value(string name) => launch.Secrets.GetValueOrDefault(name) ?? launch.Environment.GetValueOrDefault(name);
    }

    /// <summary>These settings, and over them those that the entrypoint gives the server with the certificates.</summary>
    public IReadOnlyDictionary<string, string> Over(IReadOnlyDictionary<string, string> settings)
    {
        var all = new SortedDictionary<string, string>(settings.ToDictionary(), StringComparer.Ordinal)
        {
            ["xpack.security.enabled"] = "true",
            ["xpack.security.transport.ssl.verification_mode"] = "certificate",
        };
        foreach (var layer in new[] { "transport", "http" })
        {
            var (identity, trusted) = layer == "http" && Https is not null ? ("https", "https-ca") : ("node", "ca");
            all[$"xpack.security.{layer}.ssl.enabled"] = "true";
            all[$"xpack.security.{layer}.ssl.key"] = $"{Folder}/{identity}.key";
            all[$"xpack.security.{layer}.ssl.certificate"] = $"{Folder}/{identity}.crt";
            all[$"xpack.security.{layer}.ssl.certificate_authorities"] = $"{Folder}/{trusted}.crt";
        }
        return all;
    }

    private static X509Certificate2Collection All(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        return all;
    }

    // Through PKCS#12, which is slow on purpose: Windows' TLS does not use a key that lives in memory only.
    private static X509Certificate2 Pair(string certificate, string key)
    {
        if (OperatingSystem.IsLinux()) return X509Certificate2.CreateFromPem(certificate, key);
        using var pair = X509Certificate2.CreateFromPem(certificate, key);
        return X509CertificateLoader.LoadPkcs12(pair.Export(X509ContentType.Pkcs12), null);
    }

    private static string Id(ReadOnlyMemory<byte>? key) => key is { } bytes ? Convert.ToHexString(bytes.Span) : "";
}

/// <summary>Security of the nodes that have it, by node; the model knows of trust only.</summary>
internal sealed class NodeSecurities
{
    private readonly ConcurrentDictionary<ElasticsearchNode, NodeSecurity> _all = new();

    public NodeSecurity? Find(ElasticsearchNode node) => _all.GetValueOrDefault(node);

    /// <summary>The security API does this after a change. A restore does not.</summary>
    public void ClearCaches()
    {
        foreach (var security in _all.Values) security.CachedElastic = null;
    }

    public void Add(ElasticsearchNode node, NodeSecurity security) => _all[node] = security;

    public void Remove(ElasticsearchNode node) => _all.TryRemove(node, out _);
}
