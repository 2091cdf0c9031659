using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Amazon.Runtime;
using static Quorum.Clients.Aws.QueryCall;

namespace Quorum.Clients.Aws;

/// <summary>
/// Empties or closes a bucket without the SDK's package, which a NuGet feed may lack. A bucket that is gone needs neither.
/// The calls fail as <see cref="AwsFailures.Classify"/> does.
/// </summary>
/// <param name="owner">S3 refuses the calls if the bucket belongs to another account.</param>
internal sealed class S3Bucket(Func<string, HttpClient> clientOf, string name, string owner)
{
    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";
    private static readonly TimeSpan CallLimit = TimeSpan.FromMinutes(2);

    /// <summary>Returns up to 1,000 versions and delete markers, as a deletion names them.</summary>
    public async Task<List<XElement>> FirstVersionsAsync(CancellationToken cancellation)
    {
        var page = await SendAsync(HttpMethod.Get, "versions", null, "ListVersionsResult", cancellation);
        return
        [
            .. from each in page?.Elements() ?? []
               where each.Name.LocalName is "Version" or "DeleteMarker"
               let key = new XElement(S3 + "Key", Text(each, "Key"))
               select new XElement(S3 + "Object", key, new XElement(S3 + "VersionId", Text(each, "VersionId"))),
        ];
    }

    /// <param name="deleted">Is told how many versions are gone so far.</param>
    /// <returns>That number at the end.</returns>
    public async Task<int> EmptyAsync(Action<int> deleted, CancellationToken cancellation)
    {
        var count = 0;
        while (await FirstVersionsAsync(cancellation) is [_, ..] versions)
        {
            var request = new XElement(S3 + "Delete", versions, new XElement(S3 + "Quiet", true));
            await SendAsync(HttpMethod.Post, "delete", request, "DeleteResult", cancellation);
            count += versions.Count;
            deleted(count);
        }
        return count;
    }

    public Task<XElement?> BlockPublicAccessAsync(CancellationToken cancellation)
    {
        string[] blocks = ["BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"];
        var request = new XElement(S3 + "PublicAccessBlockConfiguration", blocks.Select(block => new XElement(S3 + block, true)));
        return SendAsync(HttpMethod.Put, "publicAccessBlock", request, result: null, cancellation);
    }

    /// <param name="result">The answer's element. It is null for a call whose answer is empty.</param>
    private Task<XElement?> SendAsync(HttpMethod method, string query, XElement? body, string? result, CancellationToken cancellation)
    {
        return AwsFailures.Classify($"s3://{name}", AskAsync, cancellation);

        async Task<XElement?> AskAsync()
        {
            using var http = clientOf("s3");
            http.Timeout = Wire.Limit(CallLimit);
            using var request = Request(method, query, body);
            using var response = await http.SendAsync(request, cancellation);
            if (result is null && response.IsSuccessStatusCode) return null;
            try
            {
                // This also finds the error of a single object, which S3 tells with the status 200.
                return await ReadAsync(response, "S3", result ?? "", cancellation);
            }
            catch (AmazonServiceException gone) when (gone.ErrorCode == "NoSuchBucket")
            {
                return null;
            }
        }
    }

    private HttpRequestMessage Request(HttpMethod method, string query, XElement? body)
    {
        var bytes = Encoding.UTF8.GetBytes(body?.ToString(SaveOptions.DisableFormatting) ?? "");
        var hash = SHA256.HashData(bytes);
        var request = new HttpRequestMessage(method, $"{Uri.EscapeDataString(name)}?{query}=");
        request.Headers.Add("x-amz-content-sha256", Convert.ToHexStringLower(hash));
        request.Headers.Add("x-amz-expected-bucket-owner", owner);
        if (body is null) return request;

        request.Content = new ByteArrayContent(bytes);
        request.Headers.Add("x-amz-sdk-checksum-algorithm", "SHA256");
        request.Headers.Add("x-amz-checksum-sha256", Convert.ToBase64String(hash));
        return request;
    }
}
