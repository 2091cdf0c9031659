using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>
/// Stores the list of unfinished commands in one SSM parameter. The parameter's path is next to that of the cluster's lock, so each IAM
/// role has the same permissions on both parameters.
/// </summary>
internal sealed class WorkStore(IAmazonSimpleSystemsManagement ssm, string path)
{
    private readonly RecordStore _records = new(ssm, path);

    public string Parameter => _records.ParameterOf(RecordName.UnfinishedWork);

    /// <returns>The unfinished entries, newest first, or null if the parameter does not contain a valid record.</returns>
    public async Task<IReadOnlyList<WorkRecord>?> ReadAsync(CancellationToken cancellation) =>
        await _records.ReadAsync(RecordName.UnfinishedWork, cancellation) is { } text ? WorkText.Read(text) : [];

    /// <returns>Null if no deployment is unfinished, or if that cannot be read.</returns>
    public async Task<WorkRecord?> FindDeploymentAsync(CancellationToken cancellation)
    {
        var unfinishedWork = await AwsFailures.OrElse(_ => null, () => ReadAsync(cancellation));
        return unfinishedWork?.FirstOrDefault(work => Advice.To(work.Command).Deploys);
    }

    /// <summary>
    /// Writes the list. An empty list is written too, instead of deleting the parameter, because SSM does not allow a deleted parameter's
    /// name to be reused at once.
    /// </summary>
    public Task WriteAsync(IReadOnlyList<WorkRecord> records) =>
        _records.WriteAsync(RecordName.UnfinishedWork, WorkText.Write(records), CancellationToken.None);

    public Task DeleteAsync() => _records.DeleteAsync(RecordName.UnfinishedWork, CancellationToken.None);
}
