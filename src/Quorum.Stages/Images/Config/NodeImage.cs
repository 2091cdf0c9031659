using Quorum.Rollout.Observing;

namespace Quorum.Images.Config;

/// <summary>The node attributes and files of the image, which definitions in <c>cluster/</c> may refer to.</summary>
/// <param name="Files">The files that the image gets from its folder, such as <c>config/analysis/words.txt</c>.</param>
/// <param name="IsFileListComplete">False if the base image or a Dockerfile step may add files that are not listed.</param>
internal sealed record NodeImage(PlannedAttributes Attributes, IReadOnlySet<string> Files, bool IsFileListComplete);
