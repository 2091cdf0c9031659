using System.ComponentModel;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Images;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>BuildImage</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BuildImage(StageContext context)
{
    public const string TagLabel = BuildImageCommand.TagLabel;

    public ImageSource Source => Image.Source;

    internal PlannedImage Image { get; } = new(context);

    public Task<StageRun<BuiltImage>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context) { Display = new(progress), Results = { Image = Image } }
            .RunAsync(new BuildImageCommand(), results => results.Built, cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context) { DryRun = true, Results = { Image = Image } }
            .RunAsync(new BuildImageCommand(), cancellation);

    public Task<(string Tag, string? Digest)> LookAsync(CancellationToken cancellation) =>
        Image.FindInRegistryAsync(cancellation);

    public Task<string> TagAsync(CancellationToken cancellation, bool mustBePinned = false) =>
        Image.TagAsync(cancellation, mustBePinned);
}
