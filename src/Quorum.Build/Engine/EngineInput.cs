using System.Reflection;
using Nuke.Common;
using Nuke.Common.Execution;
using Nuke.Common.Utilities;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Makes the engine see what the reader has read, in the place of the real command line, environment and files.</summary>
/// <remarks>
/// The engine has no public way to do this, so all use of its internals is here. With an engine that lacks one of them, nothing runs.
/// </remarks>
internal static class EngineInput
{
    private const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>Reads what this process was given. Secrets in it are redacted from now on.</summary>
    public static BuildInput Read(BuildShape build)
    {
        var sources = InputSources.OfThisProcess();
        var input = InputReader.Read(build, OnlyCompletes ? sources with { Arguments = [] } : sources);
        foreach (var (parameter, item) in input.Values.SelectMany(value => value.Items.Select(item => (value.Parameter, item))))
        {
            if (parameter.IsSecret) Redaction.Shared.Add(item);
            SecretVariables.Register(Redaction.Shared, new Dictionary<string, string> { [parameter.Name] = item });
        }

        return input;
    }

    /// <summary>Call it before anything of <see cref="NukeBuild"/>. Programs that the build starts keep the real environment.</summary>
    /// <exception cref="StageException">A secret cannot be decrypted, or the engine is of an unknown make.</exception>
    public static void HandOver(BuildInput input)
    {
        var values = input.Values.DistinctBy(value => value.Parameter).Where(value => value.Parameter.Name != BuildShape.Root).ToList();
        var parser = Field(typeof(EnvironmentInfo), "ArgumentParser");
        if (!OnlyCompletes) parser.SetValue(null, Activator.CreateInstance(parser.FieldType, [values.SelectMany(Arguments).ToList()]));

        var variables = new Dictionary<string, string>(input.OtherVariables) { [BuildShape.Root] = input.Root };
        var service = typeof(NukeBuild).Assembly.GetType("Nuke.Common.ParameterService");
        Field(service, "_environmentVariablesProvider")
            .SetValue(Field(service, "Instance").GetValue(null), new Func<IReadOnlyDictionary<string, string>>(() => variables));

        // Secrets last: asking for their password starts the engine.
        var passwords = new Dictionary<string, string>();
        foreach (var value in values.Where(value => value.Items.Count > 0).OrderBy(value => value.IsEncrypted))
        {
            var words = Words(value).Select(word =>
                value.IsEncrypted ? Decrypt(value, word, passwords)
                : value.Parameter.IsPath && value.Place.IsFile ? Path.GetFullPath(word, input.Root)
                : word);
            // Where a parameter has no separator, the engine splits at the null character.
            variables[value.Parameter.Name] = string.Join(value.Parameter.Separator ?? '\0', words);
        }

        HostFinder.StartEngine(variables);
    }

    /// <summary>Keeps the engine from reading files by itself. Call it before the build's first event.</summary>
    public static void ReplaceOwnReaders(NukeBuild build, params IBuildExtension[] ours)
    {
        const string reader = "ArgumentsFromParametersFileAttribute";
        var extensions = typeof(NukeBuild).GetProperty("BuildExtensions", Any)?.GetValue(build) as List<IBuildExtension>;
        if (extensions?.RemoveAll(extension => extension.GetType().Name == reader) is not > 0) throw Lacks(reader);
        // Even when it is switched off, telemetry looks for the SDK that a global.json in the working folder names, and complains.
        extensions.RemoveAll(extension => extension.GetType().Name == "TelemetryAttribute");
        foreach (var each in ours) extensions.Insert(extensions.Count(extension => extension.Priority >= each.Priority), each);
    }

    /// <summary>The engine lists the words that may follow a half-typed command, and ends.</summary>
    private static bool OnlyCompletes => Environment.GetCommandLineArgs() is [_, ":complete", ..];

    // Every value is among the variables. But only an argument can say "skip all", and --continue compares the arguments of two runs.
    private static IEnumerable<string> Arguments(GivenValue value) =>
        value.Place == InputPlace.CommandLine && !value.Parameter.IsSecret && !value.Items.Any(item => item.StartsWith('-'))
            ? [$"--{value.Parameter.Name}", .. Words(value)]
            : [];

    private static IReadOnlyList<string> Words(GivenValue value) =>
        value.Parameter is { Kind: ParameterKind.Array } or { OfEngine: true } ? value.Items : [value.Text];

    private static string Decrypt(GivenValue value, string text, Dictionary<string, string> passwords)
    {
        var decrypt = typeof(EnvironmentInfo).Assembly.GetType("Nuke.Common.Utilities.EncryptionUtility")?.GetMethod("Decrypt")
            ?? throw Lacks("EncryptionUtility");
        var profile = Path.GetFileNameWithoutExtension(value.Place.Name).Split('.', 2) is [_, var name] ? name : "$default";
        try
        {
            if (!passwords.ContainsKey(profile)) passwords[profile] = CredentialStore.GetPassword(profile, NukeBuild.RootDirectory);
            var secret = (string)decrypt.Invoke(null, [text, passwords[profile], value.Parameter.Name])!;
            Redaction.Shared.Add(secret);
            return secret;
        }
        // The second is thrown where nobody can be asked for the password.
        catch (Exception error) when (error is TargetInvocationException or InvalidOperationException)
        {
            const string right = "expected a value that nuke :secrets has encrypted, and its password";
            throw new InputException([new(value.Parameter.Name, InputProblem.Secret, right) { Place = value.Place }]);
        }
    }

    private static FieldInfo Field(Type? type, string name) => type?.GetField(name, Any) ?? throw Lacks(name);

    private static StageException Lacks(string name) => new(
        $"Nuke.Common {typeof(NukeBuild).Assembly.GetName().Version} has no {name}, so the parameters cannot be passed to it.",
        "use a version of Nuke.Common from 8.0 to 10.1");
}
