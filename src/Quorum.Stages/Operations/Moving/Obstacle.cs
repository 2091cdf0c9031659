using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>Why an index or alias cannot be moved, and what to do about it.</summary>
internal sealed record Obstacle(string Index, string What, Remedy Remedy) : Problem(What, Remedy)
{
    public static Remedy ReindexRemedy => "reindex it into a new index on the old cluster, and take a new snapshot";

    public static Remedy AddToImageRemedy =>
        $"if the index needs a plugin or a word list, add that to the image and run {Advice.Deploy}; "
            + $"otherwise change the index on the old cluster";

    public static Remedy AddNodesRemedy =>
        $"add matching nodes and run {Advice.Deploy}, "
            + $"or change the index's allocation settings on the old cluster and take a new snapshot";

    public static Remedy AddCapacityRemedy => $"add nodes or larger volumes and run {Advice.Deploy}";

    public static Remedy DeleteRemedy(string index, string pathPrefix = "") =>
        $"if you do not need the data that this cluster has under that name, delete it before you run MoveIn again: "
            + $"{Superuser.Curl("DELETE", $"{pathPrefix}/{Uri.EscapeDataString(index)}")}";

    /// <summary>Creates an obstacle from Elasticsearch's restore error, with a remedy that fits the error.</summary>
    public static Obstacle FromRestoreError(string index, string error)
    {
        // After several failed attempts, Elasticsearch's message is long and has the root cause at its end.
        var cause = error.Split("Exception: ")[^1];
        return new(index, cause, RemedyFor());

        Remedy RemedyFor()
        {
            if (ErrorContains("filters [", "tier")) return AddNodesRemedy;
            if (ErrorContains("watermark")) return AddCapacityRemedy;
            if (ErrorContains("analyz", "filter", "tokenizer", "_path", "mapp", "handler for type", "codec")) return AddToImageRemedy;
            if (ErrorContains("upgraded", "compatib", "archive")) return ReindexRemedy;
            return $"fix the reported cause; for more details, run {Advice.Logs}";
        }

        bool ErrorContains(params string[] phrases) => phrases.Any(word => error.Contains(word, StringComparison.OrdinalIgnoreCase));
    }
}
