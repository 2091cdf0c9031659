using Amazon.SimpleSystemsManagement;
using Quorum.Clients.Aws;
using Quorum.Clients.Changes;

namespace Quorum.Features.UnderWay;

/// <summary>
/// Keeps the record of what is under way in one SSM parameter. It lies beside the lock, so every role that may take the
/// lock may write it, and every role that may see the lock may read it.
/// </summary>
internal sealed class WorkStore(IAmazonSimpleSystemsManagement ssm, string path)
{
    public string Parameter { get; } = path + AwsChanges.RecordParameter;

    /// <returns>The unfinished works with the newest first, or null when the parameter holds something else.</returns>
    public async Task<IReadOnlyList<WorkRecord>?> ReadAsync(CancellationToken cancellation)
    {
        var stored = await ssm.FindAsync(Parameter, cancellation);
        return stored is null ? [] : WorkText.Read(stored.Value);
    }

    /// <summary>Writes an empty list too, because SSM gives the name of a deleted parameter out only later.</summary>
    public Task WriteAsync(IReadOnlyList<WorkRecord> works) =>
        ssm.WriteAsync(Parameter, WorkText.Write(works), overwrite: true, CancellationToken.None);

    public Task DeleteAsync() => AwsFailures.Classify(
        $"ssm:DeleteParameter {Parameter}",
        () => ssm.DeleteIfPresentAsync(Parameter, CancellationToken.None),
        CancellationToken.None);
}
