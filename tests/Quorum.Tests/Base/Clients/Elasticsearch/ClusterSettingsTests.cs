using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

public sealed class ClusterSettingsTests
{
    private const string LowSetting = DiskWatermark.LowSetting;

    /// <param name="onResponder">The watermark of the node that reports the defaults.</param>
    [Theory]
    [InlineData(null, null, null, null, 0.95)]
    [InlineData(null, null, null, "80%", 0.95)]
    [InlineData(null, null, "85%", "85%", 0.85)]
    [InlineData(null, null, "0.8d", null, 0.8)]
    [InlineData(null, "1000 GB ", "80%", "80%", 0.75)]
    [InlineData("0", "70%", "80%", "80%", 1)]
    public void Watermark_InSeveralPlaces_IsTheMasters(
        string? transient, string? persistent, string? onMaster, string? onResponder, double expectedFraction)
    {
        var defaults = new Dictionary<string, string> { [LowSetting] = onResponder ?? "85%", [$"{LowSetting}.max_headroom"] = "200GB" };
        NodeInfo[] nodes = [Node("responding", onResponder), Node("master", onMaster)];

        var settings = new ClusterSettings(SettingsWith(persistent), SettingsWith(transient), defaults).ForNode(nodes, "master");

        Assert.Equal(expectedFraction, DiskWatermark.Low(settings).ShareOn(new("large", 4000L << 30)), precision: 3);
        Assert.NotEqual("80%", settings.Effective(LowSetting));
    }

    private static NodeInfo Node(string name, string? watermark) => new() { Id = name, Name = name, Settings = SettingsWith(watermark) };

    private static Dictionary<string, string> SettingsWith(string? watermark) =>
        watermark is null ? [] : new() { [LowSetting] = watermark };
}
