using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Quorum.LocalCloud.Protocol;

/// <summary>Reads a call of S3 or Route 53. These services name the operation by method, path and query.</summary>
internal static class RestCall
{
    public const string S3 = "s3", Route53 = "route53";

    /// <summary>These fields stand beside those of the query.</summary>
    public const string Path = "(path)", Content = "(content)";

    /// <returns>Null when the request is signed for another service.</returns>
    public static string? ServiceOf(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.Contains($"/{S3}/aws4_request", StringComparison.Ordinal)) return S3;

        return header.Contains($"/{Route53}/aws4_request", StringComparison.Ordinal) ? Route53 : null;
    }

    public static string OperationOf(HttpRequest request) => request.Method switch
    {
        "GET" when request.Path == "/2013-04-01/hostedzonesbyvpc" => "ListHostedZonesByVPC",
        "GET" when request.Path.StartsWithSegments("/2013-04-01/hostedzone") =>
            request.Path.Value!.EndsWith("/rrset", StringComparison.Ordinal) ? "ListResourceRecordSets" : "GetHostedZone",
        "POST" when request.Path.Value!.Split('/') is [_, "2013-04-01", "hostedzone", _, "rrset", ..] => "ChangeResourceRecordSets",
        "GET" when request.Query.ContainsKey("versions") => "ListObjectVersions",
        "POST" when request.Query.ContainsKey("delete") => "DeleteObjects",
        "PUT" when request.Query.ContainsKey("publicAccessBlock") => "PutPublicAccessBlock",
        _ => $"{request.Method} {request.Path}",
    };

    public static JsonObject FieldsOf(HttpRequest request, byte[] body)
    {
        var fields = AwsXml.Read(request.Query.ToDictionary());
        fields[Path] = request.Path.Value!.Trim('/');
        fields[Content] = Encoding.UTF8.GetString(body);
        return fields;
    }
}
