using Quorum.Features.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>Advises what to do instead when a file has the name of a built-in Elasticsearch definition.</summary>
internal static class BuiltInNames
{
    /// <summary>Returns whether the definition is built into this Elasticsearch version. Needs no running cluster.</summary>
    public static bool Contains(Id id, Version version) => BuiltIns.Of(id.Kind.Api, version).ContainsKey(id.Name);

    /// <summary>
    /// Returns advice for a file in <c>cluster/</c> that has the name of a built-in definition. For names such as <c>logs</c>, the advice
    /// points to <c>logs@custom</c>, because Elasticsearch's built-in templates would ignore a definition that was merely renamed.
    /// </summary>
    public static Remedy RemedyFor(Id id)
    {
        var streamType = id.Name.Split('@', '-')[0];
        if (streamType is not ("logs" or "metrics" or "synthetics" or "traces")) return "choose another name";

        var component = $"cluster/{Kind.Component.Folder}/{streamType}@custom.json";
        if (id.Kind == Kind.Ilm)
            return $"choose another name for your policy. To make Elasticsearch's built-in {streamType} template use your policy, "
                + $"create or edit {component} and set index.lifecycle.name there";

        if (id.Kind == Kind.Pipeline)
            return $"name your pipeline {streamType}@custom, which the built-in pipeline calls";

        return $"put what you want to change into {component}, which the built-in template uses";
    }
}
