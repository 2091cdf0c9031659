using System.Collections;
using System.Reflection;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;

namespace Quorum.Scenarios.Base.Cluster;

/// <summary>Smoke and Status read in parallel, and all their reads share one <see cref="ProvisionedCluster"/>.</summary>
public sealed class ParallelReadTests : LabScenario
{
    private const int Threads = 8, Rounds = 20;

    [Fact]
    [NeedsProcess("real threads")]
    public async Task Cluster_ReadByManyThreads_GivesAllTheSameLogin()
    {
        for (var round = 0; round < Rounds; round++)
        {
            var logins = await Lab.OnClusterAsync(ReadOnThreadsAsync);

            Assert.All(logins, login => Assert.Same(logins[0], login));
        }

        await Lab.MustAsync("Smoke");
    }

    /// <summary>Finds every shared collection that is not thread-safe by reflection, because a test rarely triggers a race.</summary>
    [Fact]
    [FromNothing]
    public void Collections_ThatTheReadsOfAClusterShare_AreConcurrentOrKnownToBeSafe()
    {
        string[] guardedByLock =
        [
            "AwsClients._created", "BastionLookup._silent", "ClusterConnections._sharedInvokers", "SessionTunnels._tunnelsByHost",
            "SessionTunnels._startedTunnels",
            "TunnelOutages._outagesByHost", "Facts._cache",
        ];
        string[] replacedButNeverChanged = ["EcsClusterReader._stoppedTasks"];
        string[] notUsedByReads = ["SettingsOrigin.UsedConsent", "StageContext.ListedRemovals"];

        var nonConcurrent = UnsafeCollectionsIn(typeof(ProvisionedCluster), seen: []);

        var unknown = nonConcurrent.Except([.. guardedByLock, .. replacedButNeverChanged, .. notUsedByReads]).ToList();
        Assert.True(unknown is [], $"Make these thread-safe:\n{string.Join('\n', unknown)}");
    }

    private static IEnumerable<string> UnsafeCollectionsIn(Type type, HashSet<Type> seen)
    {
        if (!seen.Add(type)) return [];

        var fromTypeArguments = type.GenericTypeArguments.SelectMany(argument => UnsafeCollectionsIn(argument, seen));
        if (type.Assembly != typeof(ProvisionedCluster).Assembly) return fromTypeArguments;

        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic);
        var ownFields = fields.Where(field => IsUnsafeCollection(field.FieldType))
            .Select(field => $"{type.Name}.{field.Name.TrimStart('<').Split('>')[0]}");
        return [.. ownFields, .. fromTypeArguments, .. fields.SelectMany(field => UnsafeCollectionsIn(field.FieldType, seen))];
    }

    private static bool IsUnsafeCollection(Type type) =>
        type is { IsClass: true, Namespace: "System.Collections.Generic" } && type.IsAssignableTo(typeof(IEnumerable));

    private async Task<ClusterLogin[]> ReadOnThreadsAsync(ProvisionedCluster cluster)
    {
        using var start = new Barrier(Threads);
        var reads = Enumerable.Range(0, Threads).Select(_ => Task.Factory.StartNew(ReadAsync, TaskCreationOptions.LongRunning).Unwrap());
        return await Task.WhenAll(reads);

        async Task<ClusterLogin> ReadAsync()
        {
            start.SignalAndWait(Lab.Cancellation);
            var login = await cluster.LoginAsync(ClusterUse.Deploy, Lab.Cancellation);
            var observed = await cluster.ObserveAsync(Lab.Cancellation);

            Assert.All(observed.Ecs.Slots, service => Assert.True(service.Exists));
            Assert.NotNull(login);
            return login;
        }
    }
}
