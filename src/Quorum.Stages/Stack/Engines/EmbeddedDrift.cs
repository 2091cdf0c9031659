using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Infra.Config;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Engines;

/// <summary>Imitates how Pulumi and its AWS provider handle a resource that was changed outside the stack.</summary>
internal static class EmbeddedDrift
{
    /// <summary>
    /// Returns a resource's inputs as a refresh would read them, leaving out the tags and changes that Pulumi is told to ignore.
    /// </summary>
    public static JsonElement AsRefreshed(GraphResource known, GraphResource inTheAccount, List<string> ignoredTags)
    {
        if (JsonElement.DeepEquals(known.Inputs, inTheAccount.Inputs)) return inTheAccount.Inputs;

        var inputs = JsonObject.Create(inTheAccount.Inputs)!;
        foreach (var name in known.IgnoreChanges ?? []) Copy(name, known, inputs);

        var ignored = StackTags.KeysIn(inTheAccount.Inputs).Where(key => ignoredTags.Exists(pattern => TagRules.Covers(pattern, key)));
        StackTags.Remove(inputs, ignored);
        return JsonSerializer.SerializeToElement(inputs);
    }

    /// <summary>
    /// Returns a resource as the state has it after a read. Tags of others go only into its outputs, unless this is an import's first read.
    /// </summary>
    public static GraphResource AsSaved(GraphResource known, JsonElement seen)
    {
        if (known is { IsAdopted: true, Outputs: null }) return known with { Inputs = seen, Outputs = seen };

        var ofOthers = StackTags.KeysIn(seen).Except(StackTags.KeysIn(known.Inputs)).ToList();
        return known with { Inputs = WithoutTags(seen, ofOthers), Outputs = ofOthers is [] && !known.IsAdopted ? null : seen };
    }

    /// <summary>Returns a resource with the values that the provider compares with the program, which are its outputs.</summary>
    public static GraphResource AsCompared(GraphResource known) =>
        known.Outputs is { } outputs ? known with { Inputs = outputs, Outputs = null } : known;

    public static JsonElement WithoutTags(JsonElement values, IReadOnlyList<string> keys)
    {
        if (keys.Count == 0) return values;

        var copy = JsonObject.Create(values)!;
        return StackTags.Remove(copy, keys) ? JsonSerializer.SerializeToElement(copy) : values;
    }

    /// <summary>
    /// Returns a resource as it will be in the account after an update. For example, a tag that somebody added by hand survives, because
    /// Pulumi's provider removes only values that are in the Pulumi state.
    /// </summary>
    public static GraphResource AsUpdated(GraphResource known, GraphResource inTheAccount, GraphResource wanted)
    {
        var inputs = JsonObject.Create(wanted.Inputs)!;
        foreach (var name in (wanted.IgnoreChanges ?? []).Where(HasDrifted)) Copy(name, inTheAccount, inputs);

        var declared = StackTags.KeysIn(known.Inputs).Concat(StackTags.KeysIn(wanted.Inputs));
        foreach (var key in StackTags.KeysIn(inTheAccount.Inputs).Except(declared))
        {
            var value = inTheAccount.Tag(key);
            if (inputs["tags"] is JsonArray list) list.Add(new JsonObject { ["key"] = key, ["value"] = value });
            else (inputs["tags"] ??= new JsonObject())[key] = value;
        }

        return wanted with { Inputs = JsonSerializer.SerializeToElement(inputs) };

        bool HasDrifted(string name) =>
            known.Input(name) is { } before && inTheAccount.Input(name) is { } now && !JsonElement.DeepEquals(before, now);
    }

    private static void Copy(string name, GraphResource from, JsonObject to)
    {
        if (from.Input(name) is { } value) to[name] = JsonSerializer.SerializeToNode(value);
    }
}
