using Quorum.Rollout.Observing;

namespace Quorum.Features.Images.Config;

/// <summary>
/// The node attributes and configuration files that the Elasticsearch image provides. Quorum validates <c>cluster/</c> against them,
/// because an index template may refer to a synonyms file, for example.
/// </summary>
/// <param name="Files">The configuration files copied into the image, such as <c>config/analysis/words.txt</c>.</param>
/// <param name="IsFileListComplete">False if the base image or a Dockerfile step may add files that are not listed.</param>
internal sealed record NodeImage(PlannedAttributes Attributes, IReadOnlySet<string> Files, bool IsFileListComplete);
