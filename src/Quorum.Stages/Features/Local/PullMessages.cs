using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>Combines the Docker engine's messages about each layer into the progress of the image pull.</summary>
internal sealed class PullMessages(string image, IProgress<StageProgress> progress) : EngineMessages
{
    private const double BytesPerMegabyte = 1e6;

    private readonly Dictionary<string, (long Done, long Size)> _downloads = [];

    /// <summary>The total size of the layers whose download has started. Docker does not report a layer's size before that.</summary>
    public long Bytes => _downloads.Values.Sum(download => download.Size);

    public static long Megabytes(long bytes) => (long)Math.Ceiling(bytes / BytesPerMegabyte);

    public override void Report(JSONMessage value)
    {
        base.Report(value);
        var layer = value.ID;
        if (layer is null) return;

        var current = value.Progress?.Current ?? -1;
        var size = value.Progress?.Total ?? 0;
        if (value.Status == "Downloading" && current >= 0 && size > 0)
        {
            _downloads[layer] = (Math.Min(current, size), size);
            ReportDownload();
        }
        else if (value.Status == "Download complete" && _downloads.TryGetValue(layer, out var download))
        {
            _downloads[layer] = (download.Size, download.Size);
            ReportDownload();
        }
        else if (value.Status == "Extracting" && _downloads.Values.All(each => each.Done == each.Size))
        {
            progress.Report(new(image, "unpacking", Fraction(value), $"layer {layer}"));
        }
    }

    private void ReportDownload()
    {
        var done = _downloads.Values.Sum(download => download.Done);
        progress.Report(new(image, "pulling", done / (double)Bytes, $"{Megabytes(done)} of {Megabytes(Bytes)} MB"));
    }
}
