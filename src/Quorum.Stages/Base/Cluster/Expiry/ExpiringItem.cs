using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Expiry;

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

    /// <summary>An optional reason to show in the expiry warning, for example that EC2 has scheduled an instance's retirement.</summary>
    public string? Why { get; init; }

    /// <summary>The verb that messages use for a future date and for a past date, such as "expires" and "expired".</summary>
    internal (string Future, string Past) Verb { get; init; } = ("expires", "expired");

    /// <summary>
    /// Returns when expiry warnings begin, for example when one third of the validity period is left. A fraction suits both long and short
    /// validity periods, which a fixed number of days would not.
    /// </summary>
    /// <param name="divisor">3 to warn during the last third, 4 to warn during the last quarter, and so on.</param>
    public static DateTimeOffset WarningStart(int divisor, DateTimeOffset begin, DateTimeOffset end) =>
        end - ((end - begin) / divisor);

    public static string FormatDate(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    public bool IsDue(DateTimeOffset now) => DueFrom is null || DueFrom <= now;

    /// <summary>Describes what expires and when, without the renewal advice.</summary>
    public string Describe(DateTimeOffset now)
    {
        var when = At switch
        {
            null => "does not work",
            { } time when time <= now => $"{Verb.Past} on {FormatDate(time)}",
            { } time => $"{Verb.Future} on {FormatDate(time)}",
        };
        return Why is null ? $"{What} {when}" : $"{What} {when} ({Why})";
    }
}
