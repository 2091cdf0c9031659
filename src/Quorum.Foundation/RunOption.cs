namespace Quorum.Foundation;

/// <summary>An option of a run, as the parser has read it. Each key=value pair of <c>--infra-options</c> is an option of its own.</summary>
/// <param name="Name">The name as it is typed, such as <c>--volume-size</c>.</param>
/// <param name="Words">The words that follow the name. A switch that is on has none.</param>
internal sealed record RunOption(string Name, IReadOnlyList<string> Words, OptionPropagation Propagation = OptionPropagation.Never)
{
    /// <summary>Whether the value comes from an environment variable, and not from the command line.</summary>
    public bool IsFromVariable { get; init; }

    public string? Value => Words.Count == 0 ? null : string.Join(' ', Words);

    /// <summary>Joins the pairs of one option into one word, because the command line accepts each option only once.</summary>
    public static IEnumerable<RunOption> Join(IEnumerable<RunOption> options) => options
        .GroupBy(option => option.Name)
        .Select(same => same.Count() == 1 ? same.First() : new(same.Key, [string.Join(';', same.Select(pair => pair.Value))]));

    public static IEnumerable<string> ToArguments(IEnumerable<RunOption> options) =>
        Join(options).SelectMany(option => option.Words.Prepend(option.Name));
}
