using System.Text.Json.Nodes;
using Amazon.CloudWatchLogs.Model;
using Amazon.ECR.Model;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.SecurityToken.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Running;
using Failed = Quorum.Base.Running.Failed;
using ResourceAlreadyExistsException = Amazon.CloudWatchLogs.Model.ResourceAlreadyExistsException;

namespace Quorum.Features.Verification;

/// <summary>
/// Finds out what the task execution role can do: uses image, secrets and log stream as the ECS agent does. What a deployer may read says
/// nothing about the agent.
/// </summary>
internal sealed class ExecutionRole(RoleClients role, string arn, HttpClient downloads) : IDisposable
{
    /// <summary>The role's trust policy allows only this session name.</summary>
    private const string SessionName = "quorum-verify";

    private const int SessionSeconds = 900;

    public string Arn => arn;

    /// <exception cref="AmazonServiceException">The role does not exist or does not trust the caller.</exception>
    public static async Task<ExecutionRole> AssumeAsync(AwsClients aws, string role, HttpClient downloads, CancellationToken cancellation)
    {
        var request = new AssumeRoleRequest { RoleArn = role, RoleSessionName = SessionName, DurationSeconds = SessionSeconds };
        var answer = await aws.Sts.AssumeRoleAsync(request, cancellation);
        var key = answer.Credentials;
        var clients = aws.As(new SessionAWSCredentials(key.AccessKeyId, key.SecretAccessKey, key.SessionToken));
        return new(clients, answer.AssumedRoleUser.Arn, downloads);
    }

    public void Dispose() => role.Dispose();

    /// <summary>Reads manifest and platform like a pull.</summary>
    public async Task<Reading<ImageFact>> ImageAsync(string repository, string digest, string reference, CancellationToken cancellation)
    {
        var request = new BatchGetImageRequest
        {
            RepositoryName = repository,
            ImageIds = [new ImageIdentifier { ImageDigest = digest }],
            AcceptedMediaTypes = [.. MediaTypes.Manifests],
        };
        var answer = await role.Ecr.BatchGetImageAsync(request, cancellation);
        if (answer.Images is not [{ ImageManifest: { } text }, ..])
            return new Failed($"{reference} is not in ECR: {answer.Failures?.FirstOrDefault()?.FailureReason ?? "no image came back"}");
        var manifest = JsonNode.Parse(text)!;
        if (manifest["manifests"] is JsonArray parts)
            return new ImageFact(reference, [.. parts.Select(part => part!["platform"]).OfType<JsonNode>().Select(Platform)]);
        var layer = new GetDownloadUrlForLayerRequest { RepositoryName = repository, LayerDigest = (string)manifest["config"]!["digest"]! };
        var url = await role.Ecr.GetDownloadUrlForLayerAsync(layer, cancellation);
        return new ImageFact(reference, [Platform(JsonNode.Parse(await downloads.GetByteArrayAsync(url.DownloadUrl, cancellation))!)]);
    }

    /// <summary>Reads every secret that these revisions name. Does not keep the values.</summary>
    public async Task<Reading<IReadOnlyList<SecretFact>>> SecretsAsync(
        IReadOnlyList<(string Slot, Secret Secret)> secrets, CancellationToken cancellation)
    {
        var byName = secrets.GroupBy(each => NameOf(each.Secret.ValueFrom)).OrderBy(group => group.Key, StringComparer.Ordinal).ToList();
        if (byName.Find(group => group.Key.Contains(":secretsmanager:", StringComparison.Ordinal)) is { } other)
            return new Failed($"a task definition uses the Secrets Manager secret {other.Key}, but Quorum reads only SSM parameters; "
                + $"copy the secret to an SSM parameter yourself");
        var found = await role.Ssm.FindAllAsync(byName.Select(group => group.Key), decrypts: true, cancellation);
        return Reading.List(
        [
            .. from name in byName
               let variables = string.Join(", ", name.Select(each => each.Secret.Name).Distinct())
               let slots = string.Join(", ", name.Select(each => each.Slot).Distinct())
               let parameter = found.Find(each => each?.Name == name.Key)
               select new SecretFact(name.Key, $"{variables} of {slots}", parameter is not null, parameter?.Type?.Value == "SecureString"),
        ]);
    }

    /// <summary>
    /// Creates a stream and writes a line, as the awslogs driver does, which needs two rights. The stream is reused the next time.
    /// </summary>
    public async Task<Reading<string>> LogStreamAsync(string group, DateTimeOffset now, CancellationToken cancellation)
    {
        try
        {
            await role.Logs.CreateLogStreamAsync(
                new CreateLogStreamRequest { LogGroupName = group, LogStreamName = SessionName }, cancellation);
        }
        catch (ResourceAlreadyExistsException)
        {
            // An earlier check created it. The call still proved the right.
        }
        var line = new InputLogEvent { Message = "Verify checked that it can write here", Timestamp = now.UtcDateTime };
        await role.Logs.PutLogEventsAsync(
            new PutLogEventsRequest { LogGroupName = group, LogStreamName = SessionName, LogEvents = [line] }, cancellation);
        return $"{group}/{SessionName}";
    }

    // arn:aws:ssm:region:account:parameter/a/b → /a/b
    private static string NameOf(string valueFrom) =>
        valueFrom.IndexOf(":parameter/", StringComparison.Ordinal) is >= 0 and var at ? valueFrom[(at + ":parameter".Length)..] : valueFrom;

    private static string Platform(JsonNode platform) => $"{platform["os"]}/{platform["architecture"]}";
}
