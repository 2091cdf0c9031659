using System.Net;
using Quorum.Base.Clients.Aws;
using Quorum.Features.Verification;

namespace Quorum.Tests.Features.Snapshots;

/// <summary>Runs the real AWS SDK against canned responses that follow the S3 API reference. No request reaches S3.</summary>
public sealed class ForeignBucketTests
{
    [Theory]
    [InlineData(200, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>", null)]
    [InlineData(200, "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>", "versioning is off")]
    [InlineData(200, "<VersioningConfiguration/>", "versioning is off")]
    [InlineData(
        403, "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>", "the versioning of bucket acme could not be read")]
    public async Task Check_OfTheVersions_PassesOnlyWhenTheyAreKept(int status, string answer, string? error)
    {
        using var s3 = StubbedSdk.S3(new StubHandler(_ => new((HttpStatusCode)status) { Content = new StringContent(answer) }));

        var reading = await BackupCheck.EvaluateAsync(new(s3, "acme"), "acme", default);

        Assert.Equal(error is null, reading.Error is null);
        Assert.StartsWith(error ?? "acme keeps", reading.Error ?? reading.Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folders_OfACluster_AreThoseWithARepository()
    {
        using var s3 = StubbedSdk.S3(new StubHandler(request => new() { Content = new StringContent(Listing(request.RequestUri!.Query)) }));

        var found = await new ForeignBucket(s3, "acme").RepositoriesInAsync("prod", default);

        Assert.Equal(new("prod/one", new(2027, 1, 31, 14, 5, 0, TimeSpan.Zero)), Assert.Single(found));

        static string Listing(string query) => "<ListBucketResult>" + Uri.UnescapeDataString(query).Split("prefix=")[1].Split('&')[0] switch
        {
            "prod/" => Folder("prod/empty/") + Folder("prod/one/"),
            "prod/one/index-" => "<Contents><Key>prod/one/index-7</Key><LastModified>2027-01-31T14:05:00.000Z</LastModified></Contents>",
            _ => "",
        } + "</ListBucketResult>";

        static string Folder(string name) => $"<CommonPrefixes><Prefix>{name}</Prefix></CommonPrefixes>";
    }

    [Theory]
    [InlineData(301, "eu-west-1")]
    [InlineData(403, "eu-west-1")]
    [InlineData(404, null)]
    public async Task Region_OfABucket_IsReadFromARefusalToo(int status, string? region)
    {
        using var answer = new HttpResponseMessage((HttpStatusCode)status);
        if (region is not null) answer.Headers.Add("x-amz-bucket-region", region);
        using var s3 = new HttpClient(new StubHandler(_ => answer)) { BaseAddress = new("http://127.0.0.1") };

        Assert.Equal(region, await ForeignBucket.RegionOfAsync(s3, "acme", default));
    }
}
