using Quorum.Scenarios.Failures;
using static Quorum.Scenarios.Features.Certificates.ClusterCertificates;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Tests real nodes whose certificates expire within minutes.</summary>
internal static class CertificateEndToEnd
{
    /// <summary>The certificates' lifetime. The nodes must form a cluster before the certificates expire.</summary>
    private static readonly TimeSpan ShortValidity = TimeSpan.FromMinutes(3);

    public static readonly EndToEndTest[] All =
    [
        new("certificates-renewed", "Deploy renews the certificates under a client that keeps its CA file", RenewAsync),
        new("certificates-expired", "printed commands lead out when the certificates of running nodes expire", ExpireAsync),
        new("certificates-restarted", "printed commands lead out when nodes have restarted with expired certificates", RestartAsync),
    ];

    private static async Task<EndToEndResult> RenewAsync(Lab lab)
    {
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        using var application = await lab.HttpAsync();
        var oldExpiry = await ShortenValidityAsync(lab, TimeSpan.FromHours(1));
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.All(await ExpiriesAsync(lab), expiresAt => Assert.Equal(oldExpiry, expiresAt));

        var clientResults = await new ExternalClients(lab, application).ObserveDuringAsync(() => lab.MustAsync("Deploy"));

        Assert.True(clientResults is { Acknowledged: > 0, Lost: 0, RedPolls: 0 }, $"{clientResults}");
        Assert.All(await ExpiriesAsync(lab), expiresAt => Assert.True(expiresAt > oldExpiry.AddDays(364)));
        return new($"{clientResults}");
    }

    private static async Task<EndToEndResult> ExpireAsync(Lab lab)
    {
        var expiresAt = await ShortenValidityAsync(lab, ShortValidity);
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        await lab.Clock.Delay(expiresAt.AddSeconds(1) - lab.Clock.Now, lab.Cancellation);
        return await RecoverAsync(lab);
    }

    private static async Task<EndToEndResult> RestartAsync(Lab lab)
    {
        await ShortenValidityAsync(lab, -ShortValidity);
        return await RecoverAsync(lab);
    }

    private static async Task<EndToEndResult> RecoverAsync(Lab lab)
    {
        using var application = await lab.HttpAsync();
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => CountAsync(application));
        var reason = refused.GetBaseException().Message;
        Assert.Contains("the node's certificate expired on", reason);

        var followedCommands = await new SimulatedOperator(lab, new("expired", "the certificates have expired", _ => Task.CompletedTask))
            .FollowAdviceAsync();

        Assert.Contains("RenewCertificates", followedCommands);
        Assert.Equal(Lab.BookCount, await CountAsync(application));
        return new($"{reason}; {string.Join(" → ", followedCommands)}: {Lab.BookCount} documents, read with the former CA file");
    }
}
