using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ec2;

/// <summary>
/// Reports the account's quota of vCPUs for On-Demand Standard instances. <c>PUT /_quorum/vcpu-quota/5</c> sets it until the process exits.
/// Launches are not checked against it.
/// </summary>
internal sealed class ServiceQuotas
{
    private const string Target = "ServiceQuotasV20190624", Service = "ec2", StandardInstances = "L-1216C47A";

    /// <summary>The default is that of an account that has been in use for long. Null if AWS has no applied value to report.</summary>
    public double? VirtualCpus { get; set; } = 1152;

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var quotas = new ServiceQuotas();
        world.Set(quotas);
        operations.AddService(Target, "servicequotas", call => [new($"servicequotas:{call.Operation}", ArnOf(call))]);
        operations.Add(Target, "GetServiceQuota", quotas.Get);
        app.MapOwn("PUT", "vcpu-quota/{count}", context =>
        {
            var count = int.Parse($"{context.Request.RouteValues["count"]}", CultureInfo.InvariantCulture);
            return Task.FromResult<object>(world.Do(() => new { quota = quotas.VirtualCpus = count }));
        });
    }

    private static string ArnOf(AwsRequest call) =>
        $"arn:aws:servicequotas:{call.Region}:{World.Account}:{call.Text("ServiceCode")}/{call.Text("QuotaCode")}";

    private object Get(AwsRequest call)
    {
        const string invalid = "IllegalArgumentException";
        call.Refuse(invalid, "ContextId");
        var (service, code) = (call.Required("ServiceCode", invalid), call.Required("QuotaCode", invalid));
        if ((service, code) != (Service, StandardInstances)) throw AwsException.NotModelled($"The quota {code} of {service}", invalid);
        if (VirtualCpus is not { } value) throw new AwsException("NoSuchResourceException", "The quota has no applied value.");

        return new { Quota = new { ServiceCode = service, QuotaCode = code, QuotaArn = ArnOf(call), Value = value, Adjustable = true } };
    }
}
