using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>
/// The permissions for Pulumi's state bucket and for the KMS key that encrypts the state's secrets. Both are created before the
/// first deployment, and several stacks may share them. A role can access only this stack's objects, so that staging's workflow cannot
/// overwrite production's state.
/// </summary>
internal sealed class StatePermissions(InfraConfig config, string stack)
{
    private const string Alias = "alias/";

    private readonly (string Name, string Region)? bucket = Parse(config, config.StateBackend, "s3://");
    private readonly (string Name, string Region)? key = Parse(config, config.SecretsProvider, "awskms://");

    public IEnumerable<Statement> Read =>
    [
        .. When(bucket is not null,
            Allow("FindsTheState", "s3:ListBucket", [$"arn:aws:s3:::{bucket?.Name.Split('/')[0]}"]),
            Allow("ReadsTheStateOfThisStack", "s3:GetObject", [$"{StateFolderArn}/meta.yaml", .. StackObjectArns])),
        .. KeyStatements("DecryptsTheState", "kms:Decrypt"),
    ];

    public IEnumerable<Statement> Write =>
    [
        .. When(bucket is not null, Allow("WritesTheStateOfThisStack", "s3:DeleteObject PutObject", StackObjectArns)),
        .. KeyStatements("EncryptsTheState", "kms:Encrypt"),
    ];

    // Pulumi keeps a stack's checkpoint, history, backups and locks in separate folders: .pulumi/KIND/PROJECT/STACK…
    private string StateFolderArn => $"arn:aws:s3:::{bucket?.Name}/.pulumi";

    private string[] StackObjectArns =>
        [$"{StateFolderArn}/*/{InfraProgram.Project}/{stack}.*", $"{StateFolderArn}/*/{InfraProgram.Project}/{stack}/*"];

    private IEnumerable<Statement> KeyStatements(string sid, string action)
    {
        if (key is null) return [];

        var (name, region) = key.Value;
        var accountPrefix = $"arn:aws:kms:{region}:{config.AccountId}:";
        var aliasStart = name.IndexOf(Alias, StringComparison.Ordinal);
        if (aliasStart < 0)
        {
            var keyArn = name.StartsWith("arn:", StringComparison.Ordinal) ? name : $"{accountPrefix}key/{name}";
            return [Allow(sid, action, [keyArn])];
        }

        // An IAM policy cannot use an alias as the key's resource, so the alias is matched in a condition.
        var arnPrefix = aliasStart > 0 ? name[..aliasStart] : accountPrefix;
        var alias = name[aliasStart..];
        return
        [
            Allow(sid, action, [$"{arnPrefix}key/*"], ("ForAnyValue:StringEquals", "kms:ResourceAliases", [alias])),
        ];
    }

    /// <summary>Returns the name and region in a URL such as <c>s3://my-state?region=eu-west-1</c>.</summary>
    /// <returns>Null if the URL does not begin with the given scheme.</returns>
    public static (string Name, string Region)? Parse(InfraConfig config, string url, string scheme)
    {
        if (!url.StartsWith(scheme, StringComparison.Ordinal)) return null;

        var parts = url[scheme.Length..].Split('?', 2);
        var name = parts[0].Trim('/');
        var options = parts[^1].Split('&');

        const string regionPrefix = "region=";
        var regionOption = options.FirstOrDefault(option => option.StartsWith(regionPrefix, StringComparison.Ordinal));
        var region = regionOption?[regionPrefix.Length..] ?? config.Region;
        return (name, region);
    }
}
