using System.Text;
using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Running;

/// <summary>
/// Stores Quorum's state for a cluster in SSM, with one parameter for each record. A record that is too large is refused before it is sent,
/// a damaged record counts as absent, and fields from a newer release are ignored. Errors are translated by
/// <see cref="AwsFailures.Classify"/>.
/// </summary>
/// <param name="path">The cluster's path in SSM.</param>
internal sealed class RecordStore(IAmazonSimpleSystemsManagement ssm, string path)
{
    /// <summary>A standard SSM parameter holds this many bytes.</summary>
    public const int MaxBytes = 4096;

    /// <summary>How long SSM gets to show another run's writes. After that, a run accepts what SSM returns.</summary>
    public static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(5);

    /// <summary>AWS's clock. With a client that a team has created itself, it is this machine's clock.</summary>
    public AwsTime Time => (ssm as IHasAwsTime)?.Time ?? new(SystemClock.Instance);

    public static bool Fits(string text) => Encoding.UTF8.GetByteCount(text) <= MaxBytes;

    public static Wait WaitForOtherRuns(IClock clock) => new("SSM to show another run's changes", MaxLag, MaxLag / 5, clock);

    /// <returns>Null for a record that is absent or damaged.</returns>
    public static T? Parse<T>(string? text, JsonSerializerOptions format)
        where T : class
    {
        try
        {
            return text is null ? null : JsonSerializer.Deserialize<T>(text, format);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ParameterOf(string record) => path + record;

    /// <param name="record">The record's name. Append <c>:N</c> to read version N.</param>
    public Task<Parameter?> FindAsync(string record, CancellationToken cancellation) => ssm.FindAsync(ParameterOf(record), cancellation);

    public async Task<string?> ReadAsync(string record, CancellationToken cancellation) => (await FindAsync(record, cancellation))?.Value;

    /// <returns>The texts in the order of the names, with null for a record that is absent.</returns>
    public async Task<List<string?>> ReadAllAsync(IEnumerable<string> records, CancellationToken cancellation) =>
        (await ssm.FindAllAsync(records.Select(ParameterOf), decrypts: false, cancellation)).ConvertAll(parameter => parameter?.Value);

    /// <returns>The record's new version, or null when it exists and may not be overwritten.</returns>
    public async Task<long?> WriteAsync(string record, string text, CancellationToken cancellation, bool overwrite = true) => Fits(text)
        ? await ssm.WriteAsync(ParameterOf(record), text, overwrite, cancellation)
        : throw new RefusedPortException(
            $"SSM parameter {ParameterOf(record)} would take {Encoding.UTF8.GetByteCount(text)} bytes, but the limit is {MaxBytes}. "
                + "Quorum stores its own state in this parameter, and no permission or quota raises the limit");

    public Task DeleteAsync(string record, CancellationToken cancellation) => ssm.DeleteIfPresentAsync(ParameterOf(record), cancellation);
}
