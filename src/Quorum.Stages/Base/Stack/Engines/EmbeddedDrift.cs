using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Engines;

/// <summary>Imitates how Pulumi and its AWS provider handle a resource that was changed outside the stack.</summary>
internal static class EmbeddedDrift
{
    /// <summary>
    /// Returns a resource's inputs as a refresh would read them, leaving out the tags and changes that Pulumi is told to ignore.
    /// </summary>
    public static JsonElement RefreshedInputs(GraphResource saved, GraphResource live, List<string> ignoredTags)
    {
        if (JsonElement.DeepEquals(saved.Inputs, live.Inputs)) return live.Inputs;

        var inputs = JsonObject.Create(live.Inputs)!;
        foreach (var name in saved.IgnoreChanges ?? []) CopyInput(name, saved, inputs);

        var ignored = StackTags.KeysIn(live.Inputs).Where(key => ignoredTags.Exists(pattern => TagRules.Covers(pattern, key)));
        StackTags.Remove(inputs, ignored);
        return JsonSerializer.SerializeToElement(inputs);
    }

    /// <summary>
    /// Returns a resource as the state has it after a read. Tags of others go only into its outputs, unless this is an import's first read.
    /// </summary>
    public static GraphResource WithRefreshedValues(GraphResource saved, JsonElement refreshedValues)
    {
        if (saved is { IsAdopted: true, Outputs: null }) return saved with { Inputs = refreshedValues, Outputs = refreshedValues };

        var foreignKeys = StackTags.KeysIn(refreshedValues).Except(StackTags.KeysIn(saved.Inputs)).ToList();
        return saved with
        {
            Inputs = WithoutTags(refreshedValues, foreignKeys),
            Outputs = foreignKeys is [] && !saved.IsAdopted ? null : refreshedValues
        };
    }

    /// <summary>Returns a resource with the values that the provider compares with the program, which are its outputs.</summary>
    public static GraphResource WithOutputsAsInputs(GraphResource saved) =>
        saved.Outputs is { } outputs ? saved with { Inputs = outputs, Outputs = null } : saved;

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
    public static GraphResource AsUpdated(GraphResource saved, GraphResource live, GraphResource wanted)
    {
        var inputs = JsonObject.Create(wanted.Inputs)!;
        foreach (var name in (wanted.IgnoreChanges ?? []).Where(HasDrifted)) CopyInput(name, live, inputs);

        var declared = StackTags.KeysIn(saved.Inputs).Concat(StackTags.KeysIn(wanted.Inputs));
        foreach (var key in StackTags.KeysIn(live.Inputs).Except(declared))
        {
            var value = live.Tag(key);
            if (inputs["tags"] is JsonArray list) list.Add(new JsonObject { ["key"] = key, ["value"] = value });
            else (inputs["tags"] ??= new JsonObject())[key] = value;
        }

        return wanted with { Inputs = JsonSerializer.SerializeToElement(inputs) };

        bool HasDrifted(string name) =>
            saved.Input(name) is { } before && live.Input(name) is { } liveValue && !JsonElement.DeepEquals(before, liveValue);
    }

    private static void CopyInput(string name, GraphResource from, JsonObject to)
    {
        if (from.Input(name) is { } value) to[name] = JsonSerializer.SerializeToNode(value);
    }
}
