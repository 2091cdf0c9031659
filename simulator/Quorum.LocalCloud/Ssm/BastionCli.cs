using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ssm;

/// <summary><c>POST /bastion/aws</c>: what an instance's <c>aws</c> was called with, answered as the AWS CLI prints it.</summary>
internal static partial class BastionCli
{
    private const int Forbidden = 403;

    public static void Map(WebApplication app, World world, BastionShell shell) => app.MapPost("/bastion/aws", async context =>
    {
        string text;
        try
        {
            if (context.Request.Headers[BastionShell.TokenHeader] != shell.Token)
                throw new AwsException("AccessDenied", "only the embedded bastion's shell can call this endpoint", Forbidden);
            var form = await context.Request.ReadFormAsync(context.RequestAborted);
            var instance = $"{context.Request.Query["instance"]}";
            text = world.Do(() => Answer(world, instance, [.. form["argument"].Select(argument => argument ?? "")]));
        }
        catch (AwsException e)
        {
            (context.Response.StatusCode, text) = (e.Status, $"An error occurred ({e.Code}): {e.Message}");
        }
        await context.Response.WriteAsync(text + "\n", context.RequestAborted);
    });

    /// <summary>Knows <c>ssm get-parameters</c> with a query for a list of single values, as text.</summary>
    private static string Answer(World world, string instanceId, IReadOnlyList<string> arguments)
    {
        var query = arguments.SkipWhile(argument => argument != "--query").Skip(1).FirstOrDefault() ?? "";
        if (arguments is not ["ssm", "get-parameters", ..] || !Query.IsMatch(query) || !arguments.Contains("--with-decryption")
            || !arguments.Contains("text"))
            throw AwsException.NotModelled($"aws {string.Join(' ', arguments)}", "UnknownOperation");
        var names = arguments.SkipWhile(argument => argument != "--names").Skip(1)
            .TakeWhile(argument => !argument.StartsWith("--", StringComparison.Ordinal)).ToList();
        var profile = world.Get<Inventory>().Instances.Find(instance => instance.Id == instanceId && instance.Runs)?.Profile;
        if (profile is null || world.Get<RoleStore>().OfProfile(profile) is not { } role)
            throw new AwsException(
                "NoCredentials", "Unable to locate credentials: the instance has no instance profile with a role.", Forbidden);
        var region = world.Region ?? "";
        Sessions.Require(
            role, $"arn:aws:sts::{World.Account}:assumed-role/{role.Name}/{instanceId}", region,
            SsmRights.Parameters("ssm:GetParameters", world, region, names, decrypt: true));
        var store = world.Get<ParameterStore>();
        return string.Join('\t', One.Matches(query).Select(match => match.Groups["name"].Value)
            .Select(name => names.Contains(name) ? store.Value(name) ?? "None" : "None"));
    }

    [GeneratedRegex(@"^\[Parameters\[\?Name=='[^']*'\]\.Value\|\[0\](,Parameters\[\?Name=='[^']*'\]\.Value\|\[0\])*\]\z")]
    private static partial Regex Query { get; }

    [GeneratedRegex(@"Name=='(?<name>[^']*)'")]
    private static partial Regex One { get; }
}
