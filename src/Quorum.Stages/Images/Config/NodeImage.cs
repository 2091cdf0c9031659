using Quorum.Rollout.Observing;

namespace Quorum.Images.Config;

/// <summary>What a definition in <c>cluster/</c> can rely on in the image.</summary>
/// <param name="Files">The files that the image gets from its folder, such as <c>config/analysis/words.txt</c>.</param>
/// <param name="FilesAreAll">False when the base image or a step of the Dockerfile may bring further files.</param>
internal sealed record NodeImage(PlannedAttributes Attributes, IReadOnlySet<string> Files, bool FilesAreAll);
