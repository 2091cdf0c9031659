using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Quorum.LocalCloud.Protocol;

/// <summary>Parses a request to S3 or Route 53. These services identify the operation by HTTP method, path and query string.</summary>
internal static class RestCall
{
    public const string S3 = "s3", Route53 = "route53";

    /// <summary>The field names under which the request's path and body are added to its query parameters.</summary>
    public const string Path = "(path)", BodyField = "(content)";

    /// <summary>The header with the account that the caller expects to own the bucket. It is added to the fields under this name.</summary>
    public const string ExpectedOwner = "x-amz-expected-bucket-owner";

    /// <returns>The service that the request is signed for, or null if it is neither S3 nor Route 53.</returns>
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
        "GET" or "PUT" when request.Query.ContainsKey("publicAccessBlock") => $"{VerbOf(request)}PublicAccessBlock",
        "GET" or "PUT" when request.Query.ContainsKey("policy") => $"{VerbOf(request)}BucketPolicy",
        "GET" or "PUT" when request.Query.ContainsKey("versioning") => $"{VerbOf(request)}BucketVersioning",
        "GET" when request.Path == "/" => "ListBuckets",
        "PUT" when request.Query.Count == 0 && !request.Path.Value!.Trim('/').Contains('/') => "CreateBucket",
        _ => $"{request.Method} {request.Path}",
    };

    public static JsonObject FieldsOf(HttpRequest request, byte[] body)
    {
        var fields = AwsXml.Read(request.Query.ToDictionary());
        fields[Path] = request.Path.Value!.Trim('/');
        fields[BodyField] = Encoding.UTF8.GetString(body);
        fields[ExpectedOwner] = request.Headers[ExpectedOwner].FirstOrDefault();
        return fields;
    }

    private static string VerbOf(HttpRequest request) => request.Method == "GET" ? "Get" : "Put";
}
