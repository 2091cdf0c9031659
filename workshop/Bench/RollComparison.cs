using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Bench;

/// <summary>Restarts a cluster of six real nodes alternately with Quorum's roll and with a script.</summary>
internal sealed class RollComparison(Lab lab)
{
    public const string ElasticsProcedure = "Elastic's procedure";

    private const int Documents = 10_000;

    private static readonly TimeSpan GreenTimeout = TimeSpan.FromMinutes(2), RunLimit = TimeSpan.FromMinutes(30);

    private int _rollCount;

    /// <returns>A cluster of six nodes with security, or the reason why this machine cannot run the comparison.</returns>
    public static async Task<(Shape? Shape, string SkipReason)> FindShapeAsync(Shell shell)
    {
        var (image, skipReason) = await BaseImage.FindAsync(shell);
        if (image is null) return (null, skipReason);
        if (!image.HasSecurity) return (null, "the Docker engine has no Elasticsearch image with security");

        var sixNodes = Shape.Empty.With(
            ("SlotsPerZone", "2"), ("ElasticsearchVersion", $"{image.Version}"), ("AllowVersions", BaseImage.AllowedVersions));
        return (sixNodes, "");
    }

    public async Task DeployAsync()
    {
        await lab.MustDeployAsync();
        await lab.FillAsync("kept", Documents, replicas: 1);
    }

    /// <summary>
    /// Times a roll from its first set of restarts. Starting the write proof is not timed, here or for a script.
    /// </summary>
    public async Task<RollMeasurement> RollAsync()
    {
        await UntilGreenAsync();
        lab.SetNodeSetting($"# roll: {++_rollCount}");
        var run = await lab.MustDeployAsync();
        Require(run.Proof is not null, "the roll had no write proof");
        var nodes = await (await lab.ClientAsync()).NodesAsync(default);
        return new(RestartTimes.Of(run.Roll!.Steps, nodes.ToDictionary(node => node.Name, node => node.Started!.Value)), run.Proof!);
    }

    public async Task<RollMeasurement> RunScriptAsync()
    {
        await UntilGreenAsync();
        return await ScriptedRoll.RunWaitingForGreenAsync(lab);
    }

    private async Task UntilGreenAsync()
    {
        lab.BeginScenario(RunLimit);
        var health = await (await lab.ClientAsync()).WaitAsync(
            "wait_for_status=green&wait_for_no_relocating_shards=true", GreenTimeout, default);
        Require(!health.TimedOut, $"the cluster was not green within {GreenTimeout.TotalMinutes} minutes");
    }
}
