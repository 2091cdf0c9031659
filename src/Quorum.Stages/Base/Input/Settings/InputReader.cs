using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// Reads the command line, the environment and the parameters files, in this order of precedence. Nuke receives only the result, because
/// Nuke's own parser ignores invalid input and runs the build anyway.
/// </summary>
internal static class InputReader
{
    public static BuildInput Read(BuildShape build, InputSources sources) => Read(build, sources, onlyFromFiles: []);

    private static BuildInput Read(BuildShape build, InputSources sources, string[] onlyFromFiles)
    {
        var problems = new List<InputProblem>();
        var values = new List<GivenValue>();

        var commandLine = new CommandLineReader(build, sources.Arguments, problems)
        {
            IsProfile = word => IsProfile(word, build, sources),
        };
        foreach (var value in commandLine.Read()) AddValue(value);

        var environment = new EnvironmentReader(build, sources, problems);
        foreach (var parameter in build.Parameters.Where(StillAcceptsValue))
        {
            if (environment.Read(parameter) is { } value) AddValue(value);
        }

        values.RemoveAll(value => onlyFromFiles.Contains(value.Parameter.Name));

        var root = RootOf(FindValue(BuildShape.Root), sources, problems);
        var files = root is null ? [] : FilesOf(root, FindValue(BuildShape.Profile), sources, problems);
        var fileValues = files.SelectMany(file => file.Read(build, problems)).ToList();
        var overrides = values.FindAll(value => value.Place == InputPlace.CommandLine || !RepeatsTheFiles(value));
        foreach (var value in fileValues)
        {
            if (StillAcceptsValue(value.Parameter)) TakeFromFile(value);
        }

        return new(root ?? sources.WorkingFolder, values, environment.UnknownVariables(), problems)
        {
            WantsAllHelp = commandLine.WantsAllHelp,
            GuessedProblems = commandLine.GuessedProblems,
            Overrides = overrides,
            FileValues = [.. fileValues.Select(value => value.Normalized(build))],
            WithFiles = (readFile, names) => Read(build, sources with { ReadFile = readFile }, names),
        };

        GivenValue? FindValue(string name) => values.Find(value => value.Parameter.Name == name);

        bool RepeatsTheFiles(GivenValue given) =>
            fileValues.Find(value => value.Parameter == given.Parameter)?.Normalized(build).Text == given.Text;

        // A value that is overridden by a source with higher precedence is not validated, because it has no effect.
        bool StillAcceptsValue(BuildParameter parameter) =>
            parameter.Kind == ParameterKind.Pairs || !values.Exists(value => value.Parameter == parameter);

        void TakeFromFile(GivenValue value)
        {
            var parameter = value.Parameter;
            if (parameter.Name is not (BuildShape.Profile or BuildShape.Root))
            {
                AddValue(value);
            }
            else if (value.Items.Count > 0)
            {
                var expectation = $"has no effect in a file; use {parameter.Option} on the command line";
                problems.Add(parameter.Problem(value.Text, expectation, value.Place));
            }
        }

        void AddValue(GivenValue value)
        {
            var normalized = value.Normalized(build);
            values.Add(normalized);
            problems.AddRange(normalized.Problems(build));
        }
    }

    // This is asked while the command line is being read, so it cannot use --root.
    private static bool IsProfile(string word, BuildShape build, InputSources sources)
    {
        var environment = new EnvironmentReader(build, sources, problems: []);
        var given = build.FindParameter(BuildShape.Root) is { } parameter ? environment.Read(parameter) : null;
        return RootOf(given, sources, problems: []) is { } root && ParameterFile.ProfilesIn(root).Contains(word);
    }

    private static InputProblem UnknownProfile(string profile, GivenValue given, string root)
    {
        var known = ParameterFile.ProfilesIn(root).Order(StringComparer.Ordinal).ToList();
        var nearest = TypedText.Nearest(profile, known);
        var hint = nearest is null ? $"expected one of {Words.List(known)}" : $"did you mean {nearest}?";
        var problem = given.Parameter.Problem(
            profile, $"no such profile: {ParameterFile.NameOf(profile)} does not exist; {hint}", given.Place);

        // A corrected --profile replaces all profiles of the command.
        return problem with { Instead = given.Items.Count == 1 ? nearest : null };
    }

    private static string? RootOf(GivenValue? given, InputSources sources, List<InputProblem> problems)
    {
        const string expectation = "expected a repository with a .nuke folder";
        if (given is not null)
        {
            if (sources.IsRoot(given.Text))
                return Path.TrimEndingDirectorySeparator(Path.GetFullPath(given.Text, sources.WorkingFolder));

            problems.Add(given.Parameter.Problem(given.Text, expectation, given.Place));
            return null;
        }

        for (var folder = sources.WorkingFolder; folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (sources.IsRoot(folder)) return folder;
        }

        problems.Add(new(BuildShape.Root, sources.WorkingFolder, $"{expectation}; specify the repository with --root")
        {
            Place = new("working folder"),
        });
        return null;
    }

    /// <returns>The parameters files in order of precedence: the last profile's file first, and parameters.json last.</returns>
    private static List<ParameterFile> FilesOf(
        string root, GivenValue? profiles, InputSources sources, List<InputProblem> problems)
    {
        var files = new List<ParameterFile>();
        foreach (var profile in (profiles?.Items ?? []).Reverse().Append(null))
        {
            var name = profile is null ? ParameterFile.Common : ParameterFile.NameOf(profile);
            try
            {
                var text = sources.ReadFile(Path.Combine(root, name));
                if (text is not null)
                {
                    files.Add(new(name, text));
                }
                else if (profile is not null && ParameterFile.For(profile) != ParameterFile.Common)
                {
                    problems.Add(UnknownProfile(profile, profiles!, root));
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                problems.Add(new(name, "(unreadable)", error.Message));
            }
        }

        return files;
    }
}
