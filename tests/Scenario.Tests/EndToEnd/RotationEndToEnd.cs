using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Scenarios.Failures;
using static Quorum.Scenarios.Features.Certificates.ClusterCertificates;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Tests complete CA rotations on real nodes. The previous CA's key is missing, and the previous certificates expire during the rotation.
/// </summary>
internal static class RotationEndToEnd
{
    private const string ResumeCommand = "RotateSecrets --clients-restarted";

    /// <summary>A certificate lifetime that is long enough to restart the nodes, roll the first slot and run the client samples.</summary>
    private static readonly TimeSpan ValidityUntilSecondRoll = TimeSpan.FromMinutes(6);

    /// <summary>
    /// A certificate lifetime that is long enough to restart the nodes. On a slow machine, the certificates expire before the nodes have
    /// joined.
    /// </summary>
    private static readonly TimeSpan ValidityUntilPause = TimeSpan.FromMinutes(2);

    public static readonly EndToEndTest[] All =
    [
        new("rotation-cluster", "three nodes form one cluster", DeployAsync),
        new("rotation-cut", "Elastic's clients get through a rotation whose former certificates expire in its second roll", InterruptAsync),
        new("rotation-paused", "certificates expire while a rotation waits for the applications, which keep its CA", PauseAsync),
    ];

    private static async Task<EndToEndResult> DeployAsync(Lab lab)
    {
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        return new($"{Lab.BookCount} documents");
    }

    private static async Task<EndToEndResult> InterruptAsync(Lab lab)
    {
        using var clients = new ElasticClients(lab);
        await clients.SetUpAsync();
        var pausedRun = await lab.MustAsync("RotateSecrets");
        Assert.Contains("must load every certificate", pausedRun.Output);
        Assert.Equal(Slots.Length, await clients.CountReachableNodesAsync());

        var expiresAt = await ShortenWithoutKeyAsync(lab, ValidityUntilSecondRoll);
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.False((await lab.RunAsync(ResumeCommand, interruptAt: " rejoined and recovered")).Succeeded);
        await lab.RunAsync("StartSlots");
        await lab.UntilAsync(Lab.IsGreenAndComplete);

        // Some nodes now have a certificate from the new CA, and the others from the previous CA.
        Assert.Equal(Slots.Length - 1, await clients.CountReachableNodesAsync());
        await clients.RestartAsync();
        Assert.Equal(Slots.Length, await clients.CountReachableNodesAsync());

        var followedCommands = await ExpireAndFollowAsync(lab, expiresAt);
        Assert.Equal(Slots.Length, await clients.CountReachableNodesAsync());
        return new($"{followedCommands}; the samples in Python, Node and .NET reach all nodes with one restart");
    }

    private static async Task<EndToEndResult> PauseAsync(Lab lab)
    {
        await lab.MustAsync("Application --application-name shop");
        await lab.MustAsync("RotateSecrets");
        var caPem = await lab.OnClusterAsync(async cluster => (await cluster.LoginAsync(ClusterUse.Admin, lab.Cancellation))!.CaPem);

        var followedCommands = await ExpireAndFollowAsync(lab, await ShortenWithoutKeyAsync(lab, ValidityUntilPause));

        var count = await lab.OnClusterAsync(async cluster =>
        {
            var login = (await cluster.LoginAsync(ClusterUse.Admin, lab.Cancellation))! with { CaPem = caPem };
            var nodes = await cluster.NodesAsync(lab.Cancellation);
            using var application = new HttpClient(cluster.Connections.CreateHandler(login)) { BaseAddress = nodes[0] };
            return await CountAsync(application);
        });
        Assert.Equal(Lab.BookCount, count);
        return new($"{followedCommands}: {count} documents, read with the CAs of the pause");
    }

    private static async Task<DateTimeOffset> ShortenWithoutKeyAsync(Lab lab, TimeSpan remainingValidity)
    {
        var expiresAt = await ShortenValidityAsync(lab, remainingValidity);
        await DeleteCaKeyAsync(lab);
        return expiresAt;
    }

    private static async Task<string> ExpireAndFollowAsync(Lab lab, DateTimeOffset expiresAt)
    {
        if (expiresAt > lab.Clock.Now) await lab.Clock.Delay(expiresAt.AddSeconds(1) - lab.Clock.Now, lab.Cancellation);

        Assert.Equal(["RenewCertificates"], PrintedAdvice.First((await lab.RunAsync(ResumeCommand)).Output)?.Commands);
        Assert.Contains("problem: the nodes' certificates expired on", (await lab.RunAsync("Status")).Output);

        var followedCommands = await new SimulatedOperator(lab, new("expired", "the certificates have expired", _ => Task.CompletedTask))
            .FollowAdviceAsync();

        Assert.Null((await lab.OnClusterAsync(cluster => cluster.Secrets.Material.StateAsync(lab.Cancellation)))!.Step);
        Assert.All(await ExpiriesAsync(lab), each => Assert.True(each > expiresAt.AddDays(364)));
        return string.Join(" → ", followedCommands);
    }
}
