using Quorum.Foundation;
using Quorum.Running;

namespace Quorum.Moving;

/// <summary>Why one index or alias cannot come, and what to do about it.</summary>
internal sealed record Obstacle(string Index, string What, Remedy Remedy) : Problem(What, Remedy)
{
    public static Remedy Reindex => "reindex it into a new index on the old cluster, and take a new snapshot";

    public static Remedy AddToImage =>
        $"if it needs a plugin or a word list, add that to the image and {Advice.Deploy}; else change it on the old cluster";

    public static Remedy AddNodes =>
        $"add such nodes and {Advice.Deploy}, or change the setting on the old cluster and take a new snapshot";

    public static Remedy AddRoom => $"add nodes or larger volumes and {Advice.Deploy}";

    public static Remedy Delete(string index, string api = "") =>
        $"if nothing that it holds here is needed, delete it here: {Superuser.Curl("DELETE", $"{api}/{Uri.EscapeDataString(index)}")}";

    /// <summary>Chooses the remedy for what Elasticsearch has said about an index that it did not restore.</summary>
    public static Obstacle InWordsOfNode(string index, string said)
    {
        // After several attempts, the cause stands at the end of a long account of them.
        var cause = said.Split("Exception: ")[^1];
        return new(index, cause, RemedyFor());

        Remedy RemedyFor()
        {
            if (Has("filters [", "tier")) return AddNodes;
            if (Has("watermark")) return AddRoom;
            if (Has("analyz", "filter", "tokenizer", "_path", "mapp", "handler for type", "codec")) return AddToImage;
            if (Has("upgraded", "compatib", "archive")) return Reindex;
            return $"remove that cause; {Advice.Logs} may say more";
        }

        bool Has(params string[] words) => words.Any(word => said.Contains(word, StringComparison.OrdinalIgnoreCase));
    }
}
