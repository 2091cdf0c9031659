using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>An application that keeps creating, changing, deleting and searching documents, and remembers what was acknowledged.</summary>
internal sealed class BookWriter(Lab lab, IEnumerable<string> existing)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<string, string> _versions = existing.Select(each => each.Split(' ')).ToDictionary(x => x[0], x => x[1]);
    private int _step;

    /// <summary>The acknowledged documents, in the form of <see cref="IndexScenario.SearchAsync"/>.</summary>
    public string[] Documents => [.. _versions.Select(each => $"{each.Key} {each.Value}").Order(StringComparer.Ordinal)];

    public int Acknowledged { get; private set; }

    public int Rejected { get; private set; }

    public async Task<LabRun> WhileAsync(Func<Task<LabRun>> command)
    {
        using var client = await PlainClient.OpenAsync(lab, slotIndex: 0);
        await WriteAsync(client);
        var running = command();
        while (!running.IsCompleted)
        {
            await WriteAsync(client);
            await lab.Clock.Delay(Pause, lab.Cancellation);
        }

        await WriteAsync(client);
        return await running;
    }

    private async Task WriteAsync(PlainClient client)
    {
        _step++;
        var isDeletion = _step % 5 == 0;
        var id = isDeletion ? _versions.Keys.Last() : _step % 3 == 0 ? _versions.Keys.First() : $"w{_step}";
        var path = $"/{IndexScenario.Alias}/_doc/{id}?refresh=true";
        var (isSuccess, text) = await client.TrySendAsync(isDeletion ? "DELETE" : "PUT", path, isDeletion ? null : """{"year":"2000"}""");
        if (!isSuccess)
        {
            Assert.Contains("cluster_block_exception", text);
            Rejected++;
        }
        else
        {
            Acknowledged++;
            if (isDeletion) _versions.Remove(id);
            else _versions[id] = $"v{JsonNode.Parse(text)!["_version"]}";
        }

        foreach (var expression in (string[])[IndexScenario.Alias, $"{IndexScenario.Alias}*"])
            Assert.Equal(_versions.Count, (int)(await client.GetAsync($"/{expression}/_count"))["count"]!);
    }
}
