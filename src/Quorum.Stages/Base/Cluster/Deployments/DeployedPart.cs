using System.Text.Json.Serialization;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The deployed state of one part of a cluster, such as its stack or its nodes.</summary>
/// <param name="Content">A hash of the part's configuration. Null if a release before 1.3.0 deployed the part.</param>
/// <param name="From">The source commit in the format of <see cref="DeployedCommit"/>. Null until the part is deployed from a git
/// checkout.</param>
/// <param name="Release">The Quorum release that deployed the part.</param>
internal sealed record DeployedPart(string? Content = null, string? From = null, string? Release = null)
{
    [JsonIgnore]
    public DeployedCommit? Commit => DeployedCommit.Parse(From);

    /// <summary>
    /// The id under which the deployment history stores the list of deployed settings and files. Quorum releases before 1.4.0 did not
    /// record it.
    /// </summary>
    public string? Manifest { get; init; }

    /// <summary>The id of the roll that deployed the nodes. Only older releases and the rebuilding of a history need it.</summary>
    public string? Roll { get; init; }

    /// <summary>
    /// The hash of the infrastructure settings that the profile had when the nodes were deployed. Only the nodes' record has it.
    /// </summary>
    public string? OnStack { get; init; }
}
