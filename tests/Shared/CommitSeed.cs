using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Quorum.Testing;

/// <summary>The seed of every sample. It comes from the commit, so each commit plays other cases, and can play them again.</summary>
internal static class CommitSeed
{
    public const string Variable = "QUORUM_SEED";

    private const ulong WithoutACommit = 1;
    private const int Digits = 7;

    /// <summary>It is small enough for an <c>int</c>.</summary>
    public static ulong Value { get; } = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given
        ? ulong.Parse(given, CultureInfo.InvariantCulture)
        : OfTheCommit();

    /// <summary>Says whether this commit plays the case at this place, when it plays one of every so many.</summary>
    public static bool HasTurn(int place, int turns) => place % turns == (int)(Value % (ulong)turns);

    private static ulong OfTheCommit()
    {
        var start = new ProcessStartInfo("git", ["-C", AppContext.BaseDirectory, "rev-parse", "HEAD"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var git = Process.Start(start)!;
            var commit = git.StandardOutput.ReadToEnd();
            git.WaitForExit();
            return git.ExitCode == 0 ? Convert.ToUInt64(commit[..Digits], fromBase: 16) : WithoutACommit;
        }
        catch (Win32Exception)
        {
            return WithoutACommit;
        }
    }
}
