using Quorum.Models.Elasticsearch;

namespace Quorum.Models.Tests.Elasticsearch;

public sealed class SavingTests
{
    private readonly Scene _scene = Scene.Formed();
    private long[] _savedInSync = [];
    private int _saveCount;

    public SavingTests() => _scene.Model.MetadataChanged += state =>
    {
        _saveCount++;
        _savedInSync = [.. state.Indices.SelectMany(index => index.Shards).SelectMany(shard => shard.InSync)];
    };

    [Fact]
    public void Recoveries_ByTheHundred_AreSavedTogether()
    {
        _scene.Index(shards: 100);

        Assert.Equal(200, _savedInSync.Length);
        Assert.InRange(_saveCount, 1, 10);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Recovery_JustFinished_IsSavedBeforeAWriteOrANodeExit(bool write)
    {
        var index = _scene.Model.CreateIndex(_scene.Any(), "books")!;
        while (_scene.Status != HealthStatus.Green) Assert.True(_scene.Queue.Step());
        Assert.Empty(_savedInSync);

        if (write) _scene.Write(index, "1");
        else _scene.Model.KillNode(index.Shards[0].Primary.Node!);

        Assert.Equal(index.Shards[0].InSync, _savedInSync);
    }
}
