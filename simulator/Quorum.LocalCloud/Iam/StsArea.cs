using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Iam;

/// <summary>STS: GetCallerIdentity, and the two ways to take on a role of the applied graph.</summary>
internal static partial class StsArea
{
    /// <summary>The only call that is not signed: the token says who asks.</summary>
    public const string ByToken = "AssumeRoleWithWebIdentity";

    private const string ByRole = "AssumeRole", Others = "QuorumRights";
    private const int DefaultSeconds = 3600, MinSeconds = 900, MaxSeconds = 43200, ChainedSeconds = 3600, Forbidden = 403;
    private const int SessionKeyDigits = 11, SecretBytes = 20;

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var record = new CallRecord();
        world.Set(record);
        record.Map(app);
        var roles = new RoleStore(world);
        world.Set(roles);
        world.State.Add(roles);
        var sessions = new Sessions(world);
        world.Set(sessions);
        var web = new WebIdentity(world);
        web.Map(app);
        operations.AddService(AwsXml.Sts, "sts", r => r.Operation switch
        {
            ByToken => [],
            ByRole => [new("sts:AssumeRole", r.Text("RoleArn") ?? "")],
            _ => [new($"sts:{r.Operation}", Right.Any)],
        });
        operations.Add(AwsXml.Sts, "GetCallerIdentity", r =>
        {
            var (arn, userId) = Caller(sessions, r);
            return new { Arn = arn, UserId = userId, World.Account };
        });
        operations.Add(AwsXml.Sts, ByRole, r =>
        {
            var caller = Caller(sessions, r).Arn;
            var context = new Dictionary<string, string>
            {
                ["sts:RoleSessionName"] = r.Text("RoleSessionName") ?? "", ["aws:PrincipalArn"] = caller,
            };
            var refused = $"User: {caller} is not authorized to perform: sts:AssumeRole on resource: {r.Text("RoleArn")}";
            var session = Open(r, context, [caller, World.Account, $"arn:aws:iam::{World.Account}:root"], refused);
            return new { Credentials = Keys(session), AssumedRoleUser = User(session) };
        });
        operations.Add(AwsXml.Sts, ByToken, r =>
        {
            var caller = web.Check(r.Text("WebIdentityToken") ?? "");
            var session = Open(r, caller.Context, [caller.Provider], "Not authorized to perform sts:AssumeRoleWithWebIdentity");
            return new
            {
                Credentials = Keys(session),
                AssumedRoleUser = User(session),
                SubjectFromWebIdentityToken = caller.Subject,
                caller.Provider,
                caller.Audience,
            };
        });

        // Rights on services that are not played here. A stand-in for a program that uses them, e.g. for Pulumi and the bucket with its
        // state, asks for each access with the caller's own keys. It gets nothing, or AWS's refusal.
        operations.AddService(Others, "rights", r =>
        [
            new(
                r.Text("action") ?? "", r.Text("resource") ?? "",
                (r.Body["context"] as JsonObject ?? []).ToDictionary(pair => pair.Key, pair => $"{pair.Value}")),
        ]);
        operations.Add(Others, "Check", _ => null);

        // Like IAM, does not reveal whether the role is missing or does not trust the caller.
        Session Open(AwsRequest r, IReadOnlyDictionary<string, string> context, string[] caller, string refused)
        {
            var (arn, name) = (r.Text("RoleArn") ?? "", r.Text("RoleSessionName") ?? "");
            if (!SessionName.IsMatch(name))
                throw Invalid($"Value '{name}' at 'roleSessionName' failed to satisfy constraint: 2 to 64 of [\\w+=,.@-]");
            var seconds = int.TryParse(r.Text("DurationSeconds"), out var asked) ? asked : DefaultSeconds;
            if (seconds is < MinSeconds or > MaxSeconds)
                throw Invalid($"Value '{seconds}' at 'durationSeconds' failed to satisfy constraint: {MinSeconds} to {MaxSeconds}");
            if (roles.Find(arn) is not { } role || role.Arn != arn
                || PolicyEvaluator.Evaluate([role.Trust], $"sts:{r.Operation}", arn, context, caller) != Ruling.Allowed)
                throw new AwsException("AccessDenied", refused, Forbidden);
            if (sessions.Find(r.AccessKeyId) is not null && seconds > ChainedSeconds)
                throw Invalid("The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining");
            if (seconds > role.MaxSessionSeconds)
                throw Invalid("The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
            var id = $"{world.Random.NextUInt64():X16}";
            var session = new Session(
                "ASIALOCAL" + id[..SessionKeyDigits], role.Name, $"arn:aws:sts::{World.Account}:assumed-role/{role.Name}/{name}",
                $"AROA{id}:{name}", world.UtcNow.AddSeconds(seconds), Secret(), Secret());
            sessions.Add(session);
            return session;
        }
    }

    private static object Keys(Session session) => new
    {
        session.AccessKeyId,
        SecretAccessKey = session.Secret,
        SessionToken = session.Token,
        Expiration = $"{session.Expires.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}",
    };

    private static object User(Session session) => new { session.Arn, AssumedRoleId = session.UserId };

    private static string Secret() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes));

    private static AwsException Invalid(string message) => new("ValidationError", message);

    private static (string Arn, string UserId) Caller(Sessions sessions, AwsRequest call) => sessions.Find(call.AccessKeyId) is { } session
        ? (session.Arn, session.UserId)
        : ($"arn:aws:iam::{World.Account}:user/{call.AccessKeyId}", "AIDA" + call.AccessKeyId.ToUpperInvariant());

    [GeneratedRegex(@"^[\w+=,.@-]{2,64}\z")]
    private static partial Regex SessionName { get; }
}
