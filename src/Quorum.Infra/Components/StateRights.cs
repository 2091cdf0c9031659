using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>
/// Rights on Pulumi's state and on the key of its secrets. Both are made by hand before the first deployment, and several stacks may share
/// them: a role gets this stack's objects and no others, so that staging's workflow cannot rewrite production's state.
/// </summary>
internal sealed class StateRights(InfraConfig config, string stack)
{
    private const string Alias = "alias/";

    private readonly (string Name, string Region)? bucket = Parse(config, config.StateBackend, "s3://");
    private readonly (string Name, string Region)? key = Parse(config, config.SecretsProvider, "awskms://");

    public IEnumerable<Statement> Read =>
    [
        .. When(bucket is not null,
            Allow("FindsTheState", "s3:ListBucket", [$"arn:aws:s3:::{bucket?.Name.Split('/')[0]}"]),
            Allow("ReadsTheStateOfThisStack", "s3:GetObject", [$"{Objects}/meta.yaml", .. OfThisStack])),
        .. UseKey("DecryptsTheState", "kms:Decrypt"),
    ];

    public IEnumerable<Statement> Write =>
    [
        .. When(bucket is not null, Allow("WritesTheStateOfThisStack", "s3:DeleteObject PutObject", OfThisStack)),
        .. UseKey("EncryptsTheState", "kms:Encrypt"),
    ];

    // Pulumi keeps checkpoint, history, backups and locks of a stack in folders of their own: .pulumi/KIND/PROJECT/STACK…
    private string Objects => $"arn:aws:s3:::{bucket?.Name}/.pulumi";

    private string[] OfThisStack => [$"{Objects}/*/{InfraProgram.Project}/{stack}.*", $"{Objects}/*/{InfraProgram.Project}/{stack}/*"];

    private IEnumerable<Statement> UseKey(string because, string action)
    {
        if (key is not var (name, region)) yield break;
        var account = $"arn:aws:kms:{region}:{config.AccountId}:";
        var alias = name.IndexOf(Alias, StringComparison.Ordinal);
        // A policy cannot name a key by its alias. The alias is a condition instead.
        yield return alias < 0
            ? Allow(because, action, [name.StartsWith("arn:", StringComparison.Ordinal) ? name : $"{account}key/{name}"])
            : Allow(because, action, [$"{(alias > 0 ? name[..alias] : account)}key/*"],
                ("ForAnyValue:StringEquals", "kms:ResourceAliases", [name[alias..]]));
    }

    /// <summary><c>scheme://name?region=…</c>; null for a URL of another kind, which needs no rights on AWS.</summary>
    private static (string Name, string Region)? Parse(InfraConfig config, string url, string scheme)
    {
        if (!url.StartsWith(scheme, StringComparison.Ordinal)) return null;
        var parts = url[scheme.Length..].Split('?', 2);
        const string region = "region=";
        var given = parts[^1].Split('&').FirstOrDefault(option => option.StartsWith(region, StringComparison.Ordinal));
        return (parts[0].Trim('/'), given?[region.Length..] ?? config.Region);
    }
}
