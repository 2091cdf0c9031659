using System.Text.RegularExpressions;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>Handles the KMS calls that find any key, and that create keys and aliases outside a stack.</summary>
internal sealed partial class KeyCalls(ResourceStore store, DirectResources resources)
{
    public const string Target = "TrentService";

    [GeneratedRegex(@"^alias/(?!aws/)[a-zA-Z0-9/_-]{1,250}\z")]
    private static partial Regex AliasName { get; }

    public void Map(AwsOperations operations)
    {
        operations.AddService(Target, "kms", RightsOf);
        operations.Add(Target, "ListKeys", _ => new { Keys = All().Select(key => new { KeyId = key.Id }) });
        operations.Add(Target, "DescribeKey", call => Describe(Find(call.Required("KeyId"))));
        operations.Add(Target, "CreateKey", Create);
        operations.Add(Target, "CreateAlias", CreateAlias);
    }

    private static List<Right> RightsOf(AwsRequest call)
    {
        var right = new Right($"kms:{call.Operation}", call.Text("KeyId") is ['a', 'r', 'n', ':', ..] arn ? arn : Right.Any);
        return call.Items("Tags").Count > 0 ? [right, new("kms:TagResource", Right.Any)] : [right];
    }

    private static object Describe(DirectKey key) => new { KeyMetadata = new { KeyId = key.Id, key.Description, KeyState = key.State } };

    private static AwsException NotFound() => new("NotFoundException", "The key does not exist");

    private IEnumerable<DirectKey> All() => store.Graph.OfType(ResourceTypes.KmsKey)
        .Select(key => new DirectKey(key.Id!, key.Text("description") ?? "", [], default)
        {
            State = key.Text(LookupArea.KeyStateInput) ?? "Enabled",
        })
        .Concat(resources.Keys);

    /// <param name="name">A key's id or alias, or the ARN of either.</param>
    private DirectKey Find(string name)
    {
        var id = resources.Aliases.GetValueOrDefault(name.Split(':')[^1]) ?? name.Split('/')[^1];
        return All().FirstOrDefault(key => key.Id == id) ?? throw NotFound();
    }

    private object Create(AwsRequest call)
    {
        call.Refuse("ValidationException", "Policy", "KeySpec", "KeyUsage", "Origin", "MultiRegion");
        var tags = call.Items("Tags").ToDictionary(tag => $"{tag!["TagKey"]}", tag => $"{tag!["TagValue"]}");
        var id = $"00000000-0000-4000-8000-{resources.Keys.Count + 1:x12}";
        resources.Keys.Add(new(id, call.Text("Description") ?? "", tags, call.World.UtcNow));
        resources.Changed();
        return Describe(resources.Keys[^1]);
    }

    private object? CreateAlias(AwsRequest call)
    {
        var alias = call.Required("AliasName");
        if (!AliasName.IsMatch(alias)) throw new AwsException("InvalidAliasNameException", $"{alias} is not a valid alias");

        var key = Find(call.Required("TargetKeyId"));
        if (call.World.UtcNow < key.Created + resources.KeyDelay) throw NotFound();
        if (key.State == "PendingDeletion") throw new AwsException("KMSInvalidStateException", $"{key.Id} is pending deletion.");
        if (!resources.Aliases.TryAdd(alias, key.Id)) throw new AwsException("AlreadyExistsException", $"{alias} already exists");

        resources.Changed();
        return null;
    }
}
