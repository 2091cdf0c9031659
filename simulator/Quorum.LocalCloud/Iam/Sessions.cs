using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Iam;

/// <param name="Arn">As GetCallerIdentity tells: <c>arn:aws:sts::…:assumed-role/role/session</c>.</param>
/// <param name="Token">Sent beside the signature.</param>
internal sealed record Session(
    string AccessKeyId, string Role, string Arn, string UserId, DateTimeOffset Expires, string Secret, string Token);

/// <summary>
/// Sessions of roles taken on since this process began. Calls signed with their keys have the role's rights and no others; the only other
/// key is the administrator's, as whom the pipeline runs on this machine.
/// </summary>
internal sealed class Sessions(World world)
{
    private readonly Dictionary<string, Session> _byKey = new(StringComparer.Ordinal);

    public Session? Find(string accessKeyId) => _byKey.GetValueOrDefault(accessKeyId);

    public void Add(Session session) => _byKey[session.AccessKeyId] = session;

    /// <summary>Lets a call through, or throws what AWS answers. Under the world's lock.</summary>
    /// <param name="rights">What the call needs; null when this AWS cannot tell, and so refuses it to a role.</param>
    public void Require(AwsRequest call, IReadOnlyList<Right>? rights)
    {
        if (Find(call.AccessKeyId) is not { } session) return;
        if (session.Expires <= world.UtcNow)
            throw new AwsException("ExpiredTokenException", "The security token included in the request is expired");
        if (rights is null)
            throw new AwsException(
                "AccessDeniedException",
                $"A role cannot call {call.Operation}, because authorization of this operation is not modelled by the embedded AWS.");
        if (world.Get<RoleStore>().Find(session.Role) is not { } role)
            throw new AwsException("UnrecognizedClientException", "The security token included in the request is invalid.");
        Right[] asUser =
        [
            .. rights.Select(right =>
                right with { Context = new Dictionary<string, string>(right.Context) { ["aws:userid"] = session.UserId } }),
        ];
        Require(role, session.Arn, call.Region, asUser);
    }

    /// <summary>The same for who acts without a call of its own, e.g. an instance.</summary>
    public static void Require(Role role, string who, string region, IReadOnlyList<Right> rights)
    {
        foreach (var (action, resource, context) in rights)
        {
            var ruling = role.May(
                action, resource,
                new Dictionary<string, string>(context) { ["aws:PrincipalArn"] = role.Arn, ["aws:RequestedRegion"] = region });
            if (ruling == Ruling.Allowed) continue;
            var why = ruling == Ruling.ExplicitlyDenied
                ? "with an explicit deny in an identity-based policy"
                : $"because no identity-based policy allows the {action} action";
            throw new AwsException(
                "AccessDeniedException", $"User: {who} is not authorized to perform: {action} on resource: {resource} {why}");
        }
    }
}
