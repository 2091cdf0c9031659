using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>Finds the environment variables that would change what Pulumi does to the stack, or make its state less safe.</summary>
internal static class PulumiVariables
{
    /// <summary>
    /// The prefix of the environment variables that set Pulumi's command-line flags. Only flags known to be harmless are passed on.
    /// </summary>
    private const string OptionPrefix = "PULUMI_OPTION_";

    /// <summary>These flags enforce a company's policies, or only affect speed and diagnostics.</summary>
    private static readonly string[] HarmlessOptions =
    [
        "COLOR", "EMOJI", "NON_INTERACTIVE", "OTEL_TRACES", "PARALLEL", "POLICY_PACK", "POLICY_PACK_CONFIG", "PROFILING",
        "SUPPRESS_OUTPUTS", "SUPPRESS_PERMALINK", "SUPPRESS_PROGRESS", "TRACING", "VERBOSE",
    ];

    private static readonly string[] HarmfulSwitches =
    [
        // PULUMI_SKIP_CHECKPOINTS stops Pulumi from saving its state after each step, so a killed update would lose track of the resources
        // that it created.
        "PULUMI_SKIP_CHECKPOINTS",

        // With this variable, an update would keep changing resources after a step has failed.
        "PULUMI_CONTINUE_ON_ERROR",

        // These variables change how Pulumi compares, previews and refreshes. Quorum's safety checks of a plan rely on the defaults.
        "PULUMI_DISABLE_PROVIDER_PREVIEW", "PULUMI_ENABLE_LEGACY_DIFF", "PULUMI_ENABLE_LEGACY_REFRESH_DIFF", "PULUMI_RUN_PROGRAM",
    ];

    /// <summary>Returns the names of the harmful variables that are set in this process.</summary>
    public static IEnumerable<string> FindHarmful() => RunEnvironment.OfProcess().Keys.Where(IsHarmful).Order(StringComparer.Ordinal);

    public static IEnumerable<string> Warnings(QuorumSettings settings) =>
        settings.Cloud == CloudKind.Aws ? FindHarmful().Select(WarningOf) : [];

    private static string WarningOf(string name) =>
        $"{name} is not passed to Pulumi, because it could change what an update does or records. Unset it to silence this warning";

    private static bool IsHarmful(string variable)
    {
        var name = OperatingSystem.IsWindows() ? variable.ToUpperInvariant() : variable;
        return name.StartsWith(OptionPrefix, StringComparison.Ordinal)
            ? !HarmlessOptions.Contains(name[OptionPrefix.Length..])
            : HarmfulSwitches.Contains(name);
    }
}
