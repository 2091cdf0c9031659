using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Text;
using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Known;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Validates a synonym set.</summary>
internal sealed class SynonymsReview(SourceFile file, FieldCheck fields)
{
    public const string Fields = "synonyms_set[]! count:natural";

    private const int MaxRules = ElasticsearchClient.SynonymPagingLimit;

    public void Check(JsonObject body)
    {
        var rules = body["synonyms_set"]!.AsArray();
        if (rules.Count > MaxRules) file.Refuse(rules, $"the synonym set has more than {MaxRules} rules", "split it into several files");

        // Refuse a file that was pasted from an incomplete GET /_synonyms response, which has only ten rules by default. Applying the file
        // would delete all other rules of the set.
        if (body.Remove("count", out var count) && EsValue.Number($"{count}") > rules.Count)
            file.Refuse(
                body,
                $"this file is a pasted GET response that has only {rules.Count} of {count} rules, so the other rules would be lost",
                $"request the synonym set again with ?size={MaxRules} and paste that response; "
                    + $"or, to keep only the rules in this file, delete the count field");

        var ids = new HashSet<string>();
        var wellFormed = rules.Where(rule => fields.Check(rule, "a rule", "id:text synonyms:text!")).OfType<JsonNode>().ToList();
        foreach (var rule in wellFormed) rule["synonyms"] = TextFile.WithPlainSpaces($"{rule["synonyms"]}");
        file.CheckSynonyms(wellFormed);
        foreach (var rule in wellFormed)
        {
            if (!SynonymRules.IsValid($"{rule["synonyms"]}"))
                file.Refuse(rule, "the rule has a blank term, or more than one \"=>\" operator", "write a rule such as \"tv, television\"");
            if (rule["id"] is { } id && !ids.Add($"{id}"))
                file.Refuse(rule, "an earlier rule has this id, and would be overwritten", "choose another id, or omit the id");
        }
    }
}
