using Quorum.Scenarios.Failures;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>Scenarios in which a certificate has expired.</summary>
internal static class CertificateFailures
{
    private const string Runbook = "expired-certificate";
    private const string ExpiryMessage = @"problem: the nodes' certificates expired on \d{4}-\d\d-\d\d";

    private static readonly TimeSpan OverAYear = TimeSpan.FromDays(366);

    public static readonly FailureScenario[] All =
    [
        new("certificates", "the certificates of running nodes have expired", lab => lab.AdvanceTimeAsync(OverAYear))
        {
            Runbook = Runbook,
            ExpectedOutput = [ExpiryMessage, "RenewCertificates +Changed"],
            ForbiddenOutput = ["restart the applications"],
        },
        new("certificates-restarted", "nodes have restarted with expired certificates, and somebody deploys", async lab =>
        {
            await lab.AdvanceTimeAsync(OverAYear);
            await lab.StopAsync("es-a1", "es-b1");
            await lab.MustAsync("StartSlots");
        })
        {
            Runbook = Runbook,
            FirstCommand = "Deploy",
            ExpectedOutput = ["No slot was touched, because the nodes' certificates expired on", "RenewCertificates +Changed"],
        },
    ];
}
