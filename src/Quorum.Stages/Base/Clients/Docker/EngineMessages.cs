using System.Text.RegularExpressions;
using Docker.DotNet.Models;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Docker;

/// <summary>
/// What an engine says while it builds or pushes. It answers 200 before it begins, and a failure is only a message: without reading them a
/// failed build looks like a success.
/// </summary>
internal abstract class EngineMessages : IProgress<JSONMessage>
{
    public string? Error { get; private set; }

    public virtual void Report(JSONMessage value) =>
        Error ??= value.Error is { } error ? error.Message ?? $"the engine reports code {error.Code}" : null;

    protected static string? Aux(JSONMessage message, string name) =>
        message.Aux?.ExtensionData is { } aux && aux.TryGetValue(name, out var value) ? value?.ToString() : null;

    protected static double? Fraction(JSONMessage message) =>
        message.Progress is { Current: { } current, Total: > 0 and { } total } ? Math.Clamp(current / (double)total, 0, 1) : null;

    /// <summary>Reads the answer to a call. An engine that is silent for longer than the limit counts as gone.</summary>
    /// <returns>Why the call failed as a whole; null when its answer has ended.</returns>
    public async Task<Exception?> ReadAsync(
        TimeSpan silence, Func<IProgress<JSONMessage>, CancellationToken, Task> call, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(silence);
        try
        {
            await call(
                new SynchronousProgress<JSONMessage>(message =>
                {
                    limit.CancelAfter(silence);
                    Report(message);
                }),
                limit.Token);
            return null;
        }
        catch (Exception error) when (error is not StageException)
        {
            cancellation.ThrowIfCancellationRequested();
            return error is OperationCanceledException
                ? new TimeoutException($"the engine sent nothing for {silence.TotalMinutes:0} minutes", error)
                : error;
        }
    }

    /// <summary>The first way out whose pattern the message contains: engines and registries explain a failure only in words.</summary>
    public static string WayOut(string error, IEnumerable<(string Pattern, string WayOut)> known, string otherwise) =>
        known.FirstOrDefault(each => Regex.IsMatch(error, each.Pattern, RegexOptions.IgnoreCase)).WayOut ?? otherwise;
}
