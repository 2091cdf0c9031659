using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>New passwords, then new certificates of a new CA in two rolls. A run that was ended goes on where it was.</summary>
public sealed class RotateSecrets(StageContext context, ProvisionedCluster cluster)
{
    /// <returns>With the second roll.</returns>
    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var clock = context.Clock;
        var rolled = new RolledCluster(Report: null, Before: null, Proof: null);
        var started = clock.Now;
        var deployed = new DeployedImages(context.Aws.Ecs, context.Aws.Ssm, context.Settings);
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var (image, version) = await deployed.SingleAsync(cancellation);
        await cluster.Material.RequireCertificatesAsync(cancellation);
        var (store, names) = (cluster.Secrets, cluster.SecretNames);
        var nodes = await cluster.NodesAsync(cancellation);
        var users = new ClusterUsers(store, names, new LoginReader(store, names), login => cluster.Connect(login, nodes));

        progress.Report(new("passwords", "rotating"));
        var rotated = string.Join(", ", await users.RotateAsync(cancellation));
        progress.Report(new("passwords", "rotated", Detail: rotated));

        var rotation = new CertificateRotation(store, names, cluster.Infra, cluster.Material, RollAsync, clock)
        {
            ClientsRestarted = context.Settings.ClientsRestarted,
        };
        var until = await rotation.RunAsync(cancellation);
        // Whoever read the former users' passwords had at least a roll's time to finish.
        await users.RetireAsync(cancellation);
        cluster.ForgetLogins();
        var outcome = until is null ? WaitsForClients(rotated) : StageOutcome.Changed(
            nameof(RotateSecrets),
            $"new passwords of {rotated}; new certificates until {until:yyyy-MM-dd}",
            ("Passwords", rotated),
            ("Certificates", $"of a new CA, until {until:yyyy-MM-dd}"),
            ("Rolls", "trust, then certificates"));
        return new(outcome with { Started = started }, rolled);

        async Task RollAsync(string what, CancellationToken stop)
        {
            progress.Report(new("certificates", what));
            cluster.ForgetLogins();
            var goal = await cluster.Site.GoalAsync(image, version, register: true, stop);
            var policy = RollPolicies.For(context.Settings);
            var run = await new ProvedRoll(context, cluster).RunAsync(nameof(RollService), goal, policy, progress, stop);
            rolled = run.Value;
        }
    }

    private static StageOutcome WaitsForClients(string rotated) => StageOutcome.Changed(
        nameof(RotateSecrets),
        $"new passwords of {rotated}; the new CA is published",
        ("Passwords", rotated),
        (StageOutcome.Warning, "the certificates are not renewed yet: running applications know only the old CA")) with
    {
        Next = ["restart the applications, then ./build.sh RotateSecrets --clients-restarted"],
    };

    /// <summary>What <see cref="RunAsync"/> would do; changes nothing.</summary>
    public async Task<StageOutcome> PreviewAsync(CancellationToken cancellation)
    {
        var state = await cluster.Material.StateAsync(cancellation)
            ?? throw new StageException("This cluster has no certificates to rotate.", "./build.sh Deploy forms it, with them");
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var certificates = state.Step switch
        {
            null => "make a new CA, roll to trust both, roll to new certificates",
            RotationStep.Trust => "resume: finish the roll to trust both CAs, then roll to new certificates",
            _ => "resume: finish the roll to new certificates",
        };
        var users = string.Join(", ", ClusterRoles.All.Select(each => each.Role.Name));
        return StageOutcome.Planned(
            nameof(RotateSecrets),
            $"would give new passwords to {LoginReader.Superuser} and {users}; would {certificates}; would drop the former CA and users");
    }
}
