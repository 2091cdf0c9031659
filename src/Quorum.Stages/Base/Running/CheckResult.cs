using System.Text.Json.Serialization;

namespace Quorum.Base.Running;

[JsonConverter(typeof(JsonStringEnumConverter<Verdict>))]
internal enum Verdict { Pass, Fail, Skip }

/// <summary>What a check found.</summary>
/// <param name="Evidence">What was observed; for a skipped check the reason.</param>
internal sealed record Finding(Verdict Verdict, string Evidence)
{
    public static Finding Pass(string evidence) => new(Verdict.Pass, evidence);

    public static Finding Fail(string evidence) => new(Verdict.Fail, evidence);

    public static Finding Skip(string reason) => new(Verdict.Skip, reason);

    /// <summary>Fails with all problems, or passes with the evidence.</summary>
    public static Finding Of(IReadOnlyCollection<string> problems, string evidence) =>
        problems.Count == 0 ? Pass(evidence) : Fail(string.Join("; ", problems));
}

/// <summary>A value that was read, the error when that failed, or the reason why there is none.</summary>
internal sealed record Reading<T>(T? Value, string? Error = null, string? NotRead = null) where T : class
{
    /// <summary>The node answered 401.</summary>
    internal bool IsRefused { get; init; }

    /// <summary>The answer lacked some nodes or shards.</summary>
    internal bool IsPartial { get; init; }

    public static implicit operator Reading<T>(T value) => new(value);

    public static implicit operator Reading<T>(Failed failed) => new(null, failed.Error);

    public static implicit operator Reading<T>(Skipped skipped) => new(null, null, skipped.Reason);

    /// <summary>Judges the value. Fails when it could not be read, skips when there is none.</summary>
    public Finding Judge(Func<T, Finding> judge) =>
        Error is { } error ? Finding.Fail(error)
        : Value is { } value ? judge(value)
        : Finding.Skip(NotRead ?? "was not queried");
}

/// <summary>Becomes a <see cref="Reading{T}"/> of any type.</summary>
internal sealed record Failed(string Error);

/// <summary>Becomes a <see cref="Reading{T}"/> of any type.</summary>
internal sealed record Skipped(string Reason);

internal static class Reading
{
    public static Reading<IReadOnlyList<T>> List<T>(params IReadOnlyList<T> items) => new(items);
}

/// <param name="Remedy">What to do about a failure; otherwise empty.</param>
/// <param name="Attempt">Attempt that gave this verdict, from 1. A pass on a later attempt is reported as such.</param>
/// <param name="FirstEvidence">What the first attempt observed when only a later one passed; otherwise empty.</param>
internal sealed record CheckResult(string Name, Verdict Verdict, string Evidence, string Remedy, int Attempt, string FirstEvidence = "")
{
    [JsonIgnore]
    public bool PassedOnRetry => Verdict == Verdict.Pass && Attempt > 1;

    [JsonIgnore]
    public string WholeEvidence => PassedOnRetry ? $"{Evidence} (first attempt: {FirstEvidence})" : Evidence;

    /// <param name="found">One finding per attempt.</param>
    internal static CheckResult Of(string name, string remedy, List<Finding> found)
    {
        var last = found[^1];
        if (last.Verdict == Verdict.Fail) return new(name, last.Verdict, last.Evidence, remedy, found.Count);
        var failed = found.FindLastIndex(each => each.Verdict == Verdict.Fail);
        return failed < 0
            ? new(name, last.Verdict, last.Evidence, "", 1)
            : new(name, last.Verdict, last.Evidence, "", failed + 2, found.Find(each => each.Verdict == Verdict.Fail)!.Evidence);
    }
}
