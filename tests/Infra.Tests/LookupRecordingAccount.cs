using System.Collections.Concurrent;
using Pulumi.Testing;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Export;

namespace Infra.Tests;

/// <summary>A mock account that records the Pulumi program's lookups. A test can supply their results.</summary>
/// <param name="respond">Returns the result of a lookup, or null to use the default mock's result.</param>
internal sealed class LookupRecordingAccount(InfraConfig config, Func<MockCallArgs, object?>? respond = null) : MockCloud(config)
{
    private readonly InfraConfig _config = config;

    public ConcurrentQueue<MockCallArgs> Lookups { get; } = new();

    public async Task<ResourceGraph> GraphAsync() =>
        ResourceGraph.Parse(await GraphExport.ExportAsync(_config, "dev", options => InfraProgram.DefineAsync(_config, options), this));

    public override async Task<object> CallAsync(MockCallArgs args)
    {
        Lookups.Enqueue(args);
        return respond?.Invoke(args) ?? await base.CallAsync(args);
    }
}
