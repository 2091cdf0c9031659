using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>Helpers that change and inspect a cluster's certificates.</summary>
internal static class ClusterCertificates
{
    public const string HttpsParameter = $"/quorum/{Lab.ClusterName}/https";

    public static readonly string[] Slots = ["es-a1", "es-b1", "es-c1"];

    /// <summary>Queries each node for the expiry time of the certificate that it has loaded.</summary>
    public static async Task<List<DateTimeOffset>> ExpiriesAsync(Lab lab, string file = "node.crt")
    {
        var client = await lab.ClientAsync();
        var expiries = new List<DateTimeOffset>();
        foreach (var node in client.Nodes)
        {
            var loaded = await client.Only(node).CertificatesAsync(lab.Cancellation);
            expiries.Add(loaded!.Where(each => each.Path.EndsWith(file, StringComparison.Ordinal)).Min(each => each.Expiry));
        }

        return expiries;
    }

    /// <summary>Restarts all nodes with certificates that were signed almost a year ago.</summary>
    /// <param name="remainingValidity">The remaining validity, which is negative for expired certificates.</param>
    public static async Task<DateTimeOffset> ShortenValidityAsync(Lab lab, TimeSpan remainingValidity)
    {
        await lab.StopAsync(Slots);
        var expiresAt = await lab.AgeCertificatesAsync(remainingValidity);
        await lab.MustAsync("StartSlots");
        return expiresAt;
    }

    /// <summary>Deletes the CA's key from SSM, which secrets.md allows after a deployment.</summary>
    public static Task DeleteCaKeyAsync(Lab lab) => lab.OnClusterAsync(async cluster =>
    {
        await cluster.Secrets.Store.DeleteAsync(cluster.Secrets.Names.CurrentCa, lab.Cancellation);
        return true;
    });

    public static List<string> CaNames(string pemBundle)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pemBundle);
        return [.. all.Select(ca => ca.Subject)];
    }

    /// <summary>Stores a new certificate of the team's CA, as the team's own automation would.</summary>
    public static Task StoreHttpsAsync(Lab lab, TeamCa ca, int days) => lab.OnClusterAsync(cluster =>
    {
        string[] hosts = [$"*.{cluster.Infra.DiscoveryZone}", .. cluster.Infra.Slots.Select(slot => slot.Address!)];
        var pem = string.Join('\n', ca.Issue(hosts, days, lab.Clock.Now));
        return cluster.Secrets.Store.WriteSecretAsync(HttpsParameter, pem, overwrite: true, lab.Cancellation);
    });

    /// <summary>Counts the documents through an application's client, which trusts only the CAs that it loaded at startup.</summary>
    public static async Task<int> CountAsync(HttpClient application, string index = Lab.Books)
    {
        (await application.PostAsync($"/{index}/_refresh", null)).EnsureSuccessStatusCode();
        return (int)JsonNode.Parse(await application.GetStringAsync($"/{index}/_count"))!["count"]!;
    }
}
