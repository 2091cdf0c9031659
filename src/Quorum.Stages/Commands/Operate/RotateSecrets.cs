using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>Renews all passwords and certificates.</summary>
internal sealed record RotateSecretsCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override async Task<StageOutcome> PreviewAsync(CommandRun run) =>
        await new RotateSecrets(run.Context, await run.ClusterAsync()).PreviewAsync(run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await new RotateSecrets(run.Context, await run.ClusterAsync()).RunAsync(run.Progress, run.Cancellation));
}

/// <summary>New passwords, then new certificates of a new CA in three rolls. A run that was ended goes on where it was.</summary>
public sealed class RotateSecrets(StageContext context, ProvisionedCluster cluster)
{
    /// <returns>With the last roll.</returns>
    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var rolled = new RolledCluster(Report: null, Before: null, Proof: null);
        var started = context.Clock.Now;
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var (image, version) = await context.DeployedImages.SingleAsync(cancellation);
        await cluster.Secrets.Material.RequireCertificatesAsync(cancellation);
        var nodes = await cluster.NodesAsync(cancellation);
        var users = cluster.Secrets.Users(login => cluster.Connect(login, nodes));

        var kibana = cluster.Kibana;
        if (kibana is not null) await kibana.AddTokenAsync(cancellation);

        progress.Report(new("passwords", "rotating"));
        var rotated = string.Join(", ", await users.RotateAsync(cancellation));
        progress.Report(new("passwords", "rotated", Detail: rotated));

        var rotation = new CertificateRotation(
            cluster.Secrets.Store, cluster.Secrets.Names, cluster.Infra, cluster.Secrets.Material, RollAsync, context.Clock)
        {
            ClientsRestarted = context.Settings.ClientsRestarted,
        };
        var until = await rotation.RunAsync(cancellation);
        // Whoever read the former users' passwords had at least a roll's time to finish.
        await users.RetireAsync(cancellation);
        cluster.ForgetLogins();
        if (kibana is not null) await kibana.RenewAsync(progress, cancellation);
        var outcome = until is null ? WaitsForClients(rotated) : StageOutcome.Changed(
            nameof(RotateSecrets),
            $"new passwords of {rotated}; new certificates until {until:yyyy-MM-dd}",
            ("Passwords", rotated),
            ("Rescue login", "new, on every node"),
            ("Certificates", $"of a new CA, until {until:yyyy-MM-dd}"),
            ("Former CA", "no node trusts it"),
            ("Rolls", "trust both CAs, new certificates, trust only the new CA"));
        if (kibana is not null) outcome = outcome.With("Kibana", "a new service token; its encryption keys stay");
        return new(outcome with { Started = started }, rolled);

        async Task RollAsync(string what, CancellationToken stop)
        {
            progress.Report(new("certificates", what));
            cluster.ForgetLogins();
            var goal = await cluster.Site.GoalAsync(image, version, register: true, stop);
            var policy = RollPolicies.For(context.Settings);
            var run = await new ProvedRoll(context, cluster).RunAsync(nameof(RollService), goal, policy, progress, stop);
            rolled = run.Value;
            // Kibana must trust the new CA before the second roll, and forgets the old one after the third.
            if (kibana is not null) await kibana.RenewAsync(progress, stop);
        }
    }

    private static StageOutcome WaitsForClients(string rotated) => StageOutcome.Changed(
        nameof(RotateSecrets),
        $"new passwords of {rotated}; the new CA is published",
        ("Passwords", rotated),
        (StageOutcome.Warning, "the certificates are not renewed yet: running applications know only the old CA")) with
    {
        Next = [$"restart the applications, then {Advice.RotateSecrets.With("--clients-restarted")}"],
    };

    /// <summary>What <see cref="RunAsync"/> would do; changes nothing.</summary>
    public async Task<StageOutcome> PreviewAsync(CancellationToken cancellation)
    {
        var state = await cluster.Secrets.Material.StateAsync(cancellation)
            ?? throw new StageException("This cluster has no certificates to rotate.", $"{Advice.Deploy} forms it, with them");
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var certificates = state.Step switch
        {
            null => "make a new CA, roll to trust both, roll to new certificates, roll to trust only the new CA",
            RotationStep.Trust => "resume: finish the roll to trust both CAs, roll to new certificates, roll to trust only the new CA",
            RotationStep.Certificates => "resume: finish the roll to new certificates, roll to trust only the new CA",
            _ => "resume: finish the roll to trust only the new CA",
        };
        var users = string.Join(", ", ClusterRoles.All.Select(each => each.Role.Name));
        return StageOutcome.Planned(
            nameof(RotateSecrets),
            $"would give new passwords to {LoginReader.Superuser} and {users}; would {certificates}; would drop the former users");
    }
}
