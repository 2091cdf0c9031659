using System.Reflection;
using Nuke.Common.Execution;
using Nuke.Common.Utilities;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>
/// Gives Nuke the input that Quorum has already parsed, instead of the real command line, environment and files.
/// </summary>
/// <remarks>
/// Nuke has no public API for this, so all use of Nuke's internals is in this class. The build refuses to run with a Nuke version that
/// lacks one of these internals.
/// </remarks>
internal static class EngineInput
{
    private const BindingFlags AllMemberFlags =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>Reads this process's input, and registers its secrets for redaction.</summary>
    public static BuildInput Read(BuildShape build)
    {
        var sources = InputSources.OfThisProcess();
        if (IsCompletionRequest) sources = sources with { Arguments = [] };
        sources = sources with { Variables = SecretParameters.Expand(build, sources.Variables, Console.Error.WriteLine) };
        Environment.SetEnvironmentVariable(SecretParameters.Variable, null);

        var input = InputReader.Read(build, sources);
        foreach (var value in input.Values) RegisterSecrets(value);

        return input;
    }

    /// <summary>
    /// Passes the input to Nuke. Call this before any member of <see cref="NukeBuild"/>. Child processes still get the real environment.
    /// </summary>
    /// <exception cref="StageException">A secret cannot be decrypted, or the Nuke version is not supported.</exception>
    public static void PassToNuke(BuildInput input)
    {
        var values = input.Values
            .DistinctBy(value => value.Parameter)
            .Where(value => value.Parameter.Name != BuildShape.Root)
            .ToList();
        ReplaceArguments(values);

        var variables = new Dictionary<string, string>(input.OtherVariables) { [BuildShape.Root] = input.Root };
        ReplaceEnvironment(variables);
        AddValues(variables, values, input.Root);

        HostFinder.StartNuke(variables);
    }

    /// <summary>Prevents Nuke from reading the parameter files. Call this before Nuke raises <c>OnBuildCreated</c>.</summary>
    public static void ReplaceNukeExtensions(NukeBuild build, params IBuildExtension[] quorumExtensions)
    {
        const string fileReaderName = "ArgumentsFromParametersFileAttribute";
        var property = typeof(NukeBuild).GetProperty("BuildExtensions", AllMemberFlags);
        if (property?.GetValue(build) is not List<IBuildExtension> extensions) throw MissingNukeMember(fileReaderName);

        var removed = extensions.RemoveAll(extension => extension.GetType().Name == fileReaderName);
        if (removed == 0) throw MissingNukeMember(fileReaderName);

        // Also remove Nuke's telemetry extension. Even with telemetry off, it complains if global.json names a .NET SDK that is not
        // installed.
        extensions.RemoveAll(extension => extension.GetType().Name == "TelemetryAttribute");

        foreach (var each in quorumExtensions)
        {
            var position = extensions.Count(extension => extension.Priority >= each.Priority);
            extensions.Insert(position, each);
        }
    }

    /// <summary>Whether Nuke was started only to list shell completions.</summary>
    private static bool IsCompletionRequest => Environment.GetCommandLineArgs() is [_, ":complete", ..];

    private static void RegisterSecrets(GivenValue value)
    {
        var parameter = value.Parameter;
        foreach (var item in value.Items)
        {
            if (parameter.IsSecret) Redaction.Shared.Add(item);
            SecretVariables.Register(Redaction.Shared, new Dictionary<string, string> { [parameter.Name] = item });
        }
    }

    private static void ReplaceArguments(List<GivenValue> values)
    {
        var parser = Field(typeof(EnvironmentInfo), "ArgumentParser");
        if (IsCompletionRequest) return;

        var arguments = values.SelectMany(ToCommandLine).ToList();
        parser.SetValue(null, Activator.CreateInstance(parser.FieldType, [arguments]));
    }

    /// <summary>
    /// Replaces the environment that Nuke sees. Nuke keeps a reference to the dictionary, so it also sees variables added later.
    /// </summary>
    private static void ReplaceEnvironment(Dictionary<string, string> variables)
    {
        var service = typeof(NukeBuild).Assembly.GetType("Nuke.Common.ParameterService");
        var provider = Field(service, "_environmentVariablesProvider");
        var instance = Field(service, "Instance").GetValue(null);
        provider.SetValue(instance, new Func<IReadOnlyDictionary<string, string>>(() => variables));
    }

    private static void AddValues(Dictionary<string, string> variables, List<GivenValue> values, string root)
    {
        var passwords = new Dictionary<string, string>();

        // Pass encrypted parameters to Nuke last. Asking for the password that decrypts them starts Nuke, which immediately reads some of
        // the other parameters.
        foreach (var value in values.Where(value => value.Items.Count > 0).OrderBy(value => value.IsEncrypted))
        {
            var words = ValueWords(value).Select(word => ResolveValue(value, word));

            // Join a list's items into one variable, with the character at which Nuke splits them again. That character is '\0', unless the
            // parameter declares another.
            variables[value.Parameter.Name] = string.Join(value.Parameter.Separator ?? '\0', words);
        }

        string ResolveValue(GivenValue value, string word)
        {
            if (value.IsEncrypted) return Decrypt(value, word, passwords);

            return value.Parameter.IsPath && value.Place.IsFile ? Path.GetFullPath(word, root) : word;
        }
    }

    /// <summary>Converts a parsed command-line option back to arguments for Nuke.</summary>
    /// <remarks>
    /// Quorum passes parameters to Nuke as environment variables, but two Nuke features need real arguments. One is <c>--skip</c> without a
    /// value. The other is <c>--continue</c>, which compares the arguments of two runs.
    /// </remarks>
    private static IEnumerable<string> ToCommandLine(GivenValue value)
    {
        if (value.Place != InputPlace.CommandLine || value.Parameter.IsSecret) return [];
        if (value.Items.Any(item => item.StartsWith('-'))) return [];

        return [$"--{value.Parameter.Name}", .. ValueWords(value)];
    }

    private static IReadOnlyList<string> ValueWords(GivenValue value) =>
        value.Parameter.Kind == ParameterKind.Array || value.Parameter.OfEngine ? value.Items : [value.Text];

    private static string Decrypt(GivenValue value, string text, Dictionary<string, string> passwords)
    {
        var utility = typeof(EnvironmentInfo).Assembly.GetType("Nuke.Common.Utilities.EncryptionUtility");
        var decrypt = utility?.GetMethod("Decrypt") ?? throw MissingNukeMember("EncryptionUtility");

        var nameParts = Path.GetFileNameWithoutExtension(value.Place.Name).Split('.', 2);
        var profile = nameParts.Length == 2 ? nameParts[1] : "$default";
        try
        {
            if (!passwords.ContainsKey(profile))
                passwords[profile] = CredentialStore.GetPassword(profile, NukeBuild.RootDirectory);

            var secret = (string)decrypt.Invoke(null, [text, passwords[profile], value.Parameter.Name])!;
            Redaction.Shared.Add(secret);
            return secret;
        }
        // Nuke throws InvalidOperationException when it cannot prompt for the password.
        catch (Exception error) when (error is TargetInvocationException or InvalidOperationException)
        {
            const string expectation = "the value could not be decrypted. Either the password is missing or wrong, "
                + "or the value was not encrypted with 'nuke :secrets'";
            throw new InputException([new(value.Parameter.Name, InputProblem.Secret, expectation) { Place = value.Place }]);
        }
    }

    private static FieldInfo Field(Type? type, string name) => type?.GetField(name, AllMemberFlags) ?? throw MissingNukeMember(name);

    private static StageException MissingNukeMember(string name) => new(
        $"Nuke.Common {typeof(NukeBuild).Assembly.GetName().Version} has no internal type or member named {name}, "
            + "so Quorum cannot pass the parameters to Nuke.",
        "use a version of Nuke.Common from 8.0 to 10.1");
}
