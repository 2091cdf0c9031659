using System.IO.Compression;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>A new password reaches the cluster in the request's body, and nothing on the way records it.</summary>
public sealed class SecretInBodyTests
{
    private const string Password = "Abcdefgh12345678Abcdefgh12345678";

    [Fact]
    public async Task Command_ForABodyWithASecret_NamesTheParameterAndHoldsNoValue()
    {
        using var request = Request();
        request.Content = new StringContent($"{{\"password\":\"{SecretInBody.Placeholder}\"}}");
        var call = BastionCall.Of(
            [await BastionRequest.OfAsync(request, default)], new("elastic", "/quorum/q/elastic-password", "/quorum/q/ca-certificate"));

        // Check the unpacked command: SSM keeps it, and compression is not encryption.
        var text = call.First.Parameters["commands"].Single();
        var order = Unpack(Regex.Match(text, "^q_body='([^']*)'$", RegexOptions.Multiline).Groups[1].Value);
        Assert.Contains("\"secret\":\"/quorum/q/users/next\"", order);
        var body = Unpack((string)System.Text.Json.Nodes.JsonNode.Parse(order)!["requests"]![0]!["body"]!);
        Assert.Equal($"{{\"password\":\"{SecretInBody.Placeholder}\"}}", body);
        Assert.DoesNotContain(Password, text + call.Comment + order);
        Assert.DoesNotContain(Password, $"{request.Options.First().Value}");
    }

    [Fact]
    public async Task Direct_ForABodyWithASecret_PutsItInRightBeforeItIsSent()
    {
        using var node = new ScriptedNode(200, "{}");
        using var http = new HttpMessageInvoker(
            DirectAccess.Create(null, new ClusterCredentials("elastic", "anotherpassword"), new Redaction()));
        using var request = Request($"{node.Address}_security/user/next");
        request.Content = new StringContent(
            $"{{\"password\":\"{SecretInBody.Placeholder}\"}}", new MediaTypeHeaderValue("application/json"));
        (await http.SendAsync(request, TestContext.Current.CancellationToken)).Dispose();
        var sent = Assert.Single(node.Requests);
        Assert.Equal($"{{\"password\":\"{Password}\"}}", sent.Body);
        Assert.Contains("Content-Type: application/json", sent.Headers);
    }

    private static HttpRequestMessage Request(string uri = "https://es-a1.q.internal:9200/_security/user/next")
    {
        var request = new HttpRequestMessage(HttpMethod.Put, uri);
        request.Options.Set(SecretInBody.Key, new SecretInBody("/quorum/q/users/next", Password));
        return request;
    }

    private static string Unpack(string packed)
    {
        using var zip = new GZipStream(new MemoryStream(Convert.FromBase64String(packed)), CompressionMode.Decompress);
        using var reader = new StreamReader(zip);
        return reader.ReadToEnd();
    }
}
