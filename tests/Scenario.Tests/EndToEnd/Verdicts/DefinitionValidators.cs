extern alias stages;

using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Simulation;
using Quorum.Foundation;
using Quorum.Rollout;
using stages::Quorum.Base.Input.Values;
using stages::Quorum.Features.Images.Config;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>
/// Submits the same definitions to Plan and to a node. Each gives the reason for a rejection, or null if the definition is accepted.
/// </summary>
internal sealed class DefinitionValidators(
    ElasticsearchClient client, ElasticsearchVersion version, CancellationToken cancellation)
{
    /// <summary>The name of every definition that the test creates on the node.</summary>
    public const string Name = "verdicts";

    /// <summary>
    /// A setting that makes the request fail, but only after the node has validated all transient settings and their combination.
    /// </summary>
    private const string RejectedSetting = $"cluster.remote.{Name}.proxy_address";

    public async Task<(string? Rejection, ChangeSet? Changes)> PlanAsync(
        ClusterContent content, params (string Path, JsonObject Body)[] files)
    {
        var root = Directory.CreateTempSubdirectory("quorum-verdicts-");
        try
        {
            foreach (var (path, body) in files)
            {
                var file = new FileInfo(Path.Combine(root.FullName, ClusterFolder.Name, path));
                file.Directory!.Create();
                await File.WriteAllTextAsync(file.FullName, body.ToJsonString(), cancellation);
            }

            var declared = ClusterFolder.Read(root.FullName, version);
            var changes = ChangeSet.Between(content, declared);
            var simulator = new Simulator(() => Task.FromResult(client), content);
            var refusal = await simulator.RefusalsAsync(declared, cancellation).FirstOrDefaultAsync(cancellation);
            return (refusal?.Message, refusal is null ? changes : null);
        }
        catch (StageException refused)
        {
            return (refused.Message, null);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    /// <summary>Creates the definitions in order until the node rejects one, then deletes those that were created.</summary>
    public async Task<string?> ValidateOnNodeAsync(params (Kind Kind, JsonObject Body)[] definitions)
    {
        var stored = new Stack<Kind>();
        string? rejection = null;
        foreach (var (kind, body) in definitions)
        {
            rejection = await PutAsync(new Id(kind, Name).Path, body);
            if (rejection is not null) break;

            stored.Push(kind);
        }

        await DeleteAsync([.. stored]);
        return rejection;
    }

    /// <summary>Has the node validate the settings. The request is built to fail, so no generated setting takes effect.</summary>
    public async Task<string?> ValidateSettingsOnNodeAsync(JsonObject settings)
    {
        var request = new JsonObject
        {
            ["transient"] = settings.DeepClone(),
            ["persistent"] = new JsonObject { [RejectedSetting] = "127.0.0.1:1" },
        };
        var rejection = await PutAsync(Kind.Setting.Api, request);
        Require(rejection is not null, $"the node has accepted {RejectedSetting} without its mode");
        return rejection!.Contains(RejectedSetting, StringComparison.Ordinal) ? null : rejection;
    }

    /// <summary>
    /// Returns true if Quorum cannot validate the setting, because it has no list of that module's settings or does not know the value's
    /// format.
    /// </summary>
    public bool CannotValidate(string setting)
    {
        var format = ChangeableSettings.For(new(version.Major, version.Minor, version.Patch)).Find(setting);
        return format is null ? KnownSettings.For(version.Major, version.Minor).MatchesOnlyModulePattern(setting) : format.Format == "";
    }

    public async Task<string?> ValidateBeforeRollAsync(ChangeSet changes)
    {
        var refusals = await new WriteValidation(client, client).RefusalsAsync(changes, new(), cancellation);
        return refusals.FirstOrDefault()?.Message;
    }

    /// <summary>Applies the changes as Deploy does, then removes the cluster settings in which Quorum records what it applied.</summary>
    public async Task<string?> DeployAsync(ChangeSet changes)
    {
        try
        {
            await new Applier(client, client, users: null!).ApplyAsync(changes, cancellation);
            return null;
        }
        catch (StageException refused)
        {
            return refused.Message;
        }
        finally
        {
            var appliedRecords = changes.Changes.ToDictionary(change => AppliedRecord.SettingOf(change.Id), _ => (string?)null);
            await client.PutSettingsAsync(appliedRecords, cancellation);
        }
    }

    public async Task<string?> PutAsync(string path, JsonObject body)
    {
        try
        {
            await client.PutOrDeleteDefinitionAsync(path, body, cancellation);
            return null;
        }
        catch (ElasticsearchException refused) when (refused.Status is not null)
        {
            return $"{refused.Reason} {refused.Cause}";
        }
    }

    public async Task DeleteAsync(params Kind[] kinds)
    {
        foreach (var kind in kinds) await client.PutOrDeleteDefinitionAsync(new Id(kind, Name).Path, body: null, cancellation);
    }
}
