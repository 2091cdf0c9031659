using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>Checks the Pulumi CLI before it is used.</summary>
internal static class PulumiCommandCheck
{
    /// <summary>The oldest CLI that provisions.</summary>
    public static readonly Version Oldest = new(3, 150, 0);

    /// <summary>The oldest CLI with <c>destroy --exclude</c>, which keeps what holds data.</summary>
    public static readonly Version OldestToExclude = new(3, 158, 0);

    private const string Remedy =
        "Install the Pulumi CLI from https://www.pulumi.com/docs/install, then make sure that `pulumi version` works in this terminal";

    /// <exception cref="StageException">There is no <c>pulumi</c> on the PATH.</exception>
    public static void ThrowIfMissing(string? path)
    {
        string[] names = OperatingSystem.IsWindows() ? ["pulumi.exe", "pulumi.cmd"] : ["pulumi"];
        var folders = (path ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        if (!folders.Any(folder => names.Any(name => File.Exists(Path.Combine(folder, name)))))
            throw new StageException("Quorum needs the Pulumi CLI to read the cluster's stack, but no pulumi is on the PATH.", Remedy);
    }

    /// <param name="version">As printed by the CLI, e.g. <c>3.284.0</c> or <c>v3.284.0-alpha.1</c>.</param>
    /// <exception cref="StageException">It is too old, of another major version, or not readable.</exception>
    public static void ThrowIfTooOld(string version, Version? oldest = null, string who = "this pipeline")
    {
        oldest ??= Oldest;
        if (!Version.TryParse(version.TrimStart('v').Split('-', '+')[0], out var found))
            throw new StageException($"The Pulumi CLI reports its version as \"{version}\", which is not a version number.", Remedy);
        if (found.Major != Oldest.Major || found < oldest)
            throw new StageException(
                $"The Pulumi CLI is version {found}, but {who} needs {oldest} or a newer {Oldest.Major}.x version.", Remedy);
    }
}
