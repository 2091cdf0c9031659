using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Cluster.Expiry;

/// <summary>Something that the cluster needs and that ends: a certificate, a key, an instance.</summary>
/// <param name="Kind">For programs, e.g. <c>api-key</c>.</param>
/// <param name="What">A subject in the singular, e.g. <c>the API key of shop</c>.</param>
/// <param name="At">Null when it does not work, and nobody knows since when.</param>
/// <param name="Renewal">One line with the command that renews it.</param>
internal sealed record Ending(string Kind, string What, DateTimeOffset? At, Remedy Renewal)
{
    /// <summary>From this time on it should be renewed, and people are told. Null means at once.</summary>
    public DateTimeOffset? DueFrom { get; init; }

    /// <summary>True when a plain deployment renews it once it is due, so that a workflow can start one.</summary>
    public bool ByDeploy { get; init; }

    /// <summary>Why it ends, where its age is not the reason.</summary>
    public string? Why { get; init; }

    /// <summary>
    /// Returns when the last part of a life begins. A fixed number of days would be too late for a long life, and would
    /// cover the whole of a short one.
    /// </summary>
    /// <param name="parts">3 gives the last third.</param>
    public static DateTimeOffset LastPart(int parts, DateTimeOffset begin, DateTimeOffset end) =>
        end - ((end - begin) / parts);

    public static string Day(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    public bool IsDue(DateTimeOffset now) => DueFrom is null || DueFrom <= now;

    /// <summary>Says what ends and when, without the renewal.</summary>
    public string Describe(DateTimeOffset now)
    {
        var when = At switch
        {
            null => "does not work",
            { } at when at <= now => $"ended on {Day(at)}",
            { } at => $"ends on {Day(at)}",
        };
        return Why is null ? $"{What} {when}" : $"{What} {when} ({Why})";
    }
}
