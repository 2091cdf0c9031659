using System.Globalization;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Input.Settings;

/// <summary>Converts the build's parameters from text to settings and reports every wrong value.</summary>
internal static class SettingsReader
{
    /// <param name="value">Returns a parameter's text by name; null when it is not set.</param>
    /// <param name="check">Performs the caller's additional validation.</param>
    /// <param name="needsAccount">False if DeployAccount may be empty, because the command reads it from the credentials.</param>
    /// <exception cref="InputException">At least one value is missing or wrong; the message has a line for each.</exception>
    public static QuorumSettings Read(
        string root, string profile, Func<string, string?> value, Func<QuorumSettings, IEnumerable<InputProblem>>? check = null,
        bool needsAccount = true)
    {
        var problems = new List<InputProblem>();
        var settings = Activator.CreateInstance<QuorumSettings>() with
        {
            Root = root,
            Profile = profile,
            AwsEndpoint = Uri.TryCreate(RunEnvironment.Get("AWS_ENDPOINT_URL"), UriKind.Absolute, out var endpoint)
                ? endpoint
                : null,
            KnownVersions = KnownVersionsFile.OrBuiltIn(root),
        };
        foreach (var setting in Setting.All)
        {
            var (name, text) = (setting.Parameter, value(setting.Parameter) ?? "");
            if (text.Length == 0 && !setting.IsRequired) continue;
            var (parsed, expected) = Parse(setting.Format, text);
            if (parsed is not null) setting.Property.SetValue(settings, parsed);
            if (text.Length == 0 && !setting.Format.Type.IsEnum)
                problems.Add(new(name, "", $"must be set with --{InputProblem.Kebab(name)} or in {ParameterFile.For(profile)}"));
            else if (parsed is null) problems.Add(new(name, text, $"expected {expected}"));
        }

        settings = InfraOptions.Apply(settings, value(InfraOptions.Parameter), problems);
        var unusedDefaults = GroupDefault.Unused(settings.Infra).Select(unused => unused.Name).ToList();
        problems.RemoveAll(problem => problem.Value.Length == 0 && unusedDefaults.Contains(problem.Parameter));
        if (settings.InstanceType == "") settings = settings with { Infra = WithDefaultTypes(settings.Infra) };

        // Report each parameter only once, so that an unparsable value is not also reported as out of range. InfraOptions and NodeGroups
        // are exceptions, because they contain many values.
        foreach (var problem in SettingsValidator.Problems(settings))
            if (problem.Parameter is InfraOptions.Parameter or nameof(settings.NodeGroups)
                || problems.All(reported => reported.Parameter != problem.Parameter))
                problems.Add(problem);
        problems.AddRange(check?.Invoke(settings) ?? []);
        if (!needsAccount) problems.RemoveAll(problem => problem is { Parameter: "DeployAccount", Value: "" });
        return problems.Count == 0 ? settings : throw new InputException(problems);
    }

    /// <summary>The stack's configuration needs valid instance types, even if every node group has its own.</summary>
    private static InfraConfig WithDefaultTypes(InfraConfig infra) => infra with
    {
        InstanceType = InfraConfig.Defaults.InstanceType,
        MasterInstanceType = infra.MasterInstanceType == "" ? InfraConfig.Defaults.MasterInstanceType : infra.MasterInstanceType,
    };

    /// <returns>The parsed value (null if the text is invalid), and a description of the expected format.</returns>
    private static (object? Value, string Expected) Parse(ValueForm form, string text) => form.Type switch
    {
        var type when type == typeof(int) =>
            (
                int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null,
                "a whole number in digits"),
        var type when type == typeof(bool) => (bool.TryParse(text, out var flag) ? flag : null, "true or false"),
        { IsEnum: true } type => (
            form.Choices!.Contains(text, StringComparer.OrdinalIgnoreCase) ? Enum.Parse(type, text, ignoreCase: true) : null,
            string.Join(" or ", form.Choices!)),
        _ => (form.IsList ? TypedText.SplitList(text) : text, "text"),
    };
}
