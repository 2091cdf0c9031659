using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>
/// The one reader of command line, environment and parameters files, in this order of precedence. The build engine only gets its result:
/// left to itself, it drops what it does not understand and runs anyway.
/// </summary>
public static class InputReader
{
    public static BuildInput Read(BuildShape build, InputSources sources)
    {
        var problems = new List<InputProblem>();
        var values = new List<GivenValue>();
        var commandLine = new CommandLineReader(build, sources.Arguments, problems);
        foreach (var value in commandLine.Read()) Take(value);

        var environment = new EnvironmentReader(build, sources, problems);
        foreach (var value in build.Parameters.Where(IsOpen).Select(environment.Read).OfType<GivenValue>()) Take(value);

        var root = RootOf(values.Find(value => value.Parameter.Name == BuildShape.Root), sources, problems);
        var profiles = values.Find(value => value.Parameter.Name == BuildShape.Profile);
        var files = root is null ? [] : FilesOf(root, profiles, sources, problems);
        foreach (var value in files.SelectMany(file => file.Read(build, problems)).Where(value => IsOpen(value.Parameter)))
        {
            if (value.Parameter.Name is not (BuildShape.Profile or BuildShape.Root)) Take(value);
            else if (value.Items.Count > 0)
                problems.Add(value.Parameter.Problem(value.Text, $"has no effect in a file; use {value.Parameter.Option}", value.Place));
        }

        return new(root ?? sources.WorkingFolder, values, environment.Others(), problems) { WantsAllHelp = commandLine.WantsAllHelp };

        // A value that another source overrides does no harm, whatever it is.
        bool IsOpen(BuildParameter parameter) =>
            parameter.Kind == ParameterKind.Pairs || !values.Exists(value => value.Parameter == parameter);

        void Take(GivenValue value)
        {
            values.Add(value.Normalized(build));
            problems.AddRange(values[^1].Problems(build));
        }
    }

    private static string? RootOf(GivenValue? given, InputSources sources, List<InputProblem> problems)
    {
        const string right = "expected a repository with a .nuke folder";
        if (given is not null)
        {
            if (sources.IsRoot(given.Text)) return Path.TrimEndingDirectorySeparator(Path.GetFullPath(given.Text, sources.WorkingFolder));
            problems.Add(given.Parameter.Problem(given.Text, right, given.Place));
            return null;
        }

        for (var folder = sources.WorkingFolder; folder is not null; folder = Path.GetDirectoryName(folder))
            if (sources.IsRoot(folder)) return folder;
        problems.Add(new(BuildShape.Root, sources.WorkingFolder, $"{right}; name it with --root") { Place = new("working folder") });
        return null;
    }

    /// <returns>The last profile's file first, the common one last.</returns>
    private static List<ParameterFile> FilesOf(string root, GivenValue? profiles, InputSources sources, List<InputProblem> problems)
    {
        var files = new List<ParameterFile>();
        foreach (var profile in (profiles?.Items ?? []).Reverse().Append(null))
        {
            var name = profile is null ? ParameterFile.Common : ParameterFile.NameOf(profile);
            try
            {
                if (sources.ReadFile(Path.Combine(root, name)) is { } text) files.Add(new(name, text));
                else if (profile is not null && ParameterFile.For(profile) != ParameterFile.Common)
                    problems.Add(profiles!.Parameter.Problem(profile, $"no such profile: {name} does not exist", profiles.Place));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                problems.Add(new(name, "(unreadable)", error.Message));
            }
        }

        return files;
    }
}
