using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>A parameter's value from one source: the command line, an environment variable or a file.</summary>
/// <param name="Items">The items of the value. A text or a switch has one item. The list is empty if this source clears a value that a
/// source with lower precedence sets.</param>
internal sealed record GivenValue(BuildParameter Parameter, IReadOnlyList<string> Items, InputPlace Place)
{
    /// <summary>
    /// The value as a single string, such as <c>es-a1+es-a2</c> for a list of names, or <c>a=1 b=2</c> for key=value pairs.
    /// </summary>
    public string Text => string.Join(Parameter.Kind == ParameterKind.Names ? '+' : ' ', Items);

    public bool IsEncrypted => Parameter.IsSecret && Place.IsFile;

    private bool HoldsTargetNames => Parameter.Name is BuildShape.Target or BuildShape.Skip;

    /// <summary>Returns the value in canonical form, regardless of how it was written.</summary>
    internal GivenValue Normalized(BuildShape build)
    {
        if (Items.Count == 0) return this;

        var words = Parameter.Separator is { } separator ? Items.SelectMany(item => item.Split(separator)) : Items;
        if (!Parameter.IsSecret) words = words.Select(word => LowerCaseValues.Normalize(Parameter.Name, TypedText.Trim(word)));

        var items = Parameter.Kind switch
        {
            ParameterKind.Switch => words.Select(AsTrueOrFalse),
            ParameterKind.Names => words.SelectMany(TypedText.SplitList).Select(CanonicalName).Distinct().DefaultIfEmpty(""),
            _ => words.Select(word => TypedText.KnownSpelling(word, Setting.FindByParameter(Parameter.Name)?.Format.Choices)),
        };
        return this with { Items = [.. items] };

        string CanonicalName(string name)
        {
            if (!HoldsTargetNames || TypedText.IsDash(name[0])) return JoinedNames.Join(name);

            return build.FindTarget(name) ?? name;
        }
    }

    /// <summary>Lists what is wrong with a normalized value.</summary>
    internal IEnumerable<InputProblem> Problems(BuildShape build)
    {
        // The rest of the value is not shown, because it may be a document.
        if (Text.Contains(Redaction.Mark, StringComparison.Ordinal))
        {
            const string maskedValueHint = $"Quorum prints this mask in place of a secret; replace {Redaction.Mark} with the real value";
            return [Parameter.Problem($"…{Redaction.Mark}…", maskedValueHint, Place)];
        }

        var takesOneValue = Parameter.Kind is ParameterKind.Text or ParameterKind.Switch;
        if (takesOneValue && Items.Count > 1) return [Parameter.Problem(Text, "expected one value, not a list", Place)];

        return from item in Items
               let error = Validate(item, build)
               where error is not null
               select Parameter.Problem(item, error, Place);
    }

    private static string AsTrueOrFalse(string word) => TypedText.ParseBoolean(word) switch
    {
        true => "true",
        false => "false",
        null => word,
    };

    private string? Validate(string item, BuildShape build)
    {
        if (IsEncrypted) return null;
        if (item.Contains('\0')) return "expected text without a null character";

        switch (Parameter.Kind)
        {
            case ParameterKind.Switch:
                var isBoolean = TypedText.ParseBoolean(item) is not null;
                return isBoolean ? null : "expected true or false (yes, on, 1 and no, off, 0 work too)";
            case ParameterKind.Names when HoldsTargetNames:
                return build.Targets.Contains(item) ? null : build.UnknownTargetMessage(item);
            case ParameterKind.Names:
                var startsWithDash = item.Length > 0 && TypedText.IsDash(item[0]);
                return startsWithDash ? "expected a name, without a dash in front" : null;
            default:
                return Parameter.Flaw(item);
        }
    }
}
