using System.Text;
using System.Xml.Linq;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Clients.Aws;

/// <summary>Reads and writes one Route 53 hosted zone. Calls throw the same exceptions as <see cref="QueryCall"/>.</summary>
/// <param name="http">A client that signs requests for <see cref="Service"/>.</param>
internal sealed class HostedZone(HttpClient http, string id, CancellationToken cancellation)
{
    public const string Service = "route53";

    private static readonly XNamespace XmlNamespace = "https://route53.amazonaws.com/doc/2013-04-01/";

    private readonly string _path = $"2013-04-01/hostedzone/{id}";

    public async Task<IEnumerable<string?>> VpcsAsync() => (await GetAsync("", "VPCs")).Elements().Select(vpc => Text(vpc, "VPCId"));

    public async Task<string?> CommentAsync() => Text(Find(await GetAsync("", "HostedZone"), "Config"), "Comment");

    public async Task<List<string>> NamesAsync()
    {
        var names = new List<string>();
        for (var pageQuery = ""; pageQuery is not null;)
        {
            var records = await GetAsync($"/rrset{pageQuery}", "ResourceRecordSets");
            names.AddRange(records.Elements().Select(record => Text(record, "Name")!.TrimEnd('.')));
            pageQuery = Text(records.Parent, "NextRecordName") is { } next
                ? $"?name={Uri.EscapeDataString(next)}&type={Text(records.Parent, "NextRecordType")}"
                : null;
        }

        return names;
    }

    /// <summary>Creates or overwrites an A record for each name.</summary>
    public async Task<XElement> WriteAsync(IEnumerable<(string Name, string Address)> records, int ttlSeconds)
    {
        var changes =
            from record in records
            let values = Xml("ResourceRecords", Xml("ResourceRecord", Xml("Value", record.Address)))
            let set = Xml("ResourceRecordSet", Xml("Name", record.Name), Xml("Type", "A"), Xml("TTL", ttlSeconds), values)
            select Xml("Change", Xml("Action", "UPSERT"), set);
        var request = Xml("ChangeResourceRecordSetsRequest", Xml("ChangeBatch", Xml("Changes", changes)));

        using var body = new StringContent(request.ToString(SaveOptions.DisableFormatting), Encoding.UTF8, "application/xml");
        using var response = await http.PostAsync($"{_path}/rrset", body, cancellation);
        return await ReadAsync(response, "Route 53", "ChangeInfo", cancellation);

        static XElement Xml(string name, params object[] content) => new(XmlNamespace + name, content);
    }

    /// <summary>Reads any path of Route 53's API.</summary>
    public static async Task<XElement> GetAsync(HttpClient http, string path, string resultElement, CancellationToken cancellation)
    {
        using var response = await http.GetAsync(path, cancellation);
        return await ReadAsync(response, "Route 53", resultElement, cancellation);
    }

    private Task<XElement> GetAsync(string pathSuffix, string resultElement) =>
        GetAsync(http, _path + pathSuffix, resultElement, cancellation);
}
