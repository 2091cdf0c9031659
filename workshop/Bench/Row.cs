namespace Quorum.Bench;

/// <summary>One row of the results table: the values of Quorum and of the tool it is compared with (the peer), from the same run.</summary>
/// <param name="Unit">E.g. <c>s</c>, <c>1/s</c>, <c>MB</c>.</param>
internal sealed record Row(
    string Point, string What, string Unit, IReadOnlyList<double> Ours, string Peer = "", IReadOnlyList<double>? Theirs = null)
{
    private const double Epsilon = 0.005;

    public const string Header = "| measurement | Quorum | aim | peer | times better |\n|---|---:|---:|---:|---:|";

    /// <summary>The benchmark's name for <c>--bench-points</c>.</summary>
    public string Name { get; init; } = "";

    /// <summary>The reason why Quorum or the other tool was not measured.</summary>
    public string Skipped { get; init; } = "";

    public bool MoreIsBetter { get; init; }

    /// <summary>The target for Quorum's median.</summary>
    public double? Aim { get; init; }

    public bool? MeetsAim => Aim is null || Ours.Count == 0 ? null : MoreIsBetter ? Median(Ours) >= Aim : Median(Ours) <= Aim;

    /// <summary>
    /// The factor by which Quorum's median is better than the other tool's, or null if either value is missing or almost zero.
    /// </summary>
    public double? Times => Ours.Count == 0 || Theirs is not { Count: > 0 } || Math.Min(Median(Ours), Median(Theirs)) < Epsilon ? null
        : MoreIsBetter ? Median(Ours) / Median(Theirs)
        : Median(Theirs) / Median(Ours);

    public string ToMarkdown()
    {
        var skipNote = $"not measured: {Skipped.ReplaceLineEndings(" ").Replace('|', '/')}";
        var verdict = MeetsAim switch { true => ", met", false => ", **missed**", null => "" };
        var target = Aim is { } goal ? $"{FormatNumber(goal)} {Unit}".TrimEnd() + verdict : "";
        var peer = Theirs is { Count: > 0 } ? $"{Cell(Theirs)}, {Peer}" : Ours.Count > 0 && Skipped.Length > 0 ? $"{Peer}: {skipNote}" : "";
        var ratio = Times is { } times ? $"{FormatNumber(times)}×" : "";
        // Markdown fills a short row with empty cells.
        var cells = $"{What} | {(Ours.Count == 0 ? skipNote : Cell(Ours))} | {target} | {peer} | {ratio}";
        return $"| {cells.TrimEnd(' ', '|').Replace("  ", " ")} |";
    }

    private string Cell(IReadOnlyList<double> values) => values.Count == 1
        ? $"{FormatNumber(values[0])} {Unit}"
        : $"{FormatNumber(values.Min())} / **{FormatNumber(Median(values))}** / {FormatNumber(values.Max())} {Unit}";

    private static double Median(IReadOnlyList<double> values) => values.Order().ElementAt(values.Count / 2);

    private static string FormatNumber(double value) =>
        value.ToString(value >= 100 || double.IsInteger(value) ? "N0" : value >= 10 ? "0.0" : "0.00");
}
