using System.Net;
using System.Text.Json.Nodes;

namespace Quorum.PulumiDouble;

/// <summary>The state backend <c>s3://bucket</c>: which objects the real CLI reads and writes for which command.</summary>
internal sealed class StateBucket(string buckets, string? url)
{
    private const string Scheme = "s3://", Kms = "awskms://", Project = "quorum";

    private string Bucket => url is not null && url.StartsWith(Scheme, StringComparison.Ordinal)
        ? url[Scheme.Length..].Split('?')[0].Trim('/')
        : throw new CliException("PULUMI_ACCESS_TOKEN must be set for login during non-interactive CLI sessions");

    public async Task OpenAsync()
    {
        await Caller.RequireAsync("s3:ListBucket", $"arn:aws:s3:::{Bucket.Split('/')[0]}");
        if (File.Exists(PathOf("meta.yaml"))) await ObjectAsync("s3:GetObject", "meta.yaml");
        else
        {
            await ObjectAsync("s3:PutObject", "meta.yaml");
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf("meta.yaml"))!);
            await File.WriteAllTextAsync(PathOf("meta.yaml"), "version: 1\n");
        }
    }

    public async Task<JsonObject> ReadAsync(string stack)
    {
        await OpenAsync();
        await ObjectAsync("s3:GetObject", Checkpoint(stack));
        return File.Exists(PathOf(Checkpoint(stack)))
            ? (JsonObject)JsonNode.Parse(await File.ReadAllTextAsync(PathOf(Checkpoint(stack))))!
            : throw new CliException($"no stack named '{stack}' found", CliException.StackNotFound);
    }

    public Task CreateAsync(string stack, JsonObject checkpoint) => LockedAsync(stack, () => File.Exists(PathOf(Checkpoint(stack)))
        ? throw new CliException($"stack '{stack}' already exists")
        : WriteAsync(stack, checkpoint));

    public async Task WriteAsync(string stack, JsonObject checkpoint)
    {
        await ObjectAsync("s3:PutObject", Checkpoint(stack));
        await ObjectAsync("s3:PutObject", $"{Checkpoint(stack)}.bak");
        await ObjectAsync("s3:PutObject", $"history/{Project}/{stack}/{stack}-1.history.json");
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(Checkpoint(stack)))!);
        await File.WriteAllTextAsync(PathOf(Checkpoint(stack)), checkpoint.ToJsonString());
    }

    /// <summary>Holds the stack's lock while the command runs. A process that is killed leaves it behind.</summary>
    public async Task LockedAsync(string stack, Func<Task> command)
    {
        await OpenAsync();
        if (Locks(stack) is { Length: > 0 } held)
            throw new CliException(
                $"the stack is currently locked by {held.Length} lock(s)."
                    + string.Concat(held.Select(name => $"\n  {Scheme}{Bucket}/.pulumi/{name}: {File.ReadAllText(PathOf(name))}")));
        var own = $"{LockFolder(stack)}/{Guid.NewGuid()}.json";
        await ObjectAsync("s3:PutObject", own);
        await File.WriteAllTextAsync(
            PathOf(own), $"created by {Environment.UserName}@{Dns.GetHostName()} (pid {Environment.ProcessId}) at {DateTime.UtcNow:s}Z");
        try
        {
            await command();
        }
        finally
        {
            await DeleteAsync(own);
        }
    }

    /// <summary>All that <c>pulumi cancel</c> does with a bucket: it deletes everybody's locks, and stops no update.</summary>
    public async Task DeleteLocksAsync(string stack)
    {
        await ReadAsync(stack);
        foreach (var name in Locks(stack)) await DeleteAsync(name);
    }

    /// <param name="provider"><c>awskms://alias/name?region=…</c>; nothing is asked for another kind.</param>
    public static Task UseKeyAsync(string provider, string action) => !provider.StartsWith(Kms, StringComparison.Ordinal)
        ? Task.CompletedTask
        : Caller.RequireAsync(
            action,
            $"arn:aws:kms:{Caller.Region}:{Caller.Account}:key/1234abcd",
            new JsonObject { ["kms:ResourceAliases"] = provider[Kms.Length..].Split('?')[0] });

    /// <summary>The engine keeps the resources of all stacks in this folder.</summary>
    public string Resources => PathOf("resources");

    private static string Checkpoint(string stack) => $"stacks/{Project}/{stack}.json";

    private static string LockFolder(string stack) => $"locks/organization/{Project}/{stack}";

    private string[] Locks(string stack) =>
        [.. Directory.CreateDirectory(PathOf(LockFolder(stack))).GetFiles().Select(file => $"{LockFolder(stack)}/{file.Name}")];

    private async Task DeleteAsync(string name)
    {
        await ObjectAsync("s3:DeleteObject", name);
        File.Delete(PathOf(name));
    }

    private string PathOf(string name) => Path.Combine(buckets, Bucket, ".pulumi", name);

    private Task ObjectAsync(string action, string name) => Caller.RequireAsync(action, $"arn:aws:s3:::{Bucket}/.pulumi/{name}");
}
