using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>A restore deletes an index unasked only if Quorum has created it, and nobody has written to it.</summary>
public sealed class UnwrittenIndicesTests : GuardScenario
{
    private const string Books = "books-1", Films = "films-1";

    internal override Shape Shape => Shape.Deployed.Then("two empty indices", DeclareAsync);

    [Fact]
    public async Task Index_ThatMayNotBeQuorumsEmptyOne_IsNotSelected()
    {
        var client = await Lab.ClientAsync();
        var (store, site) = (await OpenStoreAsync(), await RestoreSite.ReadAsync(client, Lab.Cancellation));
        var record = store.Indices["films"];

        Assert.Equal([Books, Films], await SelectAsync(record));
        Assert.Equal([Books, Films], await SelectAsync(record with { CreationDate = 0 }));
        Assert.Equal([Books], await SelectAsync(record with { CreationDate = record.CreationDate - 1 }));
        Assert.Equal([Books], await SelectAsync(record with { IsCreatedByQuorum = false }));
        Assert.Equal([Books], await SelectAsync(record with { Index = "films-2", CreationDate = 0 }));

        site = site with { LostShardsByIndex = new Dictionary<string, int[]> { [Films] = [0] } };
        Assert.Equal([Books], await SelectAsync(record));

        await client.ChangeSettingsOfAsync([Films], new MoveMark("abcdef12", 0, false).ToSettings(), Lab.Cancellation);
        site = await RestoreSite.ReadAsync(client, Lab.Cancellation);
        Assert.Equal([Books], await SelectAsync(record));

        async Task<string[]> SelectAsync(IndexRecord films)
        {
            store.Indices["films"] = films;
            return [.. (await UnwrittenIndices.ReadAsync(client, store, site, Lab.Cancellation)).Names.Order()];
        }
    }

    [Fact]
    public async Task Index_WhoseNameNoArrivingIndexNeeds_IsNotReplaced()
    {
        var unwritten = await ReadAsync();

        Assert.Equal([Books], unwritten.ReplacedBy(["film", "books", "films-old"]).Names);
        Assert.Equal([Films], unwritten.ReplacedBy(["book-1", "films_v7"]).Names);
        Assert.Empty(unwritten.ReplacedBy([]).Names);
    }

    [Fact]
    public async Task Deletion_AfterItsCheck_AcceptsNoWriteAndIsRecordedFirst()
    {
        var (unwritten, store) = (await ReadAsync(), await OpenStoreAsync());
        using var pause = new PausedRequest("DELETE /");
        var client = await Lab.ClientAsync();

        await pause.RunAsync(unwritten.DeleteAsync(client, store, Lab.Cancellation), async () =>
        {
            await Assert.ThrowsAsync<ElasticsearchException>(() => Lab.SendAsync("PUT", "/films/_doc/1", "{}"));
            Assert.All((await OpenStoreAsync()).Indices.Values, record => Assert.True(record.IsPending));
        });

        Assert.Empty((await client.NamesInUseAsync(Lab.Cancellation)).Intersect([Books, Films]));
    }

    [Fact]
    public async Task Deletion_AfterAWriteToTheSecondIndex_LeavesBothWritable()
    {
        var (unwritten, store) = (await ReadAsync(), await OpenStoreAsync());
        var client = await Lab.ClientAsync();
        await Lab.SendAsync("PUT", "/films/_doc/1", "{}");

        await Assert.ThrowsAsync<StageException>(() => unwritten.DeleteAsync(client, store, Lab.Cancellation));

        Assert.Contains(Books, await Lab.SendAsync("PUT", "/books/_doc/2", "{}"));
        Assert.Contains(Films, await Lab.SendAsync("PUT", "/films/_doc/2", "{}"));
    }

    private static Task DeclareAsync(Lab lab)
    {
        lab.Copy.Write("cluster/indices/books.yml", "settings: {number_of_shards: 1}");
        lab.Copy.Write("cluster/indices/films.yml", "settings: {number_of_shards: 1}");
        return lab.MustAsync("Deploy");
    }

    private Task<IndexStore> OpenStoreAsync() => IndexStore.OpenAsync(ContextOf(Lab.Settings), Lab.Cancellation);

    private async Task<UnwrittenIndices> ReadAsync()
    {
        var client = await Lab.ClientAsync();
        var site = await RestoreSite.ReadAsync(client, Lab.Cancellation);
        return await UnwrittenIndices.ReadAsync(client, await OpenStoreAsync(), site, Lab.Cancellation);
    }
}
