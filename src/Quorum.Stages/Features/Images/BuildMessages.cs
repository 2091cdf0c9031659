using System.Text.RegularExpressions;
using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Features.Images.Dockerfiles;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>Reads the engine's build messages: its steps, and the lines of the present one.</summary>
internal sealed partial class BuildMessages(IProgress<StageProgress> progress) : EngineMessages
{
    /// <summary>Lines of the failing step that an error shows.</summary>
    private const int ShownLines = 20;

    /// <summary>What the engine says when its disk is full, in a build or a push, and the advice for it.</summary>
    public static (string, string) FullDisk => (
        "no space left on device",
        $"The Docker engine's disk is full: check its usage with {ShellCommand.Of("docker system df")}, then free space. "
            + $"If you use {ShellCommand.Of("docker system prune")}, it also deletes every stopped container on the machine.");

    private static (string, string)[] Known =>
    [
        FullDisk,
        (
            "exec format error",
            "This machine cannot run the image's platform: install emulation "
                + $"({ShellCommand.Of("docker run --privileged --rm tonistiigi/binfmt --install arm64")}) "
                + "or build on a machine with that platform."),
        (
            "toomanyrequests|rate limit",
            $"The base image's registry limits pulls: log in to it ({ShellCommand.Of("docker login")}), "
                + "or use a copy in your own registry as BaseImage."),
        (
            "no such host|i/o timeout|connection refused",
            "The Docker engine cannot reach the base image's registry: check the engine's network and proxy."),
        (
            "no basic auth credentials|unauthorized:|401 Unauthorized|authorization failed",
            DockerLogins.HowToLogIn("REGISTRY")),
        (
            "certificate signed by unknown authority",
            "The Docker engine does not trust the CA of the registry or the proxy: save the CA certificate as "
                + "/etc/docker/certs.d/REGISTRY/ca.crt."),
        (
            "cannot overwrite digest",
            "The Docker engine has the base image for another platform, and Quorum could not read the registry to choose this "
                + "platform's image. Check that this machine reaches the registry, or remove the base image from the engine."),
        ("no match for platform|no matching manifest", "Set BaseImage to an image that supports this platform, or change ImagePlatform."),
        (
            "COPY failed|ADD failed|build context|compute cache key",
            "A path in COPY or ADD is not in the build context: check .dockerignore."),
        (
            "manifest unknown|manifest for|pull access denied|repository does not exist|resolve source metadata",
            $"The base image does not exist: correct BaseImage, or refresh base.lock.json with {Advice.To("PinBaseImage")}"),
    ];

    private readonly List<string> _lines = [];
    private string _partial = "";
    private bool _namedAnImage;

    public List<BuildStep> Steps { get; } = [];

    public override void Report(JSONMessage value)
    {
        base.Report(value);
        _namedAnImage |= Aux(value, "ID") is not null;
        var lines = (_partial + value.Stream).Split('\n');
        _partial = lines[^1];
        foreach (var line in lines[..^1]) AddLine(line.TrimEnd('\r'));
        // While the base image is pulled, each layer has its own status.
        if (value.Status is { Length: > 0 } status) progress.Report(new($"base {value.ID}".TrimEnd(), status, Fraction(value)));
    }

    /// <summary>Call this when the answer has ended.</summary>
    /// <param name="failure">Why it ended, when it did not end by itself.</param>
    /// <exception cref="StageException">A step failed, or the answer ended without naming an image.</exception>
    public void Finish(string engine, Exception? failure)
    {
        AddLine(_partial);
        var step = Steps.LastOrDefault();
        var where = step is null ? "before its first step" : $"in step {step.Number}/{step.Of} ({step.Instruction})";
        // A message with the reason helps more than the broken connection that followed it.
        if (Error is not null || failure is Docker.DotNet.DockerApiException)
        {
            var said = Error ?? ((Docker.DotNet.DockerApiException)failure!).ResponseBody ?? failure!.Message;
            // That a program is for another processor shows only in the step's own output.
            var cause = _lines.Find(line => line.Contains("exec format error", StringComparison.Ordinal)) ?? said;
            var file = where.Contains(Dockerfile.PluginTool, StringComparison.Ordinal) ? "plugins.txt or the Dockerfile" : "the Dockerfile";
            throw new StageException(
                string.Join($"{Environment.NewLine}  ", [$"The build failed {where}:", said.Trim(), .. _lines.TakeLast(ShownLines)]),
                WayOut(cause, Known, $"Correct {file} and run the build again; nothing was pushed."),
                failure);
        }

        if (failure is not null || !_namedAnImage)
            throw new StageException(
                $"The response of the {engine} broke off {where}: {failure?.Message ?? "it reported neither an image nor an error"}",
                "Check that the Docker engine is still running, read its log, then run the build again. Nothing was pushed.",
                failure);
    }

    private void AddLine(string line)
    {
        if (line.Length == 0) return;
        if (Step().Match(line) is { Success: true } match)
        {
            _lines.Clear();
            var (number, of) = (int.Parse(match.Groups[1].Value), int.Parse(match.Groups[2].Value));
            var step = new BuildStep(number, of, match.Groups[3].Value, Cached: false);
            // BuildKit repeats a step's heading when its output goes on.
            Steps.Remove(step);
            Steps.Add(step);
            progress.Report(new("build", $"step {number}/{of}", (number - 1) / (double)of, step.Instruction));
            return;
        }

        _namedAnImage |= Named().IsMatch(line);
        if (Cached().IsMatch(line) && Steps.Count > 0) Steps[^1] = Steps[^1] with { Cached = true };
        _lines.Add(line);
    }

    // The classic builder: "Step 1/2 : FROM x". Podman: "STEP 1/2: FROM x". BuildKit: "#4 [1/2] FROM x". The last two may name a stage.
    [GeneratedRegex(@"^(?:Step |(?:\[\S+\] )?STEP |#\d+ \[(?:\S* )*)([0-9]{1,4})/([0-9]{1,4})(?: ?:|\]) (.*)$")]
    private static partial Regex Step();

    [GeneratedRegex(@"Using cache|^#\d+ CACHED$")]
    private static partial Regex Cached();

    [GeneratedRegex(@"^#\d+ naming to ")]
    private static partial Regex Named();
}

internal sealed record BuildStep(int Number, int Of, string Instruction, bool Cached);
