using System.Text.Json;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Guards;

/// <summary>Builds small stacks without running the Pulumi program.</summary>
internal static class Stack
{
    public static ResourceGraph Of(params GraphResource[] resources) => StackState.Missing.Graph with { Resources = resources };

    /// <param name="inputs">The members of a JSON object, with single quotes.</param>
    public static GraphResource Resource(string type, string name, string inputs = "") =>
        new(type, name, $"urn::{name}", null, true, JsonElement.Parse($"{{{inputs}}}".Replace('\'', '"')), null, [], false);
}
