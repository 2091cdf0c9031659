using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ssm;

/// <summary>A Session Manager port forwarding session.</summary>
/// <param name="Owner">The id of the user who started the session.</param>
/// <param name="Properties">The properties of the session document, with parameter values substituted.</param>
internal sealed record PortSession(string Id, string Owner, string Target, Dictionary<string, string> Properties, Dial Dial)
{
    private readonly CancellationTokenSource _end = new();
    private long _lastDataTimestamp = TimeProvider.System.GetTimestamp();
    private bool _isTokenUsed;

    public string Token { get; } = Convert.ToBase64String(RandomNumberGenerator.GetBytes(48));

    public CancellationToken Ended => _end.Token;

    public TimeSpan IdleTime => TimeProvider.System.GetElapsedTime(Interlocked.Read(ref _lastDataTimestamp));

    /// <summary>Validates the session token and marks it as used. A token can open only one data channel.</summary>
    public bool TryConsumeToken(string token) => token == Token && !Interlocked.Exchange(ref _isTokenUsed, true);

    public void Touch() => Interlocked.Exchange(ref _lastDataTimestamp, TimeProvider.System.GetTimestamp());

    public void End() => _ = _end.CancelAsync();
}

/// <summary>
/// The Session Manager API. It supports port forwarding with the deployed stack's own documents, and rejects shell sessions and
/// ResumeSession.
/// </summary>
internal sealed class SessionArea(World world)
{
    private const int StartsPerSecond = 3;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1), PollInterval = TimeSpan.FromMilliseconds(250);
    private readonly ConcurrentDictionary<string, PortSession> _sessions = [];
    private readonly Queue<DateTimeOffset> _recentStartTimes = [];

    /// <summary>AWS ends a session after this long without data.</summary>
    public TimeSpan IdleLimit { get; set; } = TimeSpan.FromMinutes(20);

    public IEnumerable<PortSession> Active => _sessions.Values.Where(session => !session.Ended.IsCancellationRequested);

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var area = new SessionArea(world);
        world.Set(area);
        operations.Add(SsmArea.Target, "StartSession", area.Start);
        operations.Add(SsmArea.Target, "TerminateSession", r =>
        {
            area.Find(r.Required("SessionId"))?.End();
            return new { SessionId = r.Text("SessionId") };
        });
        app.Lifetime.ApplicationStopping.Register(() => area.Active.ToList().ForEach(session => session.End()));
        app.UseWebSockets();
        app.MapGet("/v1/data-channel/{id}", async context =>
        {
            var session = area.Find($"{context.Request.RouteValues["id"]}");
            if (session is not { Ended.IsCancellationRequested: false } || !context.WebSockets.IsWebSocketRequest)
            {
                context.Response.StatusCode = StatusCodes.Status403Forbidden;
                return;
            }
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            await new DataChannel(socket, session).RunAsync();
        });
    }

    public PortSession? Find(string id) => _sessions.GetValueOrDefault(id);

    private object Start(AwsRequest request)
    {
        while (_recentStartTimes.TryPeek(out var time) && world.UtcNow - time >= Second) _recentStartTimes.Dequeue();
        if (_recentStartTimes.Count >= StartsPerSecond) throw new AwsException("ThrottlingException", "Rate exceeded");
        _recentStartTimes.Enqueue(world.UtcNow);
        var (target, properties) = (request.Required("Target"), Properties(request));
        if (!CanForward(target)) throw new AwsException("TargetNotConnected", $"{target} is not connected.");
        var owner = world.Get<Sessions>().Find(request.AccessKeyId)?.UserId ?? request.AccessKeyId;
        // The session id must not come from the simulator's seed, which can repeat. The Session Manager plugin names a socket after the id,
        // in a folder shared by the entire machine.
        var id = $"{owner.Split(':')[^1]}-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        var session = _sessions[id] = new(id, owner, target, properties, Resolve(target, properties["host"], properties["portNumber"]));
        EndWhenIdleOrOrphaned(session);
        return new
        {
            SessionId = id,
            TokenValue = session.Token,
            StreamUrl = $"ws://127.0.0.1:{world.Port}/v1/data-channel/{id}?role=publish_subscribe",
        };
    }

    private Dictionary<string, string> Properties(AwsRequest request)
    {
        var name = request.Text("DocumentName") ?? SsmRights.ShellDocument;
        if (name.StartsWith("AWS-", StringComparison.Ordinal) || name == SsmRights.ShellDocument)
            throw AwsException.NotModelled($"The document {name}", "InvalidDocument");
        var document = world.Get<CommandDocuments>().Find(name);
        if ((string?)document?.Content["sessionType"] is null)
            throw new AwsException("InvalidDocument", $"There is no Session document with name {name}.");
        if (document!.Content["properties"] is not JsonObject properties
            || (string?)properties["type"] != "LocalPortForwarding" || properties["host"] is null || properties["portNumber"] is null)
            throw AwsException.NotModelled($"The document {name}, which forwards no port to a host,", "InvalidDocument");
        var substitute = document.Substitution((request.Body["Parameters"] as JsonObject ?? [])
            .ToDictionary(one => one.Key, one => (IReadOnlyList<string>)[.. AwsRequest.Items(one.Value).Select(value => $"{value}")]));
        return properties.ToDictionary(one => one.Key, one => substitute($"{one.Value}"));
    }

    private bool CanForward(string target) => ManagedInstances.Find(world, target) is { } instance
        && world.Get<RoleStore>().OfProfile(instance.Profile)
            ?.May("ssmmessages:OpenDataChannel", Right.Any, new Dictionary<string, string>()) is null or Ruling.Allowed;

    // The SSM agent resolves the host name only once. On AWS, a slot's replacement instance has a new address, so an existing session
    // cannot reach it.
    private Dial Resolve(string target, string host, string port)
    {
        var address = IPAddress.TryParse(host, out _)
            ? host
            : BastionShell.Nodes(world, target).FirstOrDefault(node => node.Name == host).Address;
        var slot = world.Get<Inventory>().SiteOfInstance(target).Key(host.Split('.')[0]);
        string? CurrentInstanceId() => world.Do(() => world.Get<Inventory>().InstanceOf(slot)?.Id);
        var originalInstanceId = CurrentInstanceId();
        return cancellation => address is null || CurrentInstanceId() != originalInstanceId
            ? Task.FromException<Stream>(new SocketException((int)SocketError.HostUnreachable))
            : world.Get<PrivateNetwork>().ConnectAsync(
                new(IPAddress.Parse(address), int.Parse(port, CultureInfo.InvariantCulture)), cancellation);
    }

    private void EndWhenIdleOrOrphaned(PortSession session)
    {
        if (session.IdleTime >= IdleLimit || ManagedInstances.Find(world, session.Target) is null) session.End();
        else if (!session.Ended.IsCancellationRequested) world.Queue.After(PollInterval, () => EndWhenIdleOrOrphaned(session));
    }
}
