namespace Quorum.Infra.Components;

/// <summary>
/// Builds a shell command for the bastion: one variable per line, followed by a fixed script, so that it is easy to audit.
/// </summary>
internal static class BastionScript
{
    /// <summary>
    /// The maximum size of one chunk of the bastion script's output. The chunk and its header line must fit within the 24,000 characters
    /// that SSM keeps of a command's output.
    /// </summary>
    public const int ChunkCharacters = 20_000;

    /// <param name="extraScriptName">An additional script from <c>BastionScript/</c>, such as "digest". Null if the command only sends HTTP
    /// requests.</param>
    /// <param name="values">The script's variables. No value may hold a quote, a backslash or a line break.</param>
    public static string Text(string? extraScriptName, params IEnumerable<(string Name, string Value)> values)
    {
        var variables = values.Append((Name: "most", Value: $"{ChunkCharacters}"));
        var assignments = string.Concat(variables.Select(each => $"q_{each.Name}='{each.Value}'\n"));
        var requestsScript = Read("requests");
        var extraScript = extraScriptName is null ? "" : Read(extraScriptName);

        return "exec python3 -I -S - <<'END_OF_QUORUM'\n"
            + assignments
            + requestsScript
            + extraScript
            + "main()\nEND_OF_QUORUM\n";
    }

    private static string Read(string name)
    {
        var resource = typeof(BastionScript).Assembly.GetManifestResourceStream($"bastion.{name}.py")!;
        using var reader = new StreamReader(resource);

        // A checkout on Windows may have CRLF line endings.
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
