using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Protocol;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Kibana;

/// <summary>
/// Simulates the load balancers in front of ECS services. They register tasks, run HTTP health checks and forward connections. They do not
/// support TLS, because the embedded AWS has no ACM.
/// </summary>
internal sealed class ApplicationBalancers(World world) : IServiceBalancers, IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2), ResponseTimeout = TimeSpan.FromSeconds(5);

    private static readonly Health Healthy = new("healthy", null, null);
    private static readonly Health Initial = new("initial", "Elb.InitialHealthChecking", "Initial health checks in progress");
    private static readonly Health TimedOut = new("unhealthy", "Target.Timeout", "Request timed out");
    private static readonly Health Unused = new("unused", "Target.NotInUse", "No load balancer uses the target group");

    private readonly Dictionary<Target, Health> _targets = [];
    private readonly Dictionary<string, (string Url, IDisposable Port)> _listeners = [];
    private readonly CancellationTokenSource _stop = new();
    private Task? _healthCheckLoop;

    private IEnumerable<EcsService> Services => world.Get<EcsModel>().Clusters
        .SelectMany(cluster => cluster.Services)
        .Where(service => service is { Spec.OnFargate: true, Status: EcsServiceStatus.Active });

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var balancers = new ApplicationBalancers(world);
        world.Set<IServiceBalancers>(balancers);
        if (balancers.Services.Any(service => TargetGroupsOf(service).Any())) world.Queue.After(TimeSpan.Zero, balancers.StartChecks);

        operations.Add(AwsXml.Balancing, "DescribeTargetHealth", call => balancers.DescribeHealth(call.Required("TargetGroupArn")));
        app.MapOwn("GET", "fronts/{group}", context =>
        {
            var url = world.Do(() => balancers.ListenerUrlOf($"{context.Request.RouteValues["group"]}"));
            return Task.FromResult<object>(new { url });
        });
    }

    public void AttachTargetGroup(string arn)
    {
        var problem = Find(TargetGroup.NameIn(arn)) switch
        {
            null => "does not exist",
            { Balancer: null } => "does not have an associated load balancer",
            { Type: not "ip" and var type } => $"has target type {type}, which is incompatible with the awsvpc network mode",
            _ => null,
        };
        if (problem is not null) throw EcsException.Invalid($"The target group with targetGroupArn {arn} {problem}.");

        StartChecks();
    }

    public bool IsInUse(string name) => TargetsOf(name).Any() || Services.SelectMany(TargetGroupsOf).Any(each => each.Group == name);

    public object Describe(string arn)
    {
        var group = Require(arn);
        return new
        {
            TargetGroupArn = arn,
            TargetType = group.Type,
            Protocol = group.Resource.Text("protocol"),
            VpcId = group.Resource.Text("vpcId"),
            HealthCheckPath = group.CheckPath,
            HealthCheckPort = group.CheckPort,
            Matcher = new { HttpCode = group.HealthyStatusCodes },
            LoadBalancerArns = new[] { group.BalancerArn }.OfType<string>(),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_healthCheckLoop is not null) await _healthCheckLoop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var listener in _listeners.Values) listener.Port.Dispose();
    }

    private static IEnumerable<(string Group, int Port)> TargetGroupsOf(EcsService service) =>
        AwsRequest.Items(JsonNode.Parse(service.Spec.Document!)!["loadBalancers"])
            .Select(each => (TargetGroup.NameIn($"{each!["targetGroupArn"]}"), (int)each["containerPort"]!));

    private TargetGroup? Find(string name) => TargetGroup.Find(world.Get<ResourceStore>().Graph, name);

    private TargetGroup Require(string arn) =>
        Find(TargetGroup.NameIn(arn)) ?? throw new AwsException("TargetGroupNotFound", "One or more target groups not found");

    private IEnumerable<Target> TargetsOf(string group) => _targets.Keys.Where(target => target.Group == group && target.Task.Live);

    private object DescribeHealth(string arn)
    {
        var group = Require(arn);
        if (group.Type != "ip") throw AwsException.NotModelled("DescribeTargetHealth of instances");

        var targets = TargetsOf(group.Resource.AwsName)
            .Select(target => new { Target = new { Id = target.Address, target.Port }, TargetHealth = _targets[target] });
        return new { TargetHealthDescriptions = targets.ToList() };
    }

    private string ListenerUrlOf(string group)
    {
        if (!_listeners.ContainsKey(group)) _listeners[group] = OpenListener(group);
        return _listeners[group].Url;
    }

    private (string Url, IDisposable Port) OpenListener(string group)
    {
        var host = $"{group}.elb.internal";
        if (world.Options.Machine is { } machine) return ($"http://{host}", machine.OpenBalancer(host, () => ChooseTarget(group).Address));

        var port = PortForward.TryOpen(new(IPAddress.Loopback, 0), async cancellation =>
            await ConnectAsync(ChooseTarget(group), cancellation))
            ?? throw new RefusedException("no port on 127.0.0.1 is free");
        return ($"http://{port.Address}", port);
    }

    /// <summary>Chooses a healthy target for a connection. If no target is healthy, chooses any reachable target.</summary>
    private Target ChooseTarget(string group) => world.Do(() =>
    {
        Register();
        var reachableTargets = TargetsOf(group).Where(target => HealthIfUnreachable(target) is null);
        return reachableTargets.MaxBy(target => _targets[target] == Healthy) ?? throw new SocketException((int)SocketError.HostDown);
    });

    private Task<Stream> ConnectAsync(Target target, CancellationToken cancellation) =>
        world.Get<PrivateNetwork>().ConnectAsync(new(IPAddress.Parse(target.Address), target.Port), cancellation);

    private void StartChecks()
    {
        // The health checks keep running after the request that starts them, so they must not inherit its execution context.
        using var detached = ExecutionContext.SuppressFlow();
        _healthCheckLoop ??= Task.Run(async () =>
        {
            while (true)
            {
                foreach (var target in world.Do(Register))
                {
                    var health = world.Do(() => HealthIfUnreachable(target)) ?? await CheckAsync(target);
                    world.Do(() => _targets[target] = health);
                }

                await Task.Delay(PollInterval, world.Time, _stop.Token);
            }
        });
    }

    /// <summary>
    /// Registers each running task in the target groups that its service had when the task's deployment started. A task stays registered
    /// until it stops.
    /// </summary>
    private List<Target> Register()
    {
        var runningTargets =
            from service in Services
            from task in service.Tasks
            where task.StartedBy == service.Primary.Id && task.LastStatus == EcsTaskStatus.Running
            from membership in TargetGroupsOf(service)
            select new Target(membership.Group, service, task, membership.Port);
        foreach (var target in runningTargets) _targets.TryAdd(target, Initial);
        foreach (var target in _targets.Keys.Where(target => !target.Task.Live)) _targets.Remove(target);
        return [.. _targets.Keys];
    }

    private Health? HealthIfUnreachable(Target target)
    {
        if (Find(target.Group) is not { Balancer: not null } group) return Unused;

        var network = JsonNode.Parse(target.Service.Spec.Document!)!["networkConfiguration"]!["awsvpcConfiguration"]!;
        var securityGroups = AwsRequest.Items(network["securityGroups"]).Select(id => $"{id}").ToList();
        return group.BalancerCanReach(securityGroups, target.Port) ? null : TimedOut;
    }

    private async Task<Health> CheckAsync(Target target)
    {
        if (world.Do(() => Find(target.Group)) is not { } group) return Unused;

        var handler = world.Options.Machine?.CreateHandler(caPem: "", resolve: host => host) ?? new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectCallback = async (_, cancellation) => await ConnectAsync(target, cancellation),
        };
        using var http = new HttpClient(handler) { Timeout = world.Options.Machine is null ? ResponseTimeout : Timeout.InfiniteTimeSpan };
        try
        {
            using var answer = await http.GetAsync($"http://{target.Address}:{target.Port}{group.CheckPath}", _stop.Token);
            var code = (int)answer.StatusCode;
            return group.Accepts(code) ? Healthy : new("unhealthy", "Target.ResponseCodeMismatch", $"Health checks failed with [{code}]");
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return TimedOut;
        }
    }

    private sealed record Health(string State, string? Reason, string? Description);

    private sealed record Target(string Group, EcsService Service, EcsTask Task, int Port)
    {
        public string Address => Task.InstanceSpec.Address;
    }
}
