using System.Collections.Concurrent;
using Pulumi.Testing;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.Provisioning;

namespace Infra.Tests;

/// <summary>Notes what the program looks up. A test may give the answers.</summary>
/// <param name="answer">Null leaves a lookup to the usual mock.</param>
internal sealed class LookedUpAccount(InfraConfig config, Func<MockCallArgs, object?>? answer = null) : MockCloud(config)
{
    private readonly InfraConfig _config = config;

    public ConcurrentQueue<MockCallArgs> Lookups { get; } = new();

    public async Task<ResourceGraph> GraphAsync() =>
        ResourceGraph.Parse(await GraphExport.ExportAsync(_config, "dev", options => InfraProgram.DefineAsync(_config, options), this));

    public override async Task<object> CallAsync(MockCallArgs args)
    {
        Lookups.Enqueue(args);
        return answer?.Invoke(args) ?? await base.CallAsync(args);
    }
}
