using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Cluster.Expiry;

/// <summary>Something that the cluster needs and that expires, such as a certificate, a key or an instance.</summary>
/// <param name="Kind">A machine-readable category, such as <c>api-key</c>.</param>
/// <param name="What">A singular noun phrase that names the item, such as <c>the API key of shop</c>.</param>
/// <param name="At">The expiry time, or null if the item stopped working at an unknown time.</param>
/// <param name="Renewal">One line with the command that renews the item.</param>
internal sealed record ExpiringItem(string Kind, string What, DateTimeOffset? At, Remedy Renewal)
{
    /// <summary>The time at which renewal becomes due and warnings begin. Null means immediately.</summary>
    public DateTimeOffset? DueFrom { get; init; }

    /// <summary>True if an ordinary deployment renews the item when it is due, so a workflow can renew it automatically.</summary>
    public bool ByDeploy { get; init; }

    /// <summary>The reason for the expiry, if it is not the item's age.</summary>
    public string? Why { get; init; }

    /// <summary>The words for what happens to the item, before and after its date.</summary>
    internal (string Future, string Past) Verb { get; init; } = ("expires", "expired");

    /// <summary>
    /// Returns the time at which the last part of a validity period begins, such as its last third. Warnings start then. A fixed number of
    /// days would warn too late for a long period, and from the first day for a short period.
    /// </summary>
    /// <param name="parts">The denominator of the fraction. For example, 3 selects the last third.</param>
    public static DateTimeOffset LastPart(int parts, DateTimeOffset begin, DateTimeOffset end) =>
        end - ((end - begin) / parts);

    public static string Day(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    public bool IsDue(DateTimeOffset now) => DueFrom is null || DueFrom <= now;

    /// <summary>Describes what expires and when, without the renewal advice.</summary>
    public string Describe(DateTimeOffset now)
    {
        var when = At switch
        {
            null => "does not work",
            { } at when at <= now => $"{Verb.Past} on {Day(at)}",
            { } at => $"{Verb.Future} on {Day(at)}",
        };
        return Why is null ? $"{What} {when}" : $"{What} {when} ({Why})";
    }
}
