using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Pulumi.Testing;

namespace Quorum.Infra.Export;

/// <summary>
/// Mocks Pulumi's AWS provider while the stack's resources are exported as JSON. An ID is the logical name plus <c>-id</c>, and ARNs have
/// AWS's format. No result depends on time, randomness or the order of calls.
/// </summary>
internal class MockCloud(InfraConfig config) : IMocks
{
    private const int ArnSuffixBytes = 8;

    private readonly Dictionary<(string Type, string Name), MockResourceArgs> registered = [];

    public MockResourceArgs? Find(string type, string name)
    {
        lock (registered) return registered.GetValueOrDefault((type, name));
    }

    public Task<(string? id, object state)> NewResourceAsync(MockResourceArgs args)
    {
        lock (registered)
        {
            if (!registered.TryAdd((args.Type!, args.Name!), args))
                throw new InvalidOperationException($"{args.Type} {args.Name} is declared twice: its URN must be unique");
        }

        var id = IdOf(args);
        var state = args.Inputs.SetItems(ComputedOutputs(args.Type!, id, args.Inputs));
        return Task.FromResult<(string?, object)>((id, state));
    }

    public virtual Task<object> CallAsync(MockCallArgs args) => Task.FromResult<object>(args.Token switch
    {
        "aws:index/getAvailabilityZones:getAvailabilityZones" => AvailabilityZones(),
        "aws:ssm/getParameter:getParameter" => State(("value", "ami-0" + Hash((string)args.Args["name"]))),
        "aws:ec2/getVpc:getVpc" when IsConfiguredVpc(args, "id") => Vpc(),
        "aws:ec2/getVpcEndpoint:getVpcEndpoint" when IsConfiguredVpc(args, "vpcId") =>
            State(("id", "not-looked-up"), ("privateDnsEnabled", false)),
        "aws:ec2/getSubnet:getSubnet" when ZoneOfSubnet(args) is { } zone =>
            State(("availabilityZone", zone), ("vpcId", config.VpcId), ("mapPublicIpOnLaunch", false)),
        "aws:ec2/getVpc:getVpc" or "aws:ec2/getSubnet:getSubnet" when config.VpcId.Length > 0 =>
            throw new NotSupportedException(
                $"the Pulumi lookup {args.Token} cannot be resolved in a plan with these arguments. "
                    + "A plan can look up a VPC or subnet only by an ID from the options vpcId and subnetIds"),
        _ => PlaceholderResult(args),
    });

    protected virtual string IdOf(MockResourceArgs resource) => $"{resource.Name}-id";

    private ImmutableDictionary<string, object> AvailabilityZones()
    {
        var letters = config.ZoneLetters.Union(["a", "b", "c"]).Order(StringComparer.Ordinal);
        var names = letters.Select(letter => (object)(config.Region + letter)).ToImmutableArray();
        return State(("names", names));
    }

    private bool IsConfiguredVpc(MockCallArgs args, string key) => config.VpcId.Equals(args.Args.GetValueOrDefault(key));

    private ImmutableDictionary<string, object> Vpc()
    {
        var block = State(("cidrBlock", config.VpcCidr), ("state", "associated"));
        return State(
            ("enableDnsHostnames", true),
            ("enableDnsSupport", true),
            ("cidrBlockAssociations", ImmutableArray.Create<object>(block)));
    }

    /// <returns>Null if the requested subnet is not one of the cluster's subnets.</returns>
    private string? ZoneOfSubnet(MockCallArgs args)
    {
        foreach (var (index, id) in config.SubnetIds.Index())
        {
            if (id == (string)args.Args["id"]) return config.Zones[index];
        }

        return null;
    }

    /// <summary>
    /// Returns placeholder results for an AWS lookup in the team's own Pulumi code. The mocks never query the AWS account.
    /// </summary>
    private ImmutableDictionary<string, object> PlaceholderResult(MockCallArgs args)
    {
        var placeholders = State(
            ("id", "not-looked-up"),
            ("arn", config.Arn("lookup", "not-looked-up")),
            ("accountId", config.AccountId));
        return placeholders.SetItems(args.Args);
    }

    /// <summary>Returns the outputs that AWS would compute for a resource, limited to those that the program reads.</summary>
    private ImmutableDictionary<string, object> ComputedOutputs(
        string type, string id, ImmutableDictionary<string, object> inputs)
    {
        var path = inputs.GetValueOrDefault("path", "/");
        string Name(string key = "name") => (string)inputs.GetValueOrDefault(key, id);
        string IamArn(string rest) => $"arn:aws:iam::{config.AccountId}:{rest}";
        string ElbArn(string rest) => config.Arn("elasticloadbalancing", $"{rest}/{Name()}/{Hash(id)}");

        return type switch
        {
            "aws:route53/zone:Zone" => State(("zoneId", id), ("arn", $"arn:aws:route53:::hostedzone/{id}")),
            "aws:s3/bucket:Bucket" => State(("arn", $"arn:aws:s3:::{Name("bucket")}")),
            "aws:iam/role:Role" => State(("arn", IamArn($"role{path}{Name()}"))),
            "aws:iam/policy:Policy" => State(("arn", IamArn($"policy{path}{Name()}"))),
            "aws:iam/instanceProfile:InstanceProfile" => State(("arn", IamArn($"instance-profile{path}{Name()}"))),
            "aws:iam/openIdConnectProvider:OpenIdConnectProvider" =>
                State(("arn", IamArn($"oidc-provider/{Name("url")["https://".Length..]}"))),
            "aws:cloudwatch/logGroup:LogGroup" => State(("arn", config.Arn("logs", $"log-group:{Name()}"))),
            "aws:ecs/cluster:Cluster" => State(("arn", config.Arn("ecs", $"cluster/{Name()}"))),
            "aws:sns/topic:Topic" => State(("arn", config.Arn("sns", Name()))),
            "aws:kms/key:Key" => State(("keyId", id), ("arn", config.Arn("kms", $"key/{id}"))),
            "aws:lb/loadBalancer:LoadBalancer" => State(
                ("arn", ElbArn(Name("loadBalancerType") == "network" ? "loadbalancer/net" : "loadbalancer/app")),
                ("dnsName", $"{Name()}-{Hash(id)}.elb.{config.Region}.amazonaws.com"),
                ("zoneId", "Z26RNL4JYFTOTI")),
            "aws:ec2/vpcEndpointService:VpcEndpointService" =>
                State(("serviceName", $"com.amazonaws.vpce.{config.Region}.vpce-svc-0{Hash(id)}")),
            "aws:lb/targetGroup:TargetGroup" => State(("arn", ElbArn("targetgroup"))),
            "aws:ec2/launchTemplate:LaunchTemplate" => State(("latestVersion", 1d)),
            _ => State(("arn", config.Arn(type.Split(':', '/')[1], id))),
        };
    }

    private static ImmutableDictionary<string, object> State(params (string Key, object Value)[] values) =>
        values.ToImmutableDictionary(pair => pair.Key, pair => pair.Value);

    private static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, ArnSuffixBytes));
}
