using Pulumi.Automation;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Company;

/// <summary>
/// Previews a stack update that preserves tags added outside Quorum. A tag counts as external if the stack has never set its key. Pulumi's
/// AWS provider is configured to ignore such keys, in this update and in later ones.
/// </summary>
internal sealed class UpdatePreview(IStackEngine engine, ResourceGraph stack, InfraConfig declared, StackLog log)
{
    private readonly ForeignTags _tags = new(declared, stack);
    private InfraConfig? _config;

    /// <summary>
    /// False if this update adds keys to ignoreTags, and must therefore not refresh itself. A refresh still uses the previous ignoreTags
    /// list. It would read the newly ignored tags into the state, and the update would then remove them from AWS.
    /// </summary>
    public bool MayRefresh => stack.Resources.Count == 0 || !_config!.IgnoreTags.Except(_tags.IgnoredBefore).Any();

    /// <summary>Sets the Pulumi stack's configuration, and returns a preview of the update.</summary>
    public async Task<StackPlan> RunAsync(bool refresh, CancellationToken cancellation)
    {
        if (_config is null) await engine.ConfigureAsync(_config = WithIgnoredTags(), cancellation);
        var plan = await FirstPreviewAsync(refresh, cancellation);

        var foreignKeys = plan.PresentTags.Where(_tags.IsForeign).Except(_config.IgnoreTags).ToList();
        var resourcesToMove = ResourcesToMove(plan.Steps).Except(_config.Moving).ToList();
        if (foreignKeys.Count == 0 && resourcesToMove.Count == 0 && MayRefresh) return plan;

        log.ReportForeignTags(foreignKeys);
        _config = _config with
        {
            IgnoreTags = _tags.KeysToIgnore([.. _config.IgnoreTags, .. foreignKeys]),
            Moving = [.. _config.Moving, .. resourcesToMove],
        };
        await engine.ConfigureAsync(_config, cancellation);
        if (MayRefresh) return await engine.PreviewAsync(refresh, cancellation);

        // Both previews can have updates that only remove the newly ignored tags. The run avoids those by correcting the state first.
        var unrefreshedPlan = await engine.PreviewAsync(refresh: false, cancellation);
        unrefreshedPlan = unrefreshedPlan.Without(UrnsLosingForeignTags(unrefreshedPlan).Except(unrefreshedPlan.ChangedInProgram));
        return unrefreshedPlan.WithRefreshedPlan(plan.Without(UrnsLosingForeignTags(plan)));
    }

    private async Task<StackPlan> FirstPreviewAsync(bool refresh, CancellationToken cancellation)
    {
        try
        {
            return await engine.PreviewAsync(refresh, cancellation);
        }
        catch (StackException failure) when (refresh && failure.IsAccessDenied)
        {
            throw failure.OfDeniedRefresh();
        }
    }

    private IEnumerable<string> UrnsLosingForeignTags(StackPlan plan) =>
        plan.RemovedTags.Where(tag => _tags.IsForeign(tag.Key)).Select(tag => tag.Urn);

    private InfraConfig WithIgnoredTags() => declared with { IgnoreTags = _tags.KeysToIgnore(), Moving = [.. ResourcesToMove([])] };

    /// <summary>
    /// Returns the resources for which this update must apply changes that Pulumi is normally told to ignore. These are the hosted zone if
    /// the VPC changes, and the bastion's launch template if its CPU architecture changes.
    /// </summary>
    private IEnumerable<string> ResourcesToMove(IReadOnlyList<PlannedStep> plan)
    {
        if (stack.Named(Discovery.ZoneName) is { } zone)
        {
            var getsAnotherVpc = plan.Any(step => step is { Name: "vpc", Operation: OperationType.Create or OperationType.Replace });
            var vpc = declared.VpcId.Length > 0 ? declared.VpcId : stack.Named("vpc")?.Id;
            if (getsAnotherVpc || !zone.TextsIn("vpcs", "vpcId").Contains(vpc)) yield return zone.Name;
        }

        var bastionType = stack.Named(Bastion.TemplateName)?.Text("instanceType");
        if (bastionType is not null && IsArm(bastionType) != IsArm(declared.BastionInstanceType)) yield return Bastion.TemplateName;
    }

    private static bool IsArm(string type) => InstanceTypes.Find(type) is { Arm: true };
}
