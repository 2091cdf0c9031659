using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>Creates a run's <see cref="Invocation"/> from its parsed input, so that no suggested command is read differently.</summary>
internal static class Invocations
{
    /// <summary>Private text is masked here, because suggested commands reach reports and a job's summary.</summary>
    public static Invocation Of(BuildInput input)
    {
        var profiles = input.Items(BuildShape.Profile);
        var profile = profiles.Count > 1 ? string.Join('+', profiles) : input.Profile;
        return Of(profile, input.Text("DeployRegion"), [.. input.Overrides.Select(Masked)]);
    }

    private static Invocation Of(string profile, string? region, IReadOnlyList<GivenValue> values)
    {
        var targets = values.FirstOrDefault(value => value.Parameter.Name == BuildShape.Target)?.Items ?? [];
        var repeated = values.Where(value => value.Parameter.Name != BuildShape.Target && IsRepeated(value)).ToList();
        var positional = repeated.FindAll(value => targets.Contains(value.Parameter.Follows));
        var words = targets.SelectMany(
            target => positional.Where(value => value.Parameter.Follows == target).Select(value => value.Text).Prepend(target));

        var withPairs = repeated.FindAll(value => value.Parameter.Name == InfraOptions.Parameter);
        var others = repeated.Except(positional).Except(withPairs);
        return new(profile, [.. words], [.. others.Select(OptionOf), .. PairsOf(withPairs)]) { Region = region };
    }

    private static GivenValue Masked(GivenValue value) => value.Parameter switch
    {
        { IsSecret: true } => value with { Items = [Redaction.Mark] },

        // PairOf masks the one pair that is private, and keeps those after it.
        { Name: InfraOptions.Parameter } => value,
        _ => value with { Items = [.. value.Items.Select(item => PrivateText.Masked(value.Parameter.Name, item))] },
    };

    // Other variables belong to the shell or the job in which they are set, and may hold a document or a confirmation.
    private static bool IsRepeated(GivenValue value) =>
        value.Place == InputPlace.CommandLine
        || value.Parameter.Name is BuildShape.Profile or InfraOptions.Parameter
        || PropagationOf(value) != OptionPropagation.Never;

    private static OptionPropagation PropagationOf(GivenValue value) =>
        Setting.All.FirstOrDefault(setting => setting.Parameter == value.Parameter.Name)?.Propagation ?? OptionPropagation.Never;

    private static RunOption OptionOf(GivenValue value)
    {
        IReadOnlyList<string> words = value switch
        {
            { Parameter.Kind: ParameterKind.Switch, Text: "true" } or { Items: [] } => [],
            { Parameter.Kind: ParameterKind.Array } => value.Items,
            _ => [value.Text],
        };
        return new(value.Parameter.Option, words, PropagationOf(value)) { IsFromVariable = value.Place != InputPlace.CommandLine };
    }

    /// <param name="sources">The values of <c>InfraOptions</c>, with the highest precedence first.</param>
    private static IEnumerable<RunOption> PairsOf(List<GivenValue> sources)
    {
        var typed = InfraOptions.Pairs(sources.Find(value => value.Place == InputPlace.CommandLine)?.Text);
        var merged = InfraOptions.Merge(Enumerable.Reverse(sources).Select(value => value.Text));
        return InfraOptions.Pairs(merged).Select(pair => PairOf(sources[0].Parameter.Option, pair) with
        {
            IsFromVariable = !typed.Contains(pair),
        });
    }

    // Even a command that only connects to the cluster gets the pairs, because they can say where Pulumi's state is.
    private static RunOption PairOf(string option, string pair) => pair.Split('=')[0] switch
    {
        InfraOptions.BootCommands => new(option, [$"{InfraOptions.BootCommands}={Redaction.Mark}"], OptionPropagation.Configuration),
        "allow" => new(option, [pair], OptionPropagation.Never),
        _ => new(option, [pair], OptionPropagation.Connection),
    };
}
