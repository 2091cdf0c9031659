using System.Text;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using static Quorum.Features.Images.Content.EntryPointFiles;

namespace Quorum.Features.Images.Dockerfiles;

/// <summary>Makes sure that ENTRYPOINT and CMD start a node through Quorum's entry point.</summary>
internal static class StartCommand
{
    private const string File = BuildContext.DockerfileName;
    private const string ScriptPath = $"/usr/local/bin/{Script}";
    private const string CopyStep = $"COPY {Script} NodeLock.java /usr/local/bin/";
    private const string EntryStep = $"""ENTRYPOINT ["{ScriptPath}"]""";
    private const string SkippedSetupWarning = "a node would skip its TLS setup, cluster bootstrap, keystore setup and data volume check";

    /// <summary>The entry point argument that starts a node. The entry point runs any other argument as an ordinary command.</summary>
    private const string ServerArgument = "eswrapper";

    /// <summary>
    /// A variable that only Quorum's entry point reads. A script that mentions it is taken to be a renamed copy of the entry point.
    /// </summary>
    private const string EntryPointMarkerVariable = "QUORUM_INITIAL_MASTER_NODES";

    /// <returns>The Dockerfile's text, with any missing entry point steps appended.</returns>
    public static string WithEntryPoint(string text, Findings findings)
    {
        var dockerfile = new Dockerfile(text);
        var missing = MissingSteps(dockerfile);
        if (missing.Length == 0 || dockerfile.FinalInstructions.Count == 0) return text;

        Remedy remedy = $"to remove this warning, end the Dockerfile with {string.Join(" and, on the next line, ", missing)}";
        const string problem = "this file omits Quorum's entry point, which every node needs. The image still works: "
            + "the entry point is added during the build, from files that Quorum supplies";
        findings.Warn(File, null, problem, remedy);
        return $"{text.TrimEnd()}\n{string.Join('\n', missing)}\n";
    }

    public static void Check(Dockerfile dockerfile, ImageLayout layout, Findings findings)
    {
        var entryPoint = LastEntryPoint(dockerfile);
        if (entryPoint is null) return;

        var command = CommandOf(entryPoint, dockerfile);
        var commandWords = command is null ? [] : SplitArguments(command);
        var names = SplitArguments(entryPoint).Concat(commandWords).Select(word => word.Split('/')[^1]).ToList();

        var scriptIndex = names.FindIndex(name => IsQuorumsScript(name, layout));
        if (scriptIndex >= 0) CheckArgument(names.ElementAtOrDefault(scriptIndex + 1), command ?? entryPoint, findings);
        else CheckOtherEntryPoint(entryPoint, names, dockerfile, layout, findings);
    }

    private static Instruction? LastEntryPoint(Dockerfile dockerfile) =>
        dockerfile.FinalInstructions.FindLast(step => step.Is("ENTRYPOINT"));

    private static string[] MissingSteps(Dockerfile dockerfile)
    {
        var entryPoint = LastEntryPoint(dockerfile);
        if (entryPoint is null) return [CopyStep, EntryStep];
        if (SplitArguments(entryPoint).Contains(ScriptPath) && !dockerfile.Copies(Script)) return [CopyStep];
        return [];
    }

    // CMD is passed to an ENTRYPOINT only if the ENTRYPOINT is a JSON array. An ENTRYPOINT also resets any CMD from earlier stages.
    private static Instruction? CommandOf(Instruction entryPoint, Dockerfile dockerfile)
    {
        if (!entryPoint.Arguments.StartsWith('[')) return null;

        var stage = dockerfile.FinalInstructions.FindLast(step => step.Is("FROM") && step.Line < entryPoint.Line)!;
        return dockerfile.FinalInstructions.FindLast(step => step.Is("CMD") && step.Line > stage.Line);
    }

    private static bool IsQuorumsScript(string name, ImageLayout layout) =>
        name == Script || layout.FilesNamed(name).Any(file => file.Path == Script);

    private static void CheckArgument(string? argument, Instruction step, Findings findings)
    {
        if (argument is null or ServerArgument or "$@" or "$0") return;

        findings.Refuse(
            File,
            step.Line,
            $"Quorum's entry point is given a command other than {ServerArgument}, so {SkippedSetupWarning}",
            $"""write {EntryStep} and CMD ["{ServerArgument}"]""");
    }

    /// <summary>Checks an ENTRYPOINT that does not name Quorum's script, but may run it or be a copy of it.</summary>
    /// <param name="names">The words of ENTRYPOINT and CMD, with each path reduced to its file name (/bin/tini becomes tini).</param>
    private static void CheckOtherEntryPoint(
        Instruction entryPoint, List<string> names, Dockerfile dockerfile, ImageLayout layout, Findings findings)
    {
        var scripts = names
            .SelectMany(layout.FilesNamed)
            .Select(file => Encoding.UTF8.GetString(file.Content.Head(TextFile.MaxBytes)));
        if (scripts.Any(script => script.Contains(EntryPointMarkerVariable, StringComparison.Ordinal))) return;

        var isCopied = dockerfile.Copies(Script);
        if (isCopied && scripts.Any(script => script.Contains(Script, StringComparison.Ordinal))) return;

        var stockScriptNames = names.Intersect(["docker-entrypoint.sh", "elasticsearch"]);
        var runsStockScript = stockScriptNames.Any(name => !layout.FilesNamed(name).Any());
        Remedy remedy = $"replace this line with {CopyStep} and, on the next line, {EntryStep}; "
            + $"or keep your own script, include that COPY step, and end the script with: exec {ScriptPath} {ServerArgument}";
        if (isCopied && !runsStockScript)
            findings.Warn(File, entryPoint.Line, $"unless this ENTRYPOINT runs {Script}, {SkippedSetupWarning}", remedy);
        else
            findings.Refuse(File, entryPoint.Line, $"this ENTRYPOINT does not run {Script}, so {SkippedSetupWarning}", remedy);
    }

    private static string[] SplitArguments(Instruction step) =>
        step.Arguments.Split([.. " []\"',;\\"], StringSplitOptions.RemoveEmptyEntries);
}
