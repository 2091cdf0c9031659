using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Components;

namespace Quorum.Features.Bootstrap;

/// <summary>
/// Prints the commands that give GitHub's environments their variables. The roles are read from IAM, so Pulumi's state is not needed.
/// </summary>
internal sealed class GitHubVariables(CommandRun run, InfraConfig config)
{
    public async Task<StageOutcome> PrintAsync()
    {
        var outcome = StageOutcome.Unchanged("Bootstrap", $"the cluster {config.ClusterName} exists, so nothing is created or filled in");
        if (config.GitHubRepository == "")
            return outcome.Advising($"to let GitHub deploy, set gitHubRepository by hand: {Advice.Docs("company-account")}");
        if (await RoleAsync("deploy") is not { } deployRole || await RoleAsync("nightly") is not { } nightlyRole)
            return outcome.Advising($"the cluster has no roles for GitHub; to create them, run {Advice.Deploy}\nthen: {Advice.Rerun}");

        var repository = GitHubTrust.WithoutIds(config.GitHubRepository);
        var isProduction = config.GitHubEnvironment == InfraConfig.Defaults.GitHubEnvironment;
        if (isProduction)
            run.Output.Say(
                "First give the environment production required reviewers, or every push will deploy it without approval. "
                    + $"If your GitHub plan has none, run {Set("PRODUCTION_BY_HAND", "true")}");

        // Production's checks run in an environment of their own, so that they wait for no reviewer.
        string[] readers = [isProduction ? "nightly" : config.GitHubEnvironment, .. config.GitHubPlans ? ["plan"] : (string[])[]];
        var environments = readers.Prepend(config.GitHubEnvironment).Distinct().ToList();
        run.Output.Say($"Paste this block. It needs these environments in GitHub's settings: {Words.List(environments)}\n");
        foreach (var environment in environments)
        {
            Print(environment, "AWS_REGION", config.Region);
            Print(environment, "AWS_ACCOUNT_ID", config.AccountId);
            if (environment == config.GitHubEnvironment) Print(environment, "DEPLOY_ROLE_ARN", deployRole);
            if (readers.Contains(environment)) Print(environment, "NIGHTLY_ROLE_ARN", nightlyRole);
        }

        run.Output.Print("");
        return outcome;

        ShellCommand Set(string name, string value, params string[] scope) =>
            new(["gh", "variable", "set", name, .. scope, "--body", value, "--repo", repository]);

        void Print(string environment, string name, string value) =>
            run.Output.Print(ShellSyntax.Current.Write(Set(name, value, "--env", environment)));
    }

    private async Task<string?> RoleAsync(string name)
    {
        using var iam = run.Context.Aws.SigningClient(QueryApi.Iam.Service);
        var role = await AccountCalls.SendAsync(
            "iam:GetRole",
            () => QueryApi.Iam.CallAsync(iam, "GetRole", [new("RoleName", config.RoleName(name))], "Role", run.Cancellation),
            run.Cancellation,
            "NoSuchEntity");
        return QueryCall.Text(role, "Arn");
    }
}
