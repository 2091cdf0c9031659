using System.Reflection;
using Nuke.Common;
using Nuke.Common.Execution;
using Nuke.Common.Utilities;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Build.Engine;

/// <summary>
/// Makes the engine see what the reader has read, in the place of the real command line, environment and files.
/// </summary>
/// <remarks>
/// The engine has no public way to do this, so all use of its internals is here. Nothing runs with an engine that lacks
/// one of them.
/// </remarks>
internal static class EngineInput
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>Reads what this process was given, and registers the secrets in it for redaction.</summary>
    public static BuildInput Read(BuildShape build)
    {
        var sources = InputSources.OfThisProcess();
        if (OnlyCompletes) sources = sources with { Arguments = [] };

        var input = InputReader.Read(build, sources);
        foreach (var value in input.Values) RegisterSecrets(value);

        return input;
    }

    /// <summary>
    /// Call this before any member of <see cref="NukeBuild"/>. Programs that the build starts keep the real
    /// environment.
    /// </summary>
    /// <exception cref="StageException">A secret cannot be decrypted, or the engine's version is unknown.</exception>
    public static void HandOver(BuildInput input)
    {
        var values = input.Values
            .DistinctBy(value => value.Parameter)
            .Where(value => value.Parameter.Name != BuildShape.Root)
            .ToList();
        ReplaceArguments(values);

        var variables = new Dictionary<string, string>(input.OtherVariables) { [BuildShape.Root] = input.Root };
        ReplaceEnvironment(variables);
        AddValues(variables, values, input.Root);

        HostFinder.StartEngine(variables);
    }

    /// <summary>Keeps the engine from reading files by itself. Call it before the build's first event.</summary>
    public static void ReplaceOwnReaders(NukeBuild build, params IBuildExtension[] ours)
    {
        const string reader = "ArgumentsFromParametersFileAttribute";
        var property = typeof(NukeBuild).GetProperty("BuildExtensions", Any);
        if (property?.GetValue(build) is not List<IBuildExtension> extensions) throw Lacks(reader);

        var removed = extensions.RemoveAll(extension => extension.GetType().Name == reader);
        if (removed == 0) throw Lacks(reader);

        // Even when it is off, telemetry looks for the SDK named in the working folder's global.json, and complains.
        extensions.RemoveAll(extension => extension.GetType().Name == "TelemetryAttribute");

        foreach (var each in ours)
        {
            var position = extensions.Count(extension => extension.Priority >= each.Priority);
            extensions.Insert(position, each);
        }
    }

    /// <summary>
    /// Keeps the engine from finding a target, by narrowing the filter that the compiler caches for its search. Unlike
    /// the rest, this may fail quietly: the engine then refuses the build, and asks to make the team's target public.
    /// </summary>
    public static void HideTarget(PropertyInfo target)
    {
        var factory = typeof(NukeBuild).Assembly.GetType("Nuke.Common.Execution.ExecutableTargetFactory");

        // The first search fills the cache.
        factory?.GetMethod("GetTargetProperties", Any, [typeof(Type)])?.Invoke(null, [typeof(object)]);
        var caches = factory?.GetNestedTypes(Any).SelectMany(type => type.GetFields(Any));
        var cache = caches?.FirstOrDefault(field => field.IsStatic && field.FieldType == typeof(Func<MemberInfo, bool>));
        if (cache?.GetValue(null) is not Func<MemberInfo, bool> isTarget) return;

        cache.SetValue(null, (MemberInfo member) => member != target && isTarget(member));
    }

    /// <summary>Whether the engine only lists the words that may follow a half-typed command, and then ends.</summary>
    private static bool OnlyCompletes => Environment.GetCommandLineArgs() is [_, ":complete", ..];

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
        if (OnlyCompletes) return;

        var arguments = values.SelectMany(Arguments).ToList();
        parser.SetValue(null, Activator.CreateInstance(parser.FieldType, [arguments]));
    }

    /// <summary>The engine keeps the dictionary itself, so it also sees the variables that are added later.</summary>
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

        // Secrets come last, because asking for their password starts the engine.
        foreach (var value in values.Where(value => value.Items.Count > 0).OrderBy(value => value.IsEncrypted))
        {
            var words = Words(value).Select(word => Resolved(value, word));

            // Where a parameter has no separator, the engine splits at the null character.
            variables[value.Parameter.Name] = string.Join(value.Parameter.Separator ?? '\0', words);
        }

        string Resolved(GivenValue value, string word)
        {
            if (value.IsEncrypted) return Decrypt(value, word, passwords);

            return value.Parameter.IsPath && value.Place.IsFile ? Path.GetFullPath(word, root) : word;
        }
    }

    /// <summary>
    /// Repeats a value of the command line as arguments, although every value is among the variables. Only an argument
    /// can say "skip all", and <c>--continue</c> compares the arguments of two runs.
    /// </summary>
    private static IEnumerable<string> Arguments(GivenValue value)
    {
        if (value.Place != InputPlace.CommandLine || value.Parameter.IsSecret) return [];
        if (value.Items.Any(item => item.StartsWith('-'))) return [];

        return [$"--{value.Parameter.Name}", .. Words(value)];
    }

    private static IReadOnlyList<string> Words(GivenValue value) =>
        value.Parameter.Kind == ParameterKind.Array || value.Parameter.OfEngine ? value.Items : [value.Text];

    private static string Decrypt(GivenValue value, string text, Dictionary<string, string> passwords)
    {
        var utility = typeof(EnvironmentInfo).Assembly.GetType("Nuke.Common.Utilities.EncryptionUtility");
        var decrypt = utility?.GetMethod("Decrypt") ?? throw Lacks("EncryptionUtility");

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
        // The engine throws InvalidOperationException where nobody can be asked for the password.
        catch (Exception error) when (error is TargetInvocationException or InvalidOperationException)
        {
            const string right = "expected a value that nuke :secrets has encrypted, and its password";
            throw new InputException([new(value.Parameter.Name, InputProblem.Secret, right) { Place = value.Place }]);
        }
    }

    private static FieldInfo Field(Type? type, string name) => type?.GetField(name, Any) ?? throw Lacks(name);

    private static StageException Lacks(string name) => new(
        $"Nuke.Common {typeof(NukeBuild).Assembly.GetName().Version} has no {name}, "
            + "so the parameters cannot be passed to it.",
        "use a version of Nuke.Common from 8.0 to 10.1");
}
