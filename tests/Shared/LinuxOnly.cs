using System.Diagnostics;

namespace Quorum.Testing;

/// <summary>Skips the tests of scripts that never run on a user's machine, if this machine cannot run them.</summary>
internal static class LinuxOnly
{
    private static readonly Lazy<bool> CanRunScripts = new(() => OperatingSystem.IsLinux() && HasCurrentBash());

    public static void ForWorkflows() => Require("the workflows' scripts run on GitHub's Linux runners");

    public static void ForContainers() => Require("this script runs in a Linux container");

    public static void ForInstances() => Require("this script runs on a Linux instance");

    private static void Require(string reason) => Assert.SkipUnless(CanRunScripts.Value, $"{reason}, with bash 4 or newer");

    private static bool HasCurrentBash()
    {
        using var bash = Process.Start("/bin/bash", ["-c", "((BASH_VERSINFO[0] >= 4))"]);
        bash.WaitForExit();
        return bash.ExitCode == 0;
    }
}
