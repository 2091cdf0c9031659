using Quorum.Base.Input.Settings;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>Records the steps of a run that are not rolls. Each change is recorded before it is made.</summary>
internal sealed class PartJournal(DeployedStore store, QuorumSettings settings)
{
    /// <summary>Returns a step that deploys the manifest, with the changes that History will list for it.</summary>
    public static DeploymentStep CreateStep(DeploymentRecord record, StepKind kind, DeployedPart part, Manifest manifest)
    {
        var changes = record.ChangesTo(kind, manifest);
        return new(kind, StepState.Begun) { Part = part, Changes = changes is [] ? null : changes ?? [] };
    }

    /// <param name="slots">The slots that the stack declares. Their changes count as not applied until a roll begins.</param>
    public async Task BeginStackAsync(Manifest manifest, Manifest slots, CancellationToken cancellation)
    {
        if (store.StepOf(StepKind.Stack) is not null) return;

        var record = await store.ReadRecordAsync(cancellation);
        var stack = CreateStep(
            record, StepKind.Stack, store.PartFromCheckout(ConfigurationHash.OfStack(settings), manifest, record.Deployed.Stack), manifest);
        List<Difference> rollChanges = [.. record.ChangesTo(StepKind.Slots, slots) ?? [], .. record.ChangesTo(StepKind.Nodes, slots) ?? []];
        var pending = rollChanges.FindAll(change => change.Item.IsDerived);
        var slotsStep = new DeploymentStep(StepKind.Slots, StepState.Planned) { Changes = stack.AppearsInHistory ? pending : null };
        await store.RecordAsync(entry => entry.With(stack).With(slotsStep), cancellation);
    }

    // The step of the slots is stored again, so that History lists it after the settings that cause it.
    public Task FinishStackAsync(CancellationToken cancellation) =>
        store.RecordAsync(entry => entry.With(StepKind.Stack, StepState.Applied).With(StepKind.Slots, StepState.Planned), cancellation);

    /// <summary>Records that the update of the stack was stopped before its first change.</summary>
    public Task WithdrawStackAsync(CancellationToken cancellation) => store.StepOf(StepKind.Stack) is null
        ? Task.CompletedTask
        : store.RecordAsync(entry => entry.With(StepKind.Stack, StepState.Planned).With(StepKind.Volumes, StepState.Planned), cancellation);

    /// <param name="action">The words that follow each volume's name, such as "deleted".</param>
    public Task BeginVolumesAsync(IEnumerable<string> volumes, string action, CancellationToken cancellation)
    {
        var actions = volumes.Order(StringComparer.Ordinal).Select(volume => $"volume {volume} ({action})").ToList();
        if (actions is []) return Task.CompletedTask;

        var earlier = store.StepOf(StepKind.Volumes)?.Actions ?? [];
        var step = new DeploymentStep(StepKind.Volumes, StepState.Begun) { Actions = [.. earlier.Union(actions)] };
        return store.RecordAsync(step, cancellation);
    }

    /// <param name="versions">The Elasticsearch versions of the nodes. Empty if none runs, as when Destroy is resumed.</param>
    public Task BeginSwitchOffAsync(IReadOnlyList<string> versions, CancellationToken cancellation)
    {
        var step = new DeploymentStep(StepKind.SwitchOff, StepState.Begun)
        {
            Actions = ["the cluster (switched off)"],
            KeptVersions = versions.Count == 0 ? null : [.. versions],
        };
        return store.RecordAsync(step, cancellation);
    }

    /// <param name="keepsEarlier">True if this checkout lacks login changes that an interrupted deployment made. That deployment's commit
    /// then stays recorded too, so that Quorum can still detect a run that would undo those changes.</param>
    public async Task BeginLoginsAsync(string content, IReadOnlyList<Difference> changes, bool keepsEarlier, CancellationToken cancellation)
    {
        var (deployed, history) = await store.ReadRecordAsync(cancellation);
        var manifest = history.ManifestById(deployed.ManifestOf(StepKind.Definitions))?.Apply(changes);
        var step = new DeploymentStep(StepKind.Logins, StepState.Begun)
        {
            Part = store.PartFromCheckout(content, manifest, deployed.Logins ?? deployed.Definitions),
            Changes = changes,
            KeepsEarlier = keepsEarlier,
        };
        await store.RecordAsync(step, cancellation);
    }

    public async Task BeginDefinitionsAsync(string content, Manifest manifest, CancellationToken cancellation)
    {
        var record = await store.ReadRecordAsync(cancellation);
        var part = store.PartFromCheckout(content, manifest, record.Deployed.Logins ?? record.Deployed.Definitions);
        await store.RecordAsync(CreateStep(record, StepKind.Definitions, part, manifest), cancellation);
    }

    /// <param name="skipped">The definitions that were left as they are, such as a policy that is still in use.</param>
    /// <param name="postponed">The definitions that wait for a roll. The deployment that applies them lists them again.</param>
    public async Task FinishDefinitionsAsync(IEnumerable<string> skipped, IReadOnlyList<string> postponed, CancellationToken cancellation)
    {
        if (store.StepOf(StepKind.Definitions) is not { Part: { } part } step) return;

        var postponedChanges = (step.Changes ?? []).Where(change => postponed.Contains(change.Item.Name));
        var intendedManifest = (await store.ReadRecordAsync(cancellation)).History.ManifestOf(part);
        part = part with { Manifest = store.AddManifest(intendedManifest?.Apply(postponedChanges.Select(change => change.Reversed()))) };
        await store.RecordAsync(step with { State = StepState.Applied, Part = part, Skipped = [.. skipped, .. postponed] }, cancellation);
    }

    public Task RejectSecretsAsync(IReadOnlyDictionary<string, long> versions, CancellationToken cancellation) =>
        store.RecordAsync(new DeploymentStep(StepKind.RejectedSecrets, StepState.Applied) { RejectedSecrets = versions }, cancellation);

    /// <summary>
    /// Lets Deploy use a rolled-back secure setting again after a user has stored it again. Deploy recognizes the bad value by its version
    /// number, but a recreated parameter reuses version numbers. The bad version therefore becomes 0, which matches no value.
    /// </summary>
    public async Task AcceptSecretAsync(string setting, CancellationToken cancellation)
    {
        var versions = (await store.ReadAsync(cancellation)).RejectedSecrets?.ToDictionary() ?? [];
        versions[setting] = 0;
        await RejectSecretsAsync(versions, cancellation);
    }

    public async Task BeginKibanaAsync(Manifest manifest, CancellationToken cancellation)
    {
        var record = await store.ReadRecordAsync(cancellation);
        var part = store.PartFromCheckout(manifest.Id, manifest, record.Deployed.Kibana);
        await store.RecordAsync(CreateStep(record, StepKind.Kibana, part, manifest), cancellation);
    }
}
