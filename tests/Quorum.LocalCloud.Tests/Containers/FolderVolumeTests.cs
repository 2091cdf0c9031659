using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Oci;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Tests.Containers;

public sealed class FolderVolumeTests : IDisposable
{
    private const string Watermark = "cluster.routing.allocation.disk.watermark.";

    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-folder-").FullName;

    public FolderVolumeTests() => File.WriteAllText(Path.Combine(_folder, FolderVolume.AbsoluteWatermarksMarker), "");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("# max_headroom: 50gb")]
    public void Node_OnAFolder_GetsAllThreeWatermarksAsSizes(string configuration) => Assert.Equal(
        [$"{Watermark}flood_stage=1gb", $"{Watermark}high=1gb", $"{Watermark}low=1gb", "node.attr.quorum_volume=folder"],
        AddedSettings(_folder, configuration));

    [Fact]
    public void Node_WithAHeadroomInItsFile_HasItSwitchedOff() =>
        Assert.Contains($"{Watermark}high.max_headroom=-1", AddedSettings(_folder, $"{Watermark}high:\n  max_headroom: 50gb"));

    [Fact]
    public void Node_OfAClusterThatBeganWithShares_KeepsThem()
    {
        File.Delete(Path.Combine(_folder, FolderVolume.AbsoluteWatermarksMarker));

        Assert.Equal(["node.attr.quorum_volume=folder"], AddedSettings(_folder));
    }

    [Fact]
    public void Task_WithoutAVolumeOrWithADiskOfItsOwn_IsAsOnAws()
    {
        Assert.Empty(AddedSettings(volume: null));
        if (OperatingSystem.IsLinux()) Assert.Empty(AddedSettings(volume: "/proc"));
    }

    private List<string> AddedSettings(string? volume, string configuration = "")
    {
        var none = new Dictionary<string, string>();
        var image = new ImageConfig("", new Dictionary<string, string> { [RegistryImages.ConfigLabel] = configuration }, none);
        var launch = new TaskLaunch("arn", "family", 1, "image", image, none, none, "es-a1", "a", "127.0.0.2", "vol", volume, 0, default);

        var environment = FolderVolume.AdjustSettings(launch, _folder).Environment;
        return [.. environment.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal)];
    }
}
