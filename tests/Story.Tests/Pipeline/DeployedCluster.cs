using Quorum.Foundation;

namespace Quorum.Pipeline.Tests;

/// <summary>A deployed cluster of one slot a zone. Tests share it one after the other, in any order; each leaves it well.</summary>
public sealed class DeployedCluster : IAsyncLifetime
{
    internal Deployment Deployment { get; } = new(slotsPerZone: 1);

    /// <summary>What the stages of the first deployment said.</summary>
    internal IReadOnlyDictionary<string, StageOutcome> First { get; private set; } = null!;

    public async ValueTask InitializeAsync() => (First, _) = await Deployment.DeployAsync();

    public ValueTask DisposeAsync() => Deployment.DisposeAsync();
}

/// <summary>For tests that take a part of it away.</summary>
[CollectionDefinition]
public sealed class MortalCluster : ICollectionFixture<DeployedCluster>;
