using Quorum.Base.Clients.Registry;

namespace Quorum.Features.Images;

/// <summary>The images that the stages of a run pass on.</summary>
internal sealed class ImageResults
{
    public PlannedImage? Planned { get; set; }

    public BuiltImage? Built { get; set; }

    public PushedImage? Pushed { get; set; }

    public RolledBackImage? RolledBack { get; set; }
}

/// <summary>The image that a rollback restored. While the rollback is in effect, the nodes keep it even if a new image is pushed.</summary>
internal sealed record RolledBackImage(PushedImage Image, string Version);
