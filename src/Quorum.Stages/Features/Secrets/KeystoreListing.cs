using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Features.Secrets;

/// <summary>Lists the team's secure settings. It decrypts no value.</summary>
internal static class KeystoreListing
{
    public static async Task<StageOutcome> ShowAsync(string stage, ImageKind kind, CommandRun run)
    {
        var secrets = (await run.ClusterAsync()).Secrets;
        var path = $"{secrets.Names.Path}/{kind.KeystorePath}";
        var all = await secrets.Store.ListAsync(path, run.Cancellation);
        var remaining = await new KeystoreRemovals(secrets.Store, secrets.Names).RemainingVersionsAsync(path, run.Cancellation);

        var teamSettings = all.Where(parameter => !SecureSettings.IsQuorums(SettingOf(parameter.Key))).ToList();
        foreach (var (parameter, (version, storedAt)) in teamSettings.OrderBy(parameter => parameter.Key, StringComparer.Ordinal))
        {
            var date = storedAt is { } time ? $", stored {Durations.Day(time.ToUniversalTime())}" : "";
            var removal = remaining.ContainsKey(parameter) ? "" : "; the next deployment removes it";
            run.Output.Say($"{SettingOf(parameter)}: version {version}{date}{removal}");
        }

        return StageOutcome.Unchanged(stage, $"you have stored {Words.Count(teamSettings.Count, "secure setting")} for {kind.Name}");

        string SettingOf(string parameter) => parameter[(path.Length + 1)..];
    }
}
