using Quorum.LocalCloud.Iam;

namespace Quorum.LocalCloud.Apply;

/// <summary>Reads the roles, instance profiles and OpenID Connect providers out of a graph.</summary>
internal static class GraphRoles
{
    private const string
        RoleType = "aws:iam/role:Role", InlineType = "aws:iam/rolePolicy:RolePolicy",
        AttachmentType = "aws:iam/rolePolicyAttachment:RolePolicyAttachment", ProfileType = "aws:iam/instanceProfile:InstanceProfile";

    public const string PolicyType = "aws:iam/policy:Policy";
    public const string ProviderType = "aws:iam/openIdConnectProvider:OpenIdConnectProvider";

    public static readonly IReadOnlyList<string> Types = [RoleType, InlineType, PolicyType, AttachmentType, ProfileType, ProviderType];

    public static Identities Read(Graph graph)
    {
        var documents = graph.OfType(PolicyType).ToDictionary(policy => policy.AwsName, Document);
        string? Managed(string? arn) => arn is null ? null : documents.GetValueOrDefault(arn[(arn.LastIndexOf('/') + 1)..]);
        var roles =
            from role in graph.OfType(RoleType)
            let inline = graph.OfType(InlineType).Where(policy => policy.Text("role") == role.AwsName).Select(Document)
            let attached = graph.OfType(AttachmentType).Where(attachment => attachment.Text("role") == role.AwsName)
            let managed = attached.Select(attachment => Managed(attachment.Text("policyArn"))).OfType<string>()
            select new Role(
                role.AwsName, role.Text("assumeRolePolicy") ?? "{}", [.. inline, .. managed], Managed(role.Text("permissionsBoundary")))
            {
                Path = role.Text("path") ?? "/",
                MaxSessionSeconds = role.Number("maxSessionDuration") ?? Role.DefaultSessionSeconds,
            };
        return new(
            [.. roles],
            graph.OfType(ProfileType).ToDictionary(profile => profile.AwsName, profile => profile.Text("role") ?? ""),
            graph.OfType(ProviderType).ToDictionary(
                provider => provider.Text("url") ?? "",
                provider => provider.Inputs["clientIdLists"]!.AsArray().Select(audience => $"{audience}").ToArray()));
    }

    private static string Document(GraphResource policy) => policy.Text("policy") ?? "{}";
}
