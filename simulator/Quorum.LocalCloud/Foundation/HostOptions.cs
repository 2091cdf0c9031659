namespace Quorum.LocalCloud.Foundation;

/// <summary>Command-line options of one embedded AWS process.</summary>
/// <param name="Folder">Holds everything the process keeps: pid, log, state, volumes, blobs. Absolute.</param>
/// <param name="Port">Port on 127.0.0.1; 0 takes any free one (tests).</param>
/// <param name="Runtime">What runs the tasks: <c>auto</c>, <c>containers</c> or <c>simulated</c>.</param>
/// <param name="IdleTimeout">Ends itself after this long without a request.</param>
/// <param name="Background">Leaves the terminal, and ignores SIGINT and SIGHUP: Ctrl+C in a build must not end the cluster.</param>
/// <param name="Seed">Seed of all random numbers.</param>
internal sealed record HostOptions(string Folder, int Port, string Runtime, TimeSpan IdleTimeout, bool Background, ulong Seed)
{
    /// <summary>Base images for containers, best first. The tasks run as containers when the Docker engine has one of them.</summary>
    public IReadOnlyList<string> BaseImages { get; init; } = [];

    /// <summary>Why a new cluster cannot have real nodes, as the caller has found: too little memory, or a failed pull.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Null for the real machine.</summary>
    internal IMachine? Machine { get; init; }

    public const int DefaultPort = 4571;
    public static readonly TimeSpan DefaultIdleTimeout = TimeSpan.FromHours(8);
    private static readonly string[] Runtimes = ["auto", "containers", "simulated"];

    public const string Usage =
        "usage: quorum-localcloud serve --folder DIR [--port N] [--runtime auto|containers|simulated] [--idle-minutes N] [--base-images "
            + "A,B] [--obstacle TEXT] [--seed N] [--background]";

    /// <summary>Reads the command line; every problem is added to <paramref name="problems"/>, one line each.</summary>
    public static HostOptions? Parse(IReadOnlyList<string> args, List<string> problems)
    {
        if (args is not ["serve", ..])
        {
            problems.Add(args.Count == 0 ? "no command given" : $"unknown command '{args[0]}'");
            return null;
        }
        var options = new HostOptions("", DefaultPort, Runtimes[0], DefaultIdleTimeout, args.Contains("--background"), Seed: 1);
        var rest = args.Skip(1).Where(arg => arg != "--background").ToList();
        foreach (var pair in rest.Chunk(2))
        {
            if (pair is not [var name, var value])
            {
                problems.Add($"{pair[0]} needs a value");
                break;
            }
            (var read, var must) = name switch
            {
                "--folder" => (options with { Folder = Path.GetFullPath(value) }, ""),
                "--port" => (ushort.TryParse(value, out var port) ? options with { Port = port } : null, $"0 to {ushort.MaxValue}"),
                "--runtime" => (
                    Runtimes.Contains(value) ? options with { Runtime = value } : null, "one of " + string.Join(", ", Runtimes)),
                "--idle-minutes" => (double.TryParse(value, out var minutes) && minutes > 0
                    ? options with { IdleTimeout = TimeSpan.FromMinutes(minutes) } : null, "a number above 0"),
                "--base-images" => (options with { BaseImages = value.Split(',', StringSplitOptions.RemoveEmptyEntries) }, ""),
                "--obstacle" => (options with { Obstacle = value }, ""),
                "--seed" => (ulong.TryParse(value, out var seed) ? options with { Seed = seed } : null, "a whole number from 0"),
                _ => ((HostOptions?)null, ""),
            };
            if (read is null) problems.Add(must.Length > 0 ? $"{name} {value}: must be {must}" : $"unknown option {name}");
            options = read ?? options;
        }
        if (options.Folder.Length == 0) problems.Add("--folder is missing: specify the folder in which to store the state");
        return problems.Count > 0 ? null : options;
    }
}

/// <summary>Exit codes of the process, so that a caller need not parse text.</summary>
internal static class ExitCodes
{
    public const int Ok = 0, BadInput = 2, PortTaken = 3, DamagedState = 4, FolderUnusable = 5;
}

/// <summary>The process cannot start. <see cref="Exception.Message"/> says in one line why, and what to do.</summary>
internal sealed class HostStartException(int exitCode, string message) : Exception(message)
{
    public int ExitCode { get; } = exitCode;
}
