using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Inspection;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Kibana;

/// <summary>Forwards a port on 127.0.0.1 to Kibana until Ctrl+C. Users still have to log in to Kibana.</summary>
internal sealed record KibanaCommand(string? ConnectPort, string? ConnectAs) : Command
{
    public override Effect Effect => Effect.Reads;

    public override string Example => "--connect-as elastic";

    public override bool RunsUntilInterrupted => true;

    public override void Check() => ConnectOptions.ReadPort(ConnectPort, ConnectAs, KibanaComponent.Port);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var service = cluster.Kibana?.Service ?? throw NoKibanaError(run.Settings);
        var dialer = new KibanaDialer(run.Context, service, cluster.ThroughSsm);
        var state = await dialer.RequireReachableAsync(run.Cancellation);

        var port = ConnectOptions.ReadPort(ConnectPort, ConnectAs, KibanaComponent.Port);
        using var forwardedPort = new ForwardedPort(port, dialer.ConnectAsync, run.Output.Say);
        var loginFile = await WriteLoginAsync(run, cluster);
        try
        {
            run.Output.Say($"Kibana {state.DeployedTask?.Version} is open at http://127.0.0.1:{port}");
            PrintHowToLogIn(run, loginFile);
            run.Output.Say("Press Ctrl+C to close the port.");
            await forwardedPort.RunAsync(run.Cancellation);
        }
        finally
        {
            if (loginFile is not null) File.Delete(loginFile);
        }

        return StageOutcome.Unchanged(Name, "the port is closed", ("Port", $"{port}"));
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        Task.FromResult(StageOutcome.Planned(Name, "would open Kibana on 127.0.0.1"));

    private static StageException NoKibanaError(QuorumSettings settings)
    {
        Remedy enableAdvice = $"add \"Kibana\": true to {ParameterFile.For(settings.Profile)}, then run {Advice.DeployNewOption}";
        return new($"{settings.ClusterName} has no Kibana.", settings.Kibana ? Advice.Deploy : enableAdvice);
    }

    /// <returns>The file's path, or null when no login was requested or the cluster has security disabled.</returns>
    private async Task<string?> WriteLoginAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var login = ConnectAs is null ? null : await new CurlClient(cluster).LoginAsync(ConnectAs, run.Cancellation);
        if (login is null) return null;

        var text = $"user: {login.User}\npassword: {login.Password}\n";
        return await TempFiles.WriteSecretAsync(run.Settings, $"kibana-{ConnectAs}.txt", text, run.Cancellation);
    }

    private void PrintHowToLogIn(CommandRun run, string? file)
    {
        if (file is not null)
            run.Output.Say(
                $"The user and password of {ConnectAs} are in {Path.GetRelativePath(run.Settings.Root, file)}");
        else if (ConnectAs is null)
            run.Output.Say(
                $"To get a password for Kibana, add --connect-as with elastic or the name of a person who has a login, "
                    + $"for example: {Advice.Rerun.With("--connect-as", "elastic")}");
    }
}
