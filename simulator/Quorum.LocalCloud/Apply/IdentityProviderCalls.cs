using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>Handles IAM's call that reads an OpenID Connect provider.</summary>
internal static class IdentityProviderCalls
{
    public const string GetOperation = "GetOpenIDConnectProvider";

    private const string ArnField = "OpenIDConnectProviderArn";

    public static void Map(ResourceStore store, AwsOperations operations)
    {
        operations.AddService(AwsXml.Iam, "iam", call => [new($"iam:{call.Operation}", call.Required(ArnField))]);
        operations.Add(AwsXml.Iam, GetOperation, call =>
        {
            var issuer = call.Required(ArnField).Split(":oidc-provider/")[^1];
            var provider = store.Graph.OfType(GraphRoles.ProviderType).FirstOrDefault(each => each.Text("url") == $"https://{issuer}")
                ?? throw new AwsException("NoSuchEntity", $"The account has no OpenID Connect provider for {issuer}.", 404);
            return new { Url = issuer, Tags = provider.Tags().Select(tag => new { tag.Key, tag.Value }) };
        });
    }
}
