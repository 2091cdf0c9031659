using System.Collections;

namespace Quorum.Foundation;

/// <summary>The only reader of environment variables. <c>src/BannedSymbols.txt</c> forbids others, which could disagree.</summary>
internal static class RunEnvironment
{
    /// <summary>Returns a variable of the current run, or null if it is not set.</summary>
    public static string? Get(string name) => Invocation.Current is { } run ? run.GetVariable(name) : GetFromProcess(name);

#pragma warning disable RS0030 // This is the one place that may read the environment.
    public static string? GetFromProcess(string name) => Environment.GetEnvironmentVariable(name);

    /// <summary>Returns all variables of this process.</summary>
    public static Dictionary<string, string> OfProcess() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(each => $"{each.Key}", each => $"{each.Value}");
#pragma warning restore RS0030
}
