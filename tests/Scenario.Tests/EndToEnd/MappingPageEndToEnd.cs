using System.Text.RegularExpressions;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Runs the commands of <c>change-a-mapping.md</c> in a shell, with an application's permissions.</summary>
internal sealed partial class MappingPageEndToEnd(Lab lab, int port)
{
    private const string Alias = "shop-books", OldIndex = "shop-books-1", NewIndex = "shop-books-2";
    private const string Book = """'{"title":"Emma"}'""", WriteCommand = $"es POST {Alias}/_doc {Book}";

    public static readonly EndToEndTest EndToEndCase =
        new("change-a-mapping", "an application may follow the page to each of its ends", RunAsync);

    private readonly string[] _lines =
        [.. ShellLine.Matches(new Page("docs/guides/change-a-mapping.md").Text).Select(match => match.Value)];

    [GeneratedRegex(@"\bes(\(\)| [A-Z]+) [^`\n]+")]
    private static partial Regex ShellLine { get; }

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        await lab.MustAsync("Application --application-name shop");
        return await OpenPort.UseAsync(lab, ["Connect", "--connect-as", "shop"], async port =>
        {
            var page = new MappingPageEndToEnd(lab, port.Number);
            await page.RunPageCommandsAsync(OldIndex, lastLineText: "\"remove\"", writeIndex: NewIndex);
            await page.RunPageCommandsAsync(Alias, lastLineText: "remove_index", writeIndex: NewIndex);
            await page.RunPageCommandsAsync(OldIndex, lastLineText: "blocks.write", writeIndex: OldIndex);
            return new EndToEndResult(EndToEndCase.Description);
        });
    }

    private async Task RunPageCommandsAsync(string source, string lastLineText, string writeIndex)
    {
        await MustAsync($"es PUT {source}/_doc/1 {Book}");
        if (source != Alias) await MustAsync($"es PUT {source}/_alias/{Alias}");

        var beforeReindex = _lines[1..Array.IndexOf(_lines, LineWith("_reindex"))];
        foreach (var line in beforeReindex) await MustAsync(line.Replace(OldIndex, source));
        Assert.Contains("cluster_block_exception", (await RunInShellAsync(WriteCommand)).Output);
        Assert.Contains("Emma", await MustAsync($"es GET {Alias}/_search"));

        // The test images lack the reindex module, so the test copies the document itself.
        await MustAsync($"es PUT '{NewIndex}/_doc/1?refresh' {Book}");
        Assert.Contains("\"count\":1,", await MustAsync(LineWith("_count")));

        await MustAsync(LineWith(lastLineText));
        Assert.Contains($"\"_index\":\"{writeIndex}\"", await MustAsync(WriteCommand));
        await MustAsync($"es DELETE '{OldIndex},{NewIndex}?ignore_unavailable=true'");
    }

    private string LineWith(string text) => Assert.Single(_lines, line => line.Contains(text));

    private async Task<string> MustAsync(string line)
    {
        var run = await RunInShellAsync(line);
        Assert.True(run.ExitCode == 0, $"{line}\n{run.All}");
        return run.Output;
    }

    private Task<ProcessResult> RunInShellAsync(string line)
    {
        var shellFunction = LineWith("es()").Replace("CLUSTER", lab.Settings.ClusterName).Replace(":9200", $":{port}");
        return ProcessRun.RunAsync(ProcessRun.Start("sh", lab.Root, ["-c", $"{shellFunction}\n{line}"], null));
    }
}
