using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Begins with the manual's declared index, which has documents.</summary>
public abstract partial class IndexScenario : LabScenario
{
    internal const string Alias = "shop-books", First = "shop-books-1", Second = "shop-books-2", FilePath = $"cluster/indices/{Alias}.json";
    internal const string Manual = "docs/guides/change-a-mapping.md";
    internal const int Documents = 20;

    internal override Shape Shape => Shape.Deployed.Then("declared index", DeclareAndFillAsync);

    [GeneratedRegex($"(reindex|empty)-{Alias}-[0-9a-f]{{6}}")]
    internal static partial Regex ConsentName { get; }

    internal static async Task DeclareAndFillAsync(Lab lab)
    {
        lab.Copy.Write(FilePath, new Page(Manual).Files[FilePath]);
        await lab.MustAsync("Deploy");
        for (var book = 1; book <= Documents; book++)
            await lab.SendAsync("PUT", $"/{Alias}/_doc/{book}", $$"""{"title":"Volume {{book}}","year":"{{1900 + book}}"}""");

        await lab.SendAsync("POST", $"/{Alias}/_refresh");
    }

    internal static void Edit(Lab lab, Action<JsonNode> edit)
    {
        var file = JsonNode.Parse(File.ReadAllText(lab.PathOf(FilePath)))!;
        edit(file);
        lab.Copy.Write(FilePath, file.ToJsonString());
    }

    /// <summary>Makes the manual's change that needs a rebuild.</summary>
    /// <returns>The command that Plan advises.</returns>
    internal static async Task<string> ChangeTypeAsync(Lab lab)
    {
        Edit(lab, file => file["mappings"]!["properties"]!["year"]!["type"] = "integer");
        var plan = await lab.MustAsync("Plan");
        Assert.Matches(ConsentName, plan.Output);
        return $"Deploy --allow {ConsentName.Match(plan.Output)}";
    }

    internal async Task<LabRun> MustFailAsync(string command, string expected)
    {
        var run = await Lab.RunAsync(command);
        Assert.False(run.Succeeded, run.Output);
        AssertSays(run, expected);
        return run;
    }

    /// <summary>Shows the whole output if the text is missing, which <c>Assert.Contains</c> does not.</summary>
    internal static void AssertSays(LabRun run, string expected) =>
        Assert.True(run.Output.Contains(expected, StringComparison.Ordinal), $"{run.Command} did not print \"{expected}\":\n{run.Output}");

    /// <summary>Runs the request of each line of a failed run's advice, in order.</summary>
    internal async Task SendAdvisedRequestsAsync(LabRun run)
    {
        var requests = PrintedAdvice.AllCommands(run.Output).Where(words => words[0] == "Curl")
            .DistinctBy(words => string.Join(' ', words));
        Assert.True(requests.Any(), run.Output);
        foreach (var request in requests) await Lab.MustAsync(request);
    }

    internal async Task<string> HolderAsync() => Assert.Single((await Lab.GetAsync($"/{Alias}/_settings")).AsObject()).Key;

    /// <summary>Lists the versions of the declared index, including the hidden ones.</summary>
    internal async Task<string[]> VersionsAsync() =>
        [.. (await Lab.GetAsync($"/{Alias}*/_settings?expand_wildcards=all")).AsObject().Select(index => index.Key).Order()];

    internal async Task<string?> SettingAsync(string index, string name) =>
        (await Lab.GetAsync($"/{index}/_settings?flat_settings=true")).AsObject().Single().Value!["settings"]![name]?.ToString();

    internal async Task<JsonNode> MappingsAsync() => (await Lab.GetAsync($"/{Alias}/_mapping")).AsObject().Single().Value!["mappings"]!;

    /// <summary>Returns each document that a search finds, as its id and its version.</summary>
    internal async Task<string[]> SearchAsync(string expression = Alias)
    {
        await Lab.SendAsync("POST", $"/{expression}/_refresh");
        var found = await Lab.SendAsync("POST", $"/{expression}/_search", """{"size":10000,"version":true}""");
        var hits = JsonNode.Parse(found)!["hits"]!["hits"]!.AsArray();
        return [.. hits.Select(hit => $"{hit!["_id"]} v{hit["_version"]}").Order(StringComparer.Ordinal)];
    }

    /// <summary>Requires that the alias has these documents and takes writes, and that Quorum finds nothing wrong.</summary>
    internal async Task RequireUsableAsync(string[] documents)
    {
        Assert.Equal(documents, await SearchAsync());
        Assert.Equal(documents, await SearchAsync($"{Alias}*"));
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/probe", "{}");
        await Lab.SendAsync("DELETE", $"/{Alias}/_doc/probe");
        Assert.Null((await Lab.StatusAsync()).Problem);
    }
}
