using System.Text.RegularExpressions;
using Quorum.Features.Images.Content;

namespace Quorum.Features.Images.Dockerfiles;

/// <summary>
/// Finds mistakes before the build: what the engine's classic builder (the only one behind POST /build) would refuse late or misread
/// silently, and what this image must not have, such as a root user. Without an engine nothing else would find them.
/// </summary>
internal static class DockerfileLint
{
    private const string Known =
        "ADD|ARG|CMD|COPY|ENTRYPOINT|ENV|EXPOSE|FROM|HEALTHCHECK|LABEL|MAINTAINER|ONBUILD|RUN|SHELL|STOPSIGNAL|USER|VOLUME|WORKDIR";

    private const string ForBuildKit =
        "mount|network|security|device|chmod|link|parents|exclude|checksum|keep-git-dir|unpack|start-interval";

    private static readonly (string Pattern, string Problem, string Remedy)[] Rules =
    [
        ($@"^(?!({Known})\b)\S+", "is an unknown instruction", "correct the typing mistake, or end the line before it with a backslash"),
        (@"^(?!CMD)\w+$", "has no arguments", "complete or delete it"),
        ($@"^\w+ (--\S+ +)*--({ForBuildKit})\b", "needs BuildKit, but the image must also build with Docker's classic builder",
            "write this step without the flag"),
        (@"^(RUN|COPY|ADD)\b.*?[\s;&|(]<<-?\s*[""']?[A-Z_]+",
            "is a here-document: it needs BuildKit, but the image must also build with Docker's classic builder",
            "COPY the text from a file"),
        (@"\$\{?(BUILD|TARGET)(PLATFORM|OS|ARCH|VARIANT)\b\}?", "is set by BuildKit only, and would be empty in Docker's classic builder",
            "replace the variable with its value, or with an ARG of your own that has a default value"),
        (@"^FROM (--\S+ +)*\S+:latest\b", "uses a moving tag, so the image could change between builds",
            "replace latest with a version; for the base image, also pin its digest in base.lock.json"),
        (@"^(COPY|ADD) (--\S+ +)*[^\s[-]\S*$", "has a source and no target", "add the destination path after the source"),
    ];

    /// <returns>E.g. <c>Dockerfile line 3: COPY --chmod needs BuildKit → …</c>.</returns>
    public static IReadOnlyList<string> Check(string dockerfile, IReadOnlyList<ContextEntry> entries)
    {
        var findings = new List<string>();
        var instructions = new Dockerfile(dockerfile).Instructions;
        foreach (var instruction in instructions)
        {
            var (line, _, text) = instruction;
            foreach (var (pattern, problem, remedy) in Rules)
                if (Regex.Match(text, pattern, RegexOptions.IgnoreCase) is { Success: true } match) Add(line, $"{match} {problem}", remedy);
            foreach (var source in instruction.Sources.Where(source => !source.Contains('$') && !Exists(source, entries)))
                Add(
                    line,
                    $"{source}: no such file in the build context after .dockerignore is applied",
                    "correct the path, or include the file with a \"!\" line in .dockerignore");
        }

        var first = instructions.Find(each => !each.Is("ARG"));
        if (first?.Is("FROM") != true) Add(first?.Line ?? 1, "FROM is missing", "begin the file with FROM; only ARG may come before FROM");
        var user = instructions.FindLast(each => each.Is("USER") || each.Is("FROM"));
        if (user is not null && Regex.IsMatch(user.Text, @"^USER +(root|0)(:|$)", RegexOptions.IgnoreCase))
            Add(user.Line, "the image would run as root", "end the Dockerfile with USER 1000:0");
        return findings;

        void Add(int line, string problem, string remedy) => findings.Add($"Dockerfile line {line}: {problem} → {remedy}");
    }

    private static bool Exists(string source, IReadOnlyList<ContextEntry> entries) =>
        entries.Select(entry => entry.Path).Any(Dockerfile.Matcher(source));
}
