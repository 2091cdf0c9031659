using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Quorum.Foundation;

namespace Quorum.Rollout.Versions;

/// <summary>
/// The one place that knows which Elasticsearch versions, and which steps between them, lose or block data. The list is the dated file
/// <c>images/known-versions.json</c>. The image, the checks before a deployment and the roll's rule all ask here.
/// </summary>
internal sealed class KnownVersions
{
    public const string Downgrade = "downgrade";

    private const string SkippedMajor = "skipped-major";
    private const string ReleasedEarlier = "released-earlier";

    /// <summary>Sorts after every day: the list is complete up to its own day, so a newer version that it lacks came out later.</summary>
    private const string AfterTheList = "later than this list";

    private const string Resource = "Quorum.known-versions.json";

    /// <summary>Elastic releases about every three weeks.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromDays(60);

    private static readonly JsonSerializerOptions Json = new(JsonFormats.Strict)
    {
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
    };

    private static readonly Lazy<KnownVersions> Shipped = new(() => Parse(typeof(KnownVersions).Assembly.ReadText(Resource)));

    private readonly ConcurrentDictionary<(ElasticsearchVersion From, ElasticsearchVersion To), ImmutableArray<KnownProblem>> _steps = new(
        );
    private readonly Document _document;
    private readonly Dictionary<ElasticsearchVersion, string> _released;

    private KnownVersions(Document document)
    {
        _document = document;
        _released = document.Releases.Days
            .SelectMany(minor => minor.Value.Select((day, patch) => (Version: $"{minor.Key}.{patch}", Day: day)))
            .ToDictionary(release => ElasticsearchVersion.Parse(release.Version), release => release.Day);
    }

    /// <summary>The list as it was compiled in. A run takes the one of its settings or its policy, which may be newer.</summary>
    public static KnownVersions Default => Shipped.Value;

    /// <summary>Day the file was last compared with Elasticsearch's release notes, yyyy-MM-dd.</summary>
    public string AsOf => _document.AsOf;

    public IReadOnlyList<BadVersion> Versions => _document.Versions;

    public IReadOnlyList<BadStep> Steps => _document.Steps;

    /// <summary>Every name that <c>--allow-versions</c> may take.</summary>
    public IEnumerable<string> Names =>
        [.. Versions.Select(bad => bad.Name), .. Steps.Select(step => step.Name), Downgrade, SkippedMajor, ReleasedEarlier];

    /// <summary>False for a version that came out after this list was made, or never.</summary>
    public bool Lists(ElasticsearchVersion version) => _released.ContainsKey(version);

    /// <summary>Why this list should be looked at again; empty while it can be trusted.</summary>
    /// <param name="running">The version that runs.</param>
    public IEnumerable<string> Doubts(string running, DateTimeOffset now)
    {
        if (now.UtcDateTime - DateTime.Parse(AsOf, CultureInfo.InvariantCulture) > Life)
            yield return $"Quorum's list of known versions dates from {AsOf} and may not cover recent Elasticsearch bugs: "
                + "upgrade Quorum, or check Elasticsearch's release notes";
        if (!Lists(ElasticsearchVersion.Parse(running)))
            yield return $"the cluster runs Elasticsearch {running}, which is not in the list of known versions: read its release notes";
    }

    /// <summary>
    /// Returns when this minor version came out, and when Elastic's support of it ends. Returns null while no day is named.
    /// </summary>
    internal (DateTimeOffset Begin, DateTimeOffset End)? SupportOf(ElasticsearchVersion version)
    {
        // A team's own list may be from before the lists had these days.
        var support = _document.Support ?? Default._document.Support;
        if (support?.Ends.GetValueOrDefault(version.Major) is not { } end) return null;

        // The list leaves out old minor versions, and does not know those that came out after it.
        var begin = _released.GetValueOrDefault(version with { Patch = 0 })
            ?? _released.Where(release => release.Key > version).Min(release => release.Value)
            ?? AsOf;
        return (Midnight(begin), Midnight(end));

        static DateTimeOffset Midnight(string day) =>
            DateTimeOffset.Parse(day, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
    }

    /// <exception cref="JsonException">Something is missing, or is not a version or a day.</exception>
    public static KnownVersions Parse(string json)
    {
        var document = JsonSerializer.Deserialize<Document>(json, Json) ?? throw new JsonException("it is empty");
        if (document.Versions.Contains(null) || document.Steps.Contains(null) || document.Releases.Days.Values.Contains(null))
            throw new JsonException("an entry is null");
        // Days are compared as text.
        var endsOfSupport = document.Support?.Ends.Values ?? [];
        foreach (var day in document.Releases.Days.Values.SelectMany(days => days).Prepend(document.AsOf).Concat(endsOfSupport))
        {
            if (!DateOnly.TryParseExact(day, "yyyy-MM-dd", out _)) throw new JsonException($"\"{day}\" is not a date like 2026-01-31");
        }
        var limits = document.Versions.SelectMany(bad => new[] { bad.From, bad.To })
            .Concat(document.Steps.SelectMany(step => new[] { step.FromAtLeast, step.FromAtMost, step.ToAtLeast, step.ToAtMost }))
            .Concat(document.Releases.Days.Keys.Select(minor => $"{minor}.0"));
        foreach (var limit in limits)
        {
            if (ElasticsearchVersion.Parse(limit) is not { IsKnown: true } version || $"{version}" != limit)
                throw new JsonException($"{limit} is not a version");
        }
        return new(document);
    }

    /// <summary>What is known against going from one version to another. Answers are kept: a roll asks for each slot of each set.</summary>
    public ImmutableArray<KnownProblem> AgainstStep(ElasticsearchVersion from, ElasticsearchVersion to) =>
        from == to || !from.IsKnown || !to.IsKnown
            ? []
            : _steps.GetOrAdd((from, to), static (step, known) => known.Find(step.From, step.To), this);

    /// <summary>Refuses a version with a known problem, and a step to it that loses or blocks data.</summary>
    /// <param name="running">Versions that slots run now; several in the middle of an upgrade, none at first.</param>
    /// <param name="allowed">Names of problems that are accepted, from <c>--allow-versions</c>.</param>
    /// <returns>All problems that are not allowed by name, or null if there are none.</returns>
    internal Problem? Refusal(IEnumerable<string> running, string target, IReadOnlyCollection<string>? allowed = null)
    {
        var to = ElasticsearchVersion.Parse(target);
        var present = running.Select(ElasticsearchVersion.Parse).ToList();
        var refused = ProblemsOf(present, target).Where(found => allowed?.Contains(found.Problem.Name) != true).ToList();
        if (refused.Count == 0) return null;

        var lines = refused.Select(found =>
            $"Elasticsearch {found.Step} is refused: {found.Problem.Text} "
                + $"(check {found.Problem.Name}; documented in {found.Problem.Source}, as of {AsOf})");
        var names = refused.Select(found => found.Problem.Name).Distinct(StringComparer.Ordinal);
        var isBadItself = refused[0].Step == target;
        var wayOut = isBadItself ? InsteadOf(to, present) ?? refused[^1].Problem.WayOut : refused[0].Problem.WayOut;
        var otherwise = refused.Exists(found => found.Problem.NeverStarts)
            ? "no option can make Elasticsearch accept the refused version change"
            : $"or accept the risk with --allow-versions {string.Join('+', names)}";
        return new(string.Join(Environment.NewLine, lines), $"{wayOut}; {otherwise}");
    }

    /// <summary>Returns the names of the problems that a step has, whether they are allowed or not.</summary>
    public IReadOnlyList<string> ProblemNames(IEnumerable<string> running, string target) =>
        [.. ProblemsOf(running.Select(ElasticsearchVersion.Parse), target).Select(found => found.Problem.Name).Distinct()];

    private IEnumerable<(string Step, KnownProblem Problem)> ProblemsOf(IEnumerable<ElasticsearchVersion> running, string target)
    {
        var to = ElasticsearchVersion.Parse(target);
        var ofTheVersion = Versions.Where(bad => IsWithin(to, bad.From, bad.To))
            .Select(bad => (target, new KnownProblem(bad.Name, bad.Problem, $"use {bad.FixedIn} or later", bad.Source, false)));
        var ofTheStep = running.SelectMany(from => AgainstStep(from, to).Select(problem => ($"{from} → {target}", problem)));
        return ofTheVersion.Concat(ofTheStep);
    }

    /// <summary>
    /// Names the next version after a bad one that would be accepted. The release with the fix may have another problem, or be
    /// older than what runs.
    /// </summary>
    /// <returns>Null when there is none, because the step itself is too large.</returns>
    private string? InsteadOf(ElasticsearchVersion bad, List<ElasticsearchVersion> running)
    {
        var fixes = Versions.Select(entry => ElasticsearchVersion.Parse(entry.FixedIn));
        var next = _released.Keys.Concat(fixes).Concat(running)
            .Where(version => version > bad && !HasAProblem(version) && running.TrueForAll(from => AgainstStep(from, version).IsEmpty))
            .DefaultIfEmpty()
            .Min();
        if (!next.IsKnown) return null;

        return running.Contains(next) ? $"keep {next}, which runs now" : $"use {next}";
    }

    private bool HasAProblem(ElasticsearchVersion version) => Versions.Any(bad => IsWithin(version, bad.From, bad.To));

    private ImmutableArray<KnownProblem> Find(ElasticsearchVersion from, ElasticsearchVersion to)
    {
        const string reference = "Elasticsearch reference, \"Upgrade\"";
        var problems = new List<KnownProblem>();
        if (to < from)
        {
            const string refused = "Elasticsearch does not start on data that a newer version has written";
            problems.Add(new(Downgrade, refused, $"keep {from} or use a newer version", reference, true));
        }
        if (to.Major > from.Major + 1)
        {
            var step = $"upgrade to the last minor version of {from.Major + 1}.x first";
            problems.Add(new(SkippedMajor, "an upgrade cannot skip a major version", step, reference, true));
        }
        if (to > from && string.CompareOrdinal(DayOf(to), DayOf(from)) < 0)
        {
            var newer = NewestAfter(from, to.Major);
            problems.Add(new(
                ReleasedEarlier,
                $"{to} ({DayOf(to)}) was released before {from} ({DayOf(from)}) and cannot read everything that {from} writes",
                newer.IsKnown ? $"upgrade to {newer}" : $"wait for the next release of {to.Major}.{to.Minor}",
                "www.elastic.co/docs/deploy-manage/upgrade/deployment-or-cluster, Out-of-order releases",
                false));
        }
        var known = Steps.Where(step => IsWithin(from, step.FromAtLeast, step.FromAtMost) && IsWithin(to, step.ToAtLeast, step.ToAtMost));
        problems.AddRange(known.Select(step => new KnownProblem(step.Name, step.Problem, step.WayOut, step.Source, step.NeverStarts)));
        return [.. problems];
    }

    private string DayOf(ElasticsearchVersion version) =>
        _released.GetValueOrDefault(version) ?? (version > _released.Keys.Min() ? AfterTheList : "");

    /// <summary>The newest listed release without a known problem that did not come out earlier; unknown when there is none.</summary>
    private ElasticsearchVersion NewestAfter(ElasticsearchVersion from, int major) => _released.Keys
        .Where(version => version.Major == major && version > from && string.CompareOrdinal(DayOf(version), DayOf(from)) >= 0)
        .Where(version => !HasAProblem(version))
        .DefaultIfEmpty()
        .Max();

    private static bool IsWithin(ElasticsearchVersion version, string from, string to) =>
        version >= ElasticsearchVersion.Parse(from) && version <= ElasticsearchVersion.Parse(to);

    private sealed record Document(
        string AsOf, IReadOnlyList<BadVersion> Versions, IReadOnlyList<BadStep> Steps, Releases Releases, Support? Support = null);

    /// <param name="Ends">By major version, the day on which Elastic's support ends, yyyy-MM-dd.</param>
    private sealed record Support(string Source, IReadOnlyDictionary<int, string> Ends);

    /// <param name="Days">By minor version, the days on which its patches came out, yyyy-MM-dd.</param>
    private sealed record Releases(string Source, IReadOnlyDictionary<string, IReadOnlyList<string>> Days);
}

/// <param name="Name">What <c>--allow-versions</c> takes.</param>
/// <param name="From">First affected version.</param>
/// <param name="To">Last affected version, inclusive.</param>
internal sealed record BadVersion(string Name, string From, string To, string FixedIn, string Problem, string Source);

/// <summary>A step between two ranges of versions that must not be taken.</summary>
/// <param name="NeverStarts">See <see cref="KnownProblem.NeverStarts"/>.</param>
internal sealed record BadStep(
    string Name, string FromAtLeast, string FromAtMost, string ToAtLeast, string ToAtMost, string Problem, string WayOut, string Source,
    bool NeverStarts = false);

/// <summary>What is known against a step from one version to another.</summary>
/// <param name="NeverStarts">
/// Elasticsearch itself refuses the step. Allowed by name, an image may be built and pushed, but no roll gives it a data path.
/// </param>
internal sealed record KnownProblem(string Name, string Text, string WayOut, string Source, bool NeverStarts);
