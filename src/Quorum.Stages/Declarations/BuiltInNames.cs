using Quorum.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Declarations;

/// <summary>Says how to get what a file with the name of a built-in definition was meant to do.</summary>
internal static class BuiltInNames
{
    /// <summary>Tells without a cluster whether every new one of this version has the definition.</summary>
    public static bool Has(Id id, Version version) => BuiltIns.Of(id.Kind.Api, version).ContainsKey(id.Name);

    /// <summary>Another name alone does not help, because the built-in templates would not use the new one.</summary>
    public static Remedy RemedyFor(Id id)
    {
        var signal = id.Name.Split('@', '-')[0];
        if (signal is not ("logs" or "metrics" or "synthetics" or "traces")) return "choose another name";

        var component = $"cluster/{Kind.Component.Folder}/{signal}@custom.json";
        if (id.Kind == Kind.Ilm)
            return $"choose another name, and set index.lifecycle.name to it in {component}";

        if (id.Kind == Kind.Pipeline)
            return $"name it {signal}@custom, which the built-in pipeline calls";

        return $"put what you want to change into {component}, which the built-in template uses";
    }
}
