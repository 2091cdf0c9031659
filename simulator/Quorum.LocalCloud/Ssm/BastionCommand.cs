using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// The only script that the embedded bastion runs: Quorum's own, preceded by one line per value. A general shell would let anyone who
/// reaches the port act as the user who started this process. This script only talks to the cluster's nodes.
/// </summary>
internal static partial class BastionCommand
{
    public const int HttpPort = 9200;

    /// <summary>The first line of today's script.</summary>
    public const string Python = "exec python3 -I -S - <<'END_OF_QUORUM'\n";

    /// <summary>The shell script of earlier releases. A cluster's document has it until an administrator updates that.</summary>
    private const string EarlierSha256 = "4f15ae201910bfddf984bc216a42d6f1080a46efaf8dbf1cef3b19b39e11c182", EarlierStart = "umask 077\n";

    private static readonly string[] Scripts =
        [.. new[] { "", ReadScript("digest"), ReadScript("proof") }.Select(job => $"{ReadScript("requests")}{job}main()\nEND_OF_QUORUM\n")];

    /// <param name="hosts">Names and addresses of the cluster's nodes.</param>
    /// <returns>Why it is not run; null when it is.</returns>
    public static string? Refusal(string text, IReadOnlyCollection<string> hosts)
    {
        if (Values(text) is not { } values)
            return "the embedded bastion runs only the script that Quorum sends for ssm access";
        foreach (var line in values.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (Assignment.Match(line) is not { Success: true } match)
                return $"the line {line[..Math.Min(line.Length, 40)]} does not set a variable of Quorum's ssm access script";
            var value = match.Groups["value"].Value;
            var refused = match.Groups["name"].Value switch
            {
                "do" => value is not ("run" or "ask" or "piece"),
                "id" => !Id.IsMatch(value),
                "method" => !Method.IsMatch(value),
                "seconds" or "from" or "most" => !Number.IsMatch(value),
                "password" or "ca" or "secret" => !ParameterName.IsMatch(value),
                "url" => !IsNode(value, hosts),
                "type" or "body" or "user" or "zone" => false,
                _ => true,
            };
            if (!refused) continue;
            var name = match.Groups["name"].Value;
            var why = name == "url"
                ? $"the bastion reaches the nodes on port {HttpPort} only: {string.Join(", ", hosts)}"
                : "Quorum's ssm access script does not accept this value";
            return $"q_{name} = {value[..Math.Min(value.Length, 80)]}: {why}";
        }
        return null;
    }

    /// <returns>The lines before the script; null when the script is not known.</returns>
    private static string? Values(string text)
    {
        if (text.StartsWith(Python, StringComparison.Ordinal))
        {
            var script = Array.Find(Scripts, known => text.EndsWith(known, StringComparison.Ordinal));
            var lines = script is null ? null : text[Python.Length..^script.Length];
            // Unlike a shell, Python reads a backslash within quotes, and ends a line at a carriage return.
            return lines is null || lines.AsSpan().ContainsAny('\\', '\r') ? null : lines;
        }
        var at = text.IndexOf(EarlierStart, StringComparison.Ordinal);
        if (at < 0) return null;
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text[at..]))) == EarlierSha256 ? text[..at] : null;
    }

    private static bool IsNode(string url, IReadOnlyCollection<string> hosts) =>
        Uri.TryCreate(url, UriKind.Absolute, out var uri)
        && uri is { Scheme: "http" or "https", Port: HttpPort, UserInfo: "" }
        && hosts.Contains(uri.Host);

    private static string ReadScript(string name)
    {
        using var stream = typeof(BastionCommand).Assembly.GetManifestResourceStream($"bastion.{name}.py")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    // Single quotes around everything, '\'' for a quote: nothing in it means anything to a shell.
    [GeneratedRegex(@"^q_(?<name>[a-z]+)='(?<value>[^']*('\\''[^']*)*)'\z")]
    private static partial Regex Assignment { get; }

    [GeneratedRegex(@"^[0-9a-f]{32}\z")]
    private static partial Regex Id { get; }

    [GeneratedRegex(@"^[A-Z]{3,7}\z")]
    private static partial Regex Method { get; }

    [GeneratedRegex(@"^[0-9]{1,9}\z")]
    private static partial Regex Number { get; }

    [GeneratedRegex(@"^[A-Za-z0-9_./-]*\z")]
    private static partial Regex ParameterName { get; }
}
