using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ssm;

/// <summary>Rights that the calls of Systems Manager need: parameters, RunCommand and sessions.</summary>
internal static class SsmRights
{
    /// <summary>What a session that names no document gets.</summary>
    public const string ShellDocument = "SSM-SessionManagerRunShell";

    private const string AwsKeys = "alias/aws/";

    public static IReadOnlyList<Right>? Of(AwsRequest request) => request.Operation switch
    {
        "GetParameter" or "DeleteParameter" => Parameters(request, request.Text("Name")),
        "GetParameters" => Parameters(request, [.. request.Texts("Names")]),
        // Under a key of the customer's the caller must be able to encrypt.
        "PutParameter" when request.Text("Type") == Parameter.Secure && request.Text("KeyId") is { } key && !IsAwsKey(key) =>
            [.. Writing(request), new("kms:Encrypt", key, Through(request.Region))],
        "PutParameter" => Writing(request),
        "AddTagsToResource" => Parameters(request, request.Text("ResourceId")),
        // The resource is the path, not what is found below it.
        "GetParametersByPath" => Parameters(request, request.Text("Path")?.TrimEnd('/')),
        "SendCommand" =>
        [
            new("ssm:SendCommand", Document(request.Region, request.Text("DocumentName") ?? "")),
            .. request.Texts("InstanceIds").Select(id =>
                request.World.Get<Inventory>().PermissionOn(id, request.Region, "ssm:SendCommand", "ssm:resourceTag/")),
        ],
        "StartSession" => StartSession(request),
        "TerminateSession" or "ResumeSession" => [OnSession(request, request.Text("SessionId") ?? "")],
        _ => [new($"ssm:{request.Operation}", Right.Any)],
    };

    private static Right[] Writing(AwsRequest request)
    {
        var put = Parameters(request, request.Text("Name"))[0];
        return request.Items("Tags").Count > 0 ? [put, put with { Action = "ssm:AddTagsToResource" }] : [put];
    }

    private static Right[] StartSession(AwsRequest request)
    {
        const string action = "ssm:StartSession";
        var target = request.World.Get<Inventory>().PermissionOn(request.Text("Target") ?? "", request.Region, action, "ssm:resourceTag/");
        var context = new Dictionary<string, string>(target.Context) { ["ssm:SessionDocumentAccessCheck"] = "true" };
        return [target with { Context = context }, new(action, Document(request.Region, request.Text("DocumentName") ?? ShellDocument))];
    }

    private static Right OnSession(AwsRequest request, string id) => new(
        $"ssm:{request.Operation}",
        $"arn:aws:ssm:{request.Region}:{World.Account}:session/{id}",
        new Dictionary<string, string>
        {
            ["ssm:resourceTag/aws:ssmmessages:session-id"] = request.World.Get<SessionArea>().Find(id)?.Owner ?? "",
        });

    /// <summary>What reading these parameters needs; a SecureString under a key of the customer's needs that key too.</summary>
    public static IReadOnlyList<Right> Parameters(string action, World world, string region, IEnumerable<string> names, bool decrypt)
    {
        var rights = new List<Right>();
        foreach (var name in names.Select(ParameterStore.NameOf))
        {
            rights.Add(new(action, ParameterStore.Arn(region, name)));
            if (decrypt && world.Get<ParameterStore>().Find(name) is { IsSecure: true, KeyId: { } key } && !IsAwsKey(key))
                rights.Add(new("kms:Decrypt", key, Through(region)));
        }
        return rights;
    }

    private static IReadOnlyList<Right> Parameters(AwsRequest request, params string?[] names) =>
        Parameters(
            $"ssm:{request.Operation}", request.World, request.Region, names.Select(name => name ?? ""), request.Flag("WithDecryption"));

    private static bool IsAwsKey(string key) => key.StartsWith(AwsKeys, StringComparison.Ordinal);

    private static Dictionary<string, string> Through(string region) => new() { ["kms:ViaService"] = $"ssm.{region}.amazonaws.com" };

    /// <summary>AWS's own documents belong to no account.</summary>
    private static string Document(string region, string nameOrArn)
    {
        if (nameOrArn.StartsWith("arn:", StringComparison.Ordinal)) return nameOrArn;
        var account = nameOrArn.StartsWith("AWS-", StringComparison.Ordinal) ? "" : World.Account;
        return $"arn:aws:ssm:{region}:{account}:document/{nameOrArn}";
    }
}
