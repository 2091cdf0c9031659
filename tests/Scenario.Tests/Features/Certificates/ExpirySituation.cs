using Quorum.Scenarios.Interruptions;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>A command that restarts nodes or writes certificates, run in the last hour before the certificates expire.</summary>
internal sealed record ExpirySituation(string Name, string Command)
{
    private const string CreateShopLogin = "Application --application-name shop";

    private static readonly string[] InterruptionSituations = ["deploy", "rollback", "refresh-instances", "restart", "start-slots"];

    public static IReadOnlyList<ExpirySituation> All { get; } =
    [
        new("rotation", "RotateSecrets") { SetUp = lab => lab.MustAsync(CreateShopLogin) },
        new("rotation-resumed", "RotateSecrets --clients-restarted")
        {
            SetUp = async lab =>
            {
                await lab.MustAsync(CreateShopLogin);
                await lab.MustAsync("RotateSecrets");
            },
        },
        new("rotation-without-logins", "RotateSecrets"),
        .. InterruptionSituations.Select(Situations.FindByName)
            .Select(each => new ExpirySituation(each.Name, each.Command) { SetUp = each.SetUp }),
        HttpsSituation(),
    ];

    public Func<Lab, Task> SetUp { get; init; } = _ => Task.CompletedTask;

    public Func<Lab, Task> JustBeforeExpiry { get; init; } = _ => Task.CompletedTask;

    /// <summary>Whether the team's own HTTPS certificate expires instead of the nodes' certificates.</summary>
    public bool HttpsExpires { get; init; }

    public (string AdvicePhrase, Func<Lab, Task> Run)[] ManualSteps { get; init; } = [];

    private static ExpirySituation HttpsSituation()
    {
        TeamCa? ca = null;
        return new("https", "Deploy")
        {
            HttpsExpires = true,
            SetUp = async lab =>
            {
                ca = new(lab.Clock.Now);
                await StoreAsync(lab);
                lab.Set("InfraOptions", $"httpsCertificate={ClusterCertificates.HttpsParameter}");
                await lab.MustAsync("Deploy");
            },
            JustBeforeExpiry = StoreAsync,
            ManualSteps = [("store a new certificate", lab => ClusterCertificates.StoreHttpsAsync(lab, new(lab.Clock.Now), days: 90))],
        };

        Task StoreAsync(Lab lab) => ClusterCertificates.StoreHttpsAsync(lab, ca!, days: 90);
    }
}
