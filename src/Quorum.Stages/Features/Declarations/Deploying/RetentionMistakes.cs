using Quorum.Base.Running;
using Quorum.Features.Declarations.Fit;
using Quorum.Features.Images;
using Quorum.Features.Images.Config;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Names the deployed retentions that do not do what their files say. No deployment is refused for them.</summary>
internal static class RetentionMistakes
{
    public static List<Problem> InCluster(StageContext context, ClusterContent content)
    {
        var settings = context.Settings;
        var nodes = new PlannedCluster(settings.Infra.Slots, ElasticsearchVersion.Parse(settings.ElasticsearchVersion), new(ReadImage));
        var applied = content.Applied.Select(each => each with { Location = each.Id.DisplayName });
        return
        [
            .. from mistake in new CompatibilityCheck(nodes, content, [.. applied]).FindRetentionMistakes()
               select Problem.Warning($"{mistake.Source.Location}: {mistake.What}", $"in cluster/, {mistake.Remedy}"),
        ];

        NodeImage ReadImage() => Problem.OfRefused(() => _ = context.ImageSource) is null
            ? context.ImageSource.NodeImage
            : new(new(new Dictionary<string, string?>(), IsComplete: false), new HashSet<string>(), IsFileListComplete: false);
    }
}

/// <summary>Thrown if the only faults in <c>cluster/</c> are retentions. The logins in that folder can still be applied.</summary>
internal sealed class RetentionMistakeException(StageException refusal) : StageException(refusal.Message, refusal.Remedy);
