using System.Net;
using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Snapshots;

/// <summary>Tests how the client reads a repository's failures. The errors have the shapes that Elasticsearch 8.19 sends.</summary>
public sealed class RepositoryErrorTests
{
    [Fact]
    public async Task Denial_OfARepository_ShowsItsRootCauseMasked()
    {
        const string secret = "a-session-token-that-the-bucket-echoes";
        Redaction.Shared.Add(secret);
        var denial = new { type = "s3_exception", reason = $"not authorized to perform kms:GenerateDataKey with {secret}" };
        var upload = new { type = "i_o_exception", reason = "Unable to upload object", caused_by = denial };
        var client = Failing(HttpStatusCode.InternalServerError, "repository_verification_exception", upload);

        var failure = await Assert.ThrowsAsync<ElasticsearchException>(() => client.VerifyRepositoryAsync("quorum", default));

        Assert.EndsWith($"kms:GenerateDataKey with {Redaction.Mark}", failure.Message);
        Assert.Equal(failure.Message, failure.MessageWithCause);
    }

    [Fact]
    public async Task Cause_OfAnotherRequest_StaysOutOfTheMessage()
    {
        var client = Failing(HttpStatusCode.BadRequest, "document_parsing_exception", new { reason = "a part of a document" });

        var failure = await Assert.ThrowsAsync<ElasticsearchException>(() => client.CountAsync("books", default));

        Assert.DoesNotContain("a part of a document", failure.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task MissingSnapshot_IsUnreadable_OnlyIfTheRepositoryStillListsIt(bool hasLostItsFile)
    {
        var cause = hasLostItsFile ? new { type = "no_such_file_exception", reason = "snap-x.dat" } : null;
        var client = Failing(HttpStatusCode.NotFound, "snapshot_missing_exception", cause);

        var why = await client.WhyUnlistedAsync("quorum", "nightly", sinceMillis: 0, default);

        Assert.Equal(hasLostItsFile ? "it failed: snap-x.dat" : null, why);
    }

    private static ElasticsearchClient Failing(HttpStatusCode status, string type, object? cause)
    {
        var body = JsonSerializer.Serialize(new { error = new { type, reason = "it failed", caused_by = cause } });
        return new(new(new StubHandler(_ => StubHandler.Response(body, status))), [new("http://127.0.0.1:1")], LongTimeouts.Client);
    }
}
