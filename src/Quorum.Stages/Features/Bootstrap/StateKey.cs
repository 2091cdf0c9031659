using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using static Quorum.Features.Bootstrap.AccountCalls;

namespace Quorum.Features.Bootstrap;

/// <summary>Finds or creates the KMS key that encrypts the secrets in Pulumi's state.</summary>
internal sealed class StateKey(IAmazonKeyManagementService kms, InfraConfig config, IClock clock, CancellationToken cancellation)
{
    public const string Alias = "alias/quorum-state";

    /// <summary>KMS cannot create a key and its alias in one call. A run that ended between the two left a key with this text.</summary>
    private const string Description = "Quorum: encrypts the secrets in Pulumi's state";

    private const string NotFound = "NotFoundException";

    /// <param name="name">A key's id or alias, or the ARN of either.</param>
    /// <exception cref="StageException">The key exists, but cannot be used.</exception>
    public async Task<bool> ExistsAsync(string name)
    {
        var found = await SendAsync("kms:DescribeKey", () => kms.DescribeKeyAsync(name, cancellation), cancellation, NotFound);
        if (found?.KeyMetadata is not { } key || key.KeyState == KeyState.Enabled) return found is not null;

        var enable = ShellCommand.Of($"aws kms enable-key --key-id {key.KeyId} --region {config.Region}");
        var repair = key.KeyState == KeyState.PendingDeletion ? Base.Stack.LostKey.CancelDeletionCommand(key.KeyId, config.Region) : enable;
        throw new StageException($"Nothing was changed: the KMS key {name} is in the state {key.KeyState}.", $"{repair}\n{Advice.Rerun}");
    }

    /// <summary>Adds the steps that the key still needs.</summary>
    public async Task PlanAsync(List<SetupStep> steps)
    {
        if (await ExistsAsync(Alias)) return;

        var unnamed = await SendAsync("kms:ListKeys", () => kms.KeysDescribedAsAsync(Description, cancellation), cancellation);
        var id = unnamed!.FirstOrDefault();
        if (id is null) steps.Add(new("create a KMS key for the state's secrets", async () => id = await CreateAsync()));
        steps.Add(new($"name the key {Alias}", () => NameAsync(id!)));
    }

    private async Task<string> CreateAsync()
    {
        var request = new CreateKeyRequest { Description = Description };
        if (config.Tags.Count > 0) request.Tags = [.. config.Tags.Select(tag => new Tag { TagKey = tag.Key, TagValue = tag.Value })];
        var permissions = config.Tags.Count > 0 ? "kms:CreateKey, kms:TagResource" : "kms:CreateKey";
        var created = await SendAsync(permissions, () => kms.CreateKeyAsync(request, cancellation), cancellation);
        return created!.KeyMetadata.KeyId;
    }

    // KMS is eventually consistent, so it may not know a key that it has just created.
    private async Task NameAsync(string id)
    {
        var wait = new Wait("KMS to find the new key", TimeSpan.FromMinutes(2), TimeSpan.FromSeconds(2), clock);
        if (!await wait.UntilAsync(TryAsync, cancellation)) throw new StageException($"KMS does not find the new key {id}.", Advice.Rerun);

        async Task<bool> TryAsync() =>
            await SendAsync("kms:CreateAlias", () => kms.CreateAliasAsync(Alias, id, cancellation), cancellation, NotFound) is not null;
    }
}
