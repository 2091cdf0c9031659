using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>What one source says about one parameter.</summary>
/// <param name="Items">One for a text or a switch. None when the source takes back the value of a more general one.</param>
public sealed record GivenValue(BuildParameter Parameter, IReadOnlyList<string> Items, InputPlace Place)
{
    /// <summary>The items as one text: names joined by +, pairs by spaces.</summary>
    public string Text => string.Join(Parameter.Kind == ParameterKind.Names ? '+' : ' ', Items);

    public bool IsEncrypted => Parameter.IsSecret && Place.IsFile;

    private bool NamesTargets => Parameter.Name is BuildShape.Target or BuildShape.Skip;

    /// <summary>In the one form that the rest of the build knows, whichever way it was written.</summary>
    internal GivenValue Normalized(BuildShape build)
    {
        var words = Parameter.Separator is { } separator ? Items.SelectMany(item => item.Split(separator)) : Items;
        if (!Parameter.IsSecret) words = words.Select(TypedText.Trim);
        var items = Parameter.Kind switch
        {
            ParameterKind.Switch => words.Select(word => TypedText.Truth(word) switch { true => "true", false => "false", null => word }),
            ParameterKind.Names => words.SelectMany(TypedText.Items).Select(Spelled).Distinct().DefaultIfEmpty(""),
            _ => words,
        };
        return Items.Count == 0 ? this : this with { Items = [.. items] };

        string Spelled(string name) => NamesTargets && !TypedText.IsDash(name[0]) ? build.FindTarget(name) ?? name : name;
    }

    /// <summary>What is wrong with a normalized value.</summary>
    internal IEnumerable<InputProblem> Problems(BuildShape build) =>
        Parameter.Kind is ParameterKind.Text or ParameterKind.Switch && Items.Count > 1
            ? [Parameter.Problem(Text, "expected one value, not a list", Place)]
            : from item in Items let right = Flaw(item, build) where right is not null select Parameter.Problem(item, right, Place);

    private string? Flaw(string item, BuildShape build) => Parameter.Kind switch
    {
        _ when IsEncrypted => null,
        _ when item.Contains('\0') => "expected text without a null character",
        ParameterKind.Switch => TypedText.Truth(item) is null ? "expected true or false (yes, on, 1 and no, off, 0 work too)" : null,
        ParameterKind.Names when NamesTargets => build.Targets.Contains(item) ? null : build.NoTarget(item),
        ParameterKind.Names => item is [var first, ..] && TypedText.IsDash(first) ? "expected a name, without a dash in front" : null,
        _ => Parameter.Flaw(item),
    };
}
