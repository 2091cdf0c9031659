using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Logs;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Ssm;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>What this world's registry knows about an image.</summary>
internal interface IImageLookup
{
    /// <summary>Under the world's lock.</summary>
    /// <param name="reference">As in a task definition: <c>host/repository@sha256:…</c> or <c>host/repository:tag</c>.</param>
    ImageLookup Find(string reference);
}

/// <param name="Config">Null when the image is of another registry, so that nothing is known.</param>
/// <param name="Failure">Null, or why it cannot be pulled: <c>CannotPullContainerError: …</c>.</param>
internal sealed record ImageLookup(ImageConfig? Config, string? Failure);

/// <summary>
/// What the agent does before it creates a container, with the task's execution role: it pulls the image, reads the secrets and opens the
/// log. What the role may not, the task does not get, and it stops with the reason that ECS gives.
/// </summary>
internal sealed class TaskPreparer(World world) : ITaskPreparation
{
    private const string Service = "ecs-tasks.amazonaws.com", Loopback = "127.0.0.1:",
        NoSecrets = "ResourceInitializationError: unable to pull secrets or registry auth: execution resource retrieval failed: ",
        NoLog = "CannotStartContainerError: Error response from daemon: failed to initialize logging driver: "
            + "failed to create Cloudwatch log stream: ";

    public TaskPreparation Prepare(EcsTask task)
    {
        var container = task.Definition.Main;
        var image = world.Find<IImageLookup>()?.Find(container.Image);
        var secrets = container.Secrets.ToDictionary(
            secret => secret.Key, secret => world.Get<ParameterStore>().Value(ParameterStore.NameOf(secret.Value)));
        var missing = container.Secrets.Where(secret => secrets[secret.Key] is null).Select(secret => ParameterStore.NameOf(secret.Value));
        var failure = CannotMount(task) ?? Refusal(task) ?? image?.Failure
            ?? (missing.Any() ? $"{NoSecrets}unable to retrieve secrets from ssm: invalid parameters: {string.Join(",", missing)}" : null);
        return failure is not null
            ? new(ImageConfig.Unknown, new Dictionary<string, string>(), failure)
            : new(image?.Config ?? ByReference(container.Image), secrets.ToDictionary(secret => secret.Key, secret => secret.Value!));
    }

    /// <returns>
    /// Null when the task can start. A definition without an execution role names no secrets, and the instance's role does the rest.
    /// </returns>
    private string? Refusal(EcsTask task)
    {
        var container = task.Definition.Main;
        if (container.Log is { } log && !world.Get<LogStore>().Groups.ContainsKey(log.Group))
            return $"{NoLog}ResourceNotFoundException: The specified log group does not exist.";
        if ((string?)JsonNode.Parse(task.Definition.Spec.Document ?? "{}")!["executionRoleArn"] is not { } named) return null;
        if (world.Get<RoleStore>().Find(named) is not { } role || !TrustsEcs(role))
            return $"ECS was unable to assume the role '{named}' that was provided for this task. Please verify that the role being passed "
                + "has the proper trust relationship and permissions and that your IAM user has permissions to pass this role.";
        var region = world.Region ?? "";
        return Lacks(NoSecrets, SsmRights.Parameters("ssm:GetParameters", world, region, container.Secrets.Values, decrypt: true))
            ?? Lacks("CannotPullECRContainerError: ", Image(region, container.Image))
            ?? Lacks(NoLog, Stream(region, container.Log));

        string? Lacks(string what, IReadOnlyList<Right> rights)
        {
            try
            {
                Sessions.Require(role, $"arn:aws:sts::{World.Account}:assumed-role/{role.Name}/{task.Id}", region, rights);
                return null;
            }
            catch (AwsException refused)
            {
                return $"{what}{refused.Code}: {refused.Message}";
            }
        }
    }

    private static bool TrustsEcs(Role role) =>
        PolicyEvaluator.Evaluate([role.Trust], "sts:AssumeRole", role.Arn, new Dictionary<string, string>(), [Service]) == Ruling.Allowed;

    private static Right[] Image(string region, string image)
    {
        if (!image.StartsWith(Loopback, StringComparison.Ordinal)) return [];
        var repository = $"arn:aws:ecr:{region}:{World.Account}:repository/{image[(image.IndexOf('/') + 1)..].Split('@', ':')[0]}";
        return
        [
            new("ecr:GetAuthorizationToken", Right.Any), new("ecr:BatchCheckLayerAvailability", repository),
            new("ecr:BatchGetImage", repository), new("ecr:GetDownloadUrlForLayer", repository),
        ];
    }

    private static Right[] Stream(string region, LaunchLog? log)
    {
        if (log is null) return [];
        var stream = $"arn:aws:logs:{region}:{World.Account}:log-group:{log.Group}:log-stream:{log.Stream}";
        return [new("logs:CreateLogStream", stream), new("logs:PutLogEvents", stream)];
    }

    private static string? CannotMount(EcsTask task)
    {
        try
        {
            foreach (var mount in task.Definition.Main.Mounts) _ = mount.HostFolder(task.Instance.Spec.VolumePath!);
            return null;
        }
        catch (UnauthorizedAccessException refused)
        {
            return $"CannotStartContainerError: Error response from daemon: {refused.Message}";
        }
    }

    /// <summary>An image of another registry: nothing is known but the digest that the reference itself names.</summary>
    private static ImageConfig ByReference(string image) =>
        ImageConfig.Unknown with { Digest = image.Split('@') is [_, var digest] ? digest : "" };
}
