using Quorum.Elasticsearch;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Snapshots;

/// <summary>
/// Where snapshots go and how often: on an account to the infrastructure's bucket, on the embedded AWS to a folder that all slots share.
/// </summary>
/// <param name="Type"><c>s3</c> or <c>fs</c>.</param>
/// <param name="Settings">Never credentials: on an account they come from the task role.</param>
public sealed record RepositoryGoal(string Name, string Type, IReadOnlyDictionary<string, string?> Settings)
{
    public const string DefaultName = "quorum";

    /// <summary>Nightly, kept for two weeks, but at least three, so that a week of failures does not remove the last ones.</summary>
    public static readonly SlmPolicyInfo Nightly = new(
        "quorum-nightly", "<quorum-nightly-{now/d}>", "0 30 1 * * ?", DefaultName, "14d", 3, 60, null)
    {
        Partial = true,
    };

    public static RepositoryGoal For(QuorumSettings settings, InfraOutputs infra)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(infra);
        return settings.Cloud == CloudKind.Aws
            ? new(DefaultName, "s3", new Dictionary<string, string?> { ["bucket"] = infra.SnapshotBucket })
            : new(DefaultName, "fs", new Dictionary<string, string?> { ["location"] = TaskDefinitionSpec.ContainerSnapshotPath });
    }

    /// <summary>Whether the registered repository matches. Additional settings, such as a rate limit, are allowed.</summary>
    public bool Matches(SnapshotRepository there) =>
        there.Name == Name && there.Type == Type && Settings.All(wanted => there.Settings.GetValueOrDefault(wanted.Key) == wanted.Value);
}
