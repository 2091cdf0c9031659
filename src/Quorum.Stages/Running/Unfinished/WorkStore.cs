using Amazon.SimpleSystemsManagement;
using Quorum.Clients.Changes;

namespace Quorum.Running.Unfinished;

/// <summary>
/// Keeps the record of what is under way in one SSM parameter. It lies beside the lock, so every role that may take the
/// lock may write it, and every role that may see the lock may read it.
/// </summary>
internal sealed class WorkStore(IAmazonSimpleSystemsManagement ssm, string path)
{
    private readonly RecordStore _records = new(ssm, path);

    public string Parameter => _records.ParameterOf(RecordName.UnderWay);

    /// <returns>The unfinished works with the newest first, or null when the parameter holds something else.</returns>
    public async Task<IReadOnlyList<WorkRecord>?> ReadAsync(CancellationToken cancellation) =>
        await _records.ReadAsync(RecordName.UnderWay, cancellation) is { } text ? WorkText.Read(text) : [];

    /// <summary>Writes an empty list too, because SSM gives the name of a deleted parameter out only later.</summary>
    public Task WriteAsync(IReadOnlyList<WorkRecord> works) =>
        _records.WriteAsync(RecordName.UnderWay, WorkText.Write(works), CancellationToken.None);

    public Task DeleteAsync() => _records.DeleteAsync(RecordName.UnderWay, CancellationToken.None);
}
