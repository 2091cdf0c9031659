using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>Handles IAM's calls that read an OpenID Connect provider or a role.</summary>
internal static class IdentityProviderCalls
{
    public const string GetOperation = "GetOpenIDConnectProvider";

    private const string ArnField = "OpenIDConnectProviderArn";

    public static void Map(ResourceStore store, AwsOperations operations)
    {
        operations.AddService(AwsXml.Iam, "iam", call => [new($"iam:{call.Operation}", call.Text(ArnField) ?? Right.Any)]);
        operations.Add(AwsXml.Iam, "GetRole", call =>
        {
            var role = call.World.Get<Iam.RoleStore>().Find(call.Required("RoleName"))
                ?? throw new AwsException("NoSuchEntity", $"The role with name {call.Text("RoleName")} cannot be found.", 404);
            return new { Role = new { RoleName = role.Name, role.Path, role.Arn } };
        });
        operations.Add(AwsXml.Iam, GetOperation, call =>
        {
            var issuer = call.Required(ArnField).Split(":oidc-provider/")[^1];
            var provider = store.Graph.OfType(GraphRoles.ProviderType).FirstOrDefault(each => each.Text("url") == $"https://{issuer}")
                ?? throw new AwsException("NoSuchEntity", $"The account has no OpenID Connect provider for {issuer}.", 404);
            return new { Url = issuer, Tags = provider.Tags().Select(tag => new { tag.Key, tag.Value }) };
        });
    }
}
