using System.Text.RegularExpressions;

namespace Quorum.Bench;

/// <summary>The changes to a team's data whose deployment is measured. Each makes a new change for each round.</summary>
internal static partial class DataChanges
{
    [GeneratedRegex(@"\b(?:ilm|reindex)-\S+-[0-9a-f]{6}\b")]
    private static partial Regex Consent { get; }

    /// <returns>The options that the deployment needs.</returns>
    public delegate Task<string[]> Change(Sandbox sandbox, int round);

    public static Task<string[]> AddAFieldToEveryIndexAsync(Sandbox sandbox, int round)
    {
        foreach (var file in Directory.GetFiles(Path.Combine(sandbox.Root, "cluster", "indices")))
            Replace(file, "\"properties\": {", $$"""
                "properties": { "added{{round}}": { "type": "keyword" },
                """);

        return Task.FromResult<string[]>([]);
    }

    public static Task<string[]> ChangeATypeAsync(Sandbox sandbox, int round)
    {
        Replace(Path.Combine(sandbox.Root, "cluster", "indices", $"catalog{round}.json"), "\"integer\"", "\"long\"");
        return ConsentAsync(sandbox);
    }

    public static async Task<string[]> DeleteAStreamSoonerAsync(Sandbox sandbox, int round)
    {
        var stream = $"/_data_stream/team{round}-logs";
        await sandbox.BuildAsync("Curl", stream, "--curl-as", "elastic", "--curl-method", "PUT", "--confirm", "quorum-local");
        Replace(Path.Combine(sandbox.Root, "cluster", "ilm", $"team{round}.json"), "\"phases\": {", """
            "phases": { "delete": { "min_age": "30d", "actions": { "delete": {} } },
            """);
        return await ConsentAsync(sandbox);
    }

    private static async Task<string[]> ConsentAsync(Sandbox sandbox)
    {
        var consent = Consent.Match(await sandbox.BuildAsync("Plan"));
        GuaranteeViolatedException.Require(consent.Success, "the plan asked for no consent");
        return ["--allow", consent.Value];
    }

    private static void Replace(string file, string before, string after) =>
        File.WriteAllText(file, File.ReadAllText(file).Replace(before, after));
}
