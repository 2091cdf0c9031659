using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Images;
using Quorum.Features.Kibana;
using Quorum.Features.Logins;
using Quorum.Features.Secrets;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Operations.Rollback;

namespace Quorum.Operations.Rotation;

/// <summary>
/// Rotates the cluster's passwords, and then installs certificates from a new CA in three rolls. After an interruption, the next run
/// resumes with the same <see cref="RotationGoal"/>.
/// </summary>
internal sealed record RotateSecretsCommand : Command
{
    private const string EarlierPasswordsWarning =
        "the new passwords date from the earlier run that began this rotation; "
            + "if a password has leaked since then, rotate once more";

    public override Effect Effect => Effect.ChangesCluster;

    public override bool RestartsNodes => true;

    /// <summary>
    /// Returns true: a failed rotation must always be finished later, because an automatic rollback reverts neither the new passwords nor
    /// the new CA.
    /// </summary>
    public override Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) => Task.FromResult(true);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);
        var (image, version) = await run.Context.DeployedImages.SingleAsync(run.Cancellation);
        await cluster.Secrets.Material.RequireCertificatesAsync(run.Cancellation);
        await LostParameterAdvice.RequireNoneLostAsync(run.Context, run.Cancellation);
        await cluster.Renewal(run.Progress).RequireNoneExpiredAsync(run.Cancellation);

        var nodes = await cluster.NodesAsync(run.Cancellation);
        var users = cluster.Secrets.Users(login => cluster.Connect(login, nodes));
        var kibana = cluster.Kibana;

        var state = await StateAsync(cluster, run.Cancellation);
        var activeUsers = await RotationGoal.UsersInUseAsync(cluster, run.Cancellation);
        var goal = RotationGoal.Parse(run.Work.Resumed?.Goal) ?? RotationGoal.From(state, activeUsers, run.Settings.ClientsRestarted);
        await run.Work.RecordGoalAsync($"{goal}");
        if (goal.AreCertificatesRotated(state)) return await FinishAfterLastRollAsync(run, cluster, users);

        var hasNewPasswords = goal.ArePasswordsRotated(state);
        var rotatedUsers = hasNewPasswords
            ? Words.List([.. activeUsers, LoginReader.Superuser])
            : await RotatePasswordsAsync(run, cluster, users, activatedUsers: [.. activeUsers.Except(goal.FormerUsers)]);

        var (validUntil, lastRoll, undone) = await RotateCertificatesAsync(run, cluster, image, version);

        // Delete Quorum's previous Elasticsearch users only after the roll. The delay gives other Quorum runs that are still logged in as
        // those users time to finish.
        await RevokeOldCredentialsAsync(run, cluster, users);

        var outcome = validUntil is null
            ? WaitingForClientsOutcome(rotatedUsers, cluster)
            : FinishedOutcome(rotatedUsers, validUntil.Value);
        if (kibana is not null) outcome = outcome.With("Kibana", "a new service token; its encryption keys are unchanged");
        if (hasNewPasswords) outcome = outcome.Warn(EarlierPasswordsWarning);
        if (validUntil is not null) outcome = WithClientRestartAdvice(outcome, run);

        run.Results.Roll.Last = lastRoll;
        return outcome.WithProblems(undone);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var state = await StateAsync(cluster, run.Cancellation);
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);

        const string lastRoll = "trust only the new CA";
        var certificates = state.Step switch
        {
            null => $"create a new CA and restart the nodes three times (to trust both CAs, install new certificates, and {lastRoll})",
            RotationStep.Trust =>
                $"resume the CA rotation with three rolling restarts (to trust both CAs, install new certificates, and {lastRoll})",
            RotationStep.Certificates => $"resume the CA rotation with two rolling restarts (to install new certificates and {lastRoll})",
            _ => $"resume the CA rotation with its last rolling restart (to {lastRoll})",
        };
        var users = $"{LoginReader.Superuser} and to users with the roles {Words.List(ClusterRoles.All.Select(each => each.Role.Name))}";
        var passwords = RotationGoal.ResumesAfterClientRestart(state, run.Settings.ClientsRestarted)
            ? "keep the passwords that this rotation has already set"
            : $"give new passwords to {users}";
        var summary = $"would {passwords}; would {certificates}; would revoke Quorum's old credentials";
        return StageOutcome.Planned(Name, summary);
    }

    private static async Task<TlsState> StateAsync(ProvisionedCluster cluster, CancellationToken cancellation) =>
        await cluster.Secrets.Material.StateAsync(cancellation)
        ?? throw new StageException(
            "This cluster has no certificates to rotate.", $"create the cluster and its certificates with {Advice.Deploy}");

    /// <param name="activatedUsers">The new users that an interrupted run has already activated.</param>
    private static async Task<string> RotatePasswordsAsync(
        CommandRun run, ProvisionedCluster cluster, ClusterUsers users, List<string> activatedUsers)
    {
        // Create Kibana's new service token only once. This step precedes the password changes, so an interrupted run that changed any
        // password has already created the token.
        if (cluster.Kibana is { } kibana && activatedUsers is []) await kibana.AddTokenAsync(run.Cancellation);

        run.Progress.Report(new("passwords", "rotating"));
        var rotatedUsers = Words.List(await users.RotateAsync(activatedUsers, run.Cancellation));
        run.Progress.Report(new("passwords", "rotated", Detail: rotatedUsers));
        return rotatedUsers;
    }

    private static async Task RevokeOldCredentialsAsync(CommandRun run, ProvisionedCluster cluster, ClusterUsers users)
    {
        await users.RetireAsync(run.Cancellation);
        cluster.ForgetLogins();
        if (cluster.Kibana is { } kibana) await kibana.RedeployAsync(run.Progress, run.Cancellation);
    }

    /// <summary>Finishes a rotation that was interrupted after its last roll.</summary>
    private async Task<StageOutcome> FinishAfterLastRollAsync(CommandRun run, ProvisionedCluster cluster, ClusterUsers users)
    {
        await RevokeOldCredentialsAsync(run, cluster, users);
        return WithClientRestartAdvice(StageOutcome
            .Changed(Name, "finished the interrupted rotation: the earlier run had already rotated all secrets, "
                + "so this run only revoked Quorum's old credentials")
            .Warn("this run created no new secret; if a secret has leaked since the interrupted run, rotate once more"), run);
    }

    /// <summary>
    /// Adds a reminder to restart applications so that they load the new CA. The rotation itself waits only if the cluster has users or
    /// API keys. It cannot detect other clients, such as those that log in as <c>elastic</c>.
    /// </summary>
    private static StageOutcome WithClientRestartAdvice(StageOutcome outcome, CommandRun run) => run.Settings.ClientsRestarted
        ? outcome
        : outcome.Advising($"restart the applications, if any, that use the previous CA, "
            + $"so that they load the new CA from the SSM parameter ca-certificate");

    /// <returns>The expiry of the new certificates, or null if applications must restart first.</returns>
    private static async Task<(DateTimeOffset? ValidUntil, RolledCluster LastRoll, List<Problem> Undone)> RotateCertificatesAsync(
        CommandRun run, ProvisionedCluster cluster, PushedImage image, string version)
    {
        var lastRoll = new RolledCluster(Report: null, Before: null, Proof: null);
        var undone = new List<Problem>();
        var secrets = cluster.Secrets;
        var rotation = new CertificateRotation(
            secrets.Store, secrets.Names, cluster.Infra, secrets.Material, RollAsync, run.Context.Clock)
        {
            ClientsRestarted = run.Settings.ClientsRestarted,
            FindOutdatedSlots = new CertificatesInEcs(cluster).OutdatedSlotsAsync,
            HasOtherClients = cancellation => HasOtherCredentialsAsync(cluster, cancellation),
        };

        var validUntil = await rotation.RunAsync(run.Cancellation);
        return (validUntil, lastRoll, undone);

        async Task RollAsync(string stepText, CancellationToken cancellation)
        {
            run.Progress.Report(new("certificates", stepText));
            cluster.ForgetLogins();

            var goal = await cluster.Site.GoalAsync(image, version, register: true, cancellation);
            goal = await new RunningRevisions(cluster).KeepRollbackAsync(goal, cancellation);
            (var outcome, lastRoll) = await ProvedRoll.RunStepAsync(run, cluster, Advice.RollService.Target, goal);
            undone.AddRange(outcome.Undone);

            // Kibana must trust the new CA before the second roll installs the new certificates. It stops trusting the old CA after the
            // third roll.
            if (cluster.Kibana is { } kibana) await kibana.RedeployAsync(run.Progress, cancellation);
        }
    }

    private static async Task<bool> HasOtherCredentialsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
        var users = (await client.UsersAsync([], cancellation)).Where(user => user.Enabled && user.Metadata["_reserved"] is null);
        return users.Any(user => !user.Username.StartsWith("quorum-", StringComparison.Ordinal))
            || (await client.ApiKeysAsync(cancellation)).Any(key => key.IsValidAt(cluster.Context.Clock.Now));
    }

    private StageOutcome FinishedOutcome(string rotatedUsers, DateTimeOffset validUntil) => StageOutcome.Changed(
        Name,
        $"new passwords for {rotatedUsers}; new certificates valid until {validUntil:yyyy-MM-dd}",
        ("Passwords", $"changed for the users {rotatedUsers}"),
        ("Rescue login", "the emergency superuser has a new password on every node"),
        ("Certificates", $"issued by a new CA, valid until {validUntil:yyyy-MM-dd}"),
        ("Former CA", "no node trusts it"),
        ("Rolls", "the nodes restarted three times: to trust both CAs, to install new certificates, and to trust only the new CA"));

    private StageOutcome WaitingForClientsOutcome(string rotatedUsers, ProvisionedCluster cluster) => StageOutcome
        .Changed(
            Name,
            $"new passwords for {rotatedUsers}; the new CA is published in SSM",
            ("Passwords", $"changed for the users {rotatedUsers}"))
        .Warn("the nodes' certificates are not renewed yet: running applications trust only the old CA")
        .Warn($"an application must load every certificate in {cluster.Secrets.Names.TrustedCas}, not only the first")
        .Warn($"clients that pin the CA's fingerprint will stop working when you finish the rotation; "
            + $"for instructions for each client, see {Advice.Docs("clients")}")
        .Advising($"restart the applications, then run {Advice.RotateSecrets.With("--clients-restarted")}");
}
