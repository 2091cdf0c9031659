using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Quorum.Rollout.Observing;

internal enum SettingSource { Default, File, Persistent, Transient }

/// <summary>A cluster setting's value, and where it was set.</summary>
internal sealed record SettingValue(string Name, string Value, SettingSource Source)
{
    /// <summary>The part of a request to <c>/_cluster/settings</c> in which a new value takes effect.</summary>
    public string Scope => Source == SettingSource.Transient ? "transient" : "persistent";

    /// <summary>Returns the body of the request to <c>/_cluster/settings</c> that ends this value's effect.</summary>
    /// <param name="normalValue">The value that overrides a node's own, which no request can remove.</param>
    public string ResetBody(string normalValue) =>
        new JsonObject { [Scope] = new JsonObject { [Name] = Source <= SettingSource.File ? normalValue : null } }.ToJsonString();

    public string ResetRequest(string normalValue) => $"PUT /_cluster/settings {ResetBody(normalValue)}";

    public override string ToString() =>
        Source == SettingSource.File ? $"{Name} = {Value} in elasticsearch.yml" : $"{Scope} {Name} = {Value}";
}

/// <summary>The places in which somebody can set a cluster setting. Names are full names, and lists are joined by commas.</summary>
internal sealed record SettingLayers
{
    public static readonly SettingLayers Empty = new();

    public IReadOnlyDictionary<string, string> Transient { get; init; } = ImmutableDictionary<string, string>.Empty;

    public IReadOnlyDictionary<string, string> Persistent { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>One node's own settings, from its <c>elasticsearch.yml</c> and its environment.</summary>
    public IReadOnlyDictionary<string, string> File { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Returns the value that Elasticsearch applies, or null if nobody has set one.</summary>
    public SettingValue? Find(string name)
    {
        if (Transient.TryGetValue(name, out var value)) return new(name, value, SettingSource.Transient);
        if (Persistent.TryGetValue(name, out value)) return new(name, value, SettingSource.Persistent);

        return File.TryGetValue(name, out value) ? new(name, value, SettingSource.File) : null;
    }

    public IEnumerable<SettingValue> InEffect() => Transient.Keys.Union(Persistent.Keys).Union(File.Keys).Select(name => Find(name)!);
}
