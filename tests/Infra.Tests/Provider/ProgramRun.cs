using System.Collections.Concurrent;
using Pulumi;
using Pulumi.Testing;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Export;

namespace Infra.Tests.Provider;

/// <summary>
/// Runs the Pulumi program, and records what the exported graph omits: resource options and the values that the mock generated.
/// </summary>
internal sealed class ProgramRun(InfraConfig config) : MockCloud(config), IMocks
{
    public InfraConfig Config { get; } = config;

    public ResourceGraph Graph { get; private set; } = null!;

    public ConcurrentDictionary<string, ResourceOptions> Options { get; } = new();

    /// <summary>The mock's values for each resource's id, ARN and other attributes that AWS would assign.</summary>
    public ConcurrentDictionary<string, Dictionary<string, string>> MockValues { get; } = new();

    public static async Task<ProgramRun> OfAsync(InfraConfig config)
    {
        Assert.Empty(config.Validate());
        var run = new ProgramRun(config);
        run.Graph = ResourceGraph.Parse(await GraphExport.ExportAsync(config, "dev", run.DefineAsync, run));
        return run;
    }

    async Task<(string? id, object state)> IMocks.NewResourceAsync(MockResourceArgs args)
    {
        var (id, state) = await NewResourceAsync(args);
        MockValues[args.Name!] = ((IReadOnlyDictionary<string, object>)state)
            .Where(pair => pair.Value is string && !args.Inputs.ContainsKey(pair.Key))
            .Prepend(new("id", id!))
            .ToDictionary(pair => pair.Key, pair => (string)pair.Value);
        return (id, state);
    }

    private Task<IDictionary<string, object?>> DefineAsync(ComponentResourceOptions options)
    {
        options.ResourceTransformations.Add(created =>
        {
            Options[created.Resource.GetResourceName()] = created.Options;
            return null;
        });
        return InfraProgram.DefineAsync(Config, options);
    }
}
