using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Scenarios.Failures;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.Secrets;

/// <summary>
/// Deletes one of each kind of the cluster's SSM parameters in turn, and follows the printed advice. Afterwards every task must be able to
/// start and every login must work. A parameter may get a new value only if the cluster accepts that value or the operator has agreed.
/// </summary>
internal static partial class ParameterLosses
{
    private static readonly FailureScenario StatusOnlyScenario = new("", "", _ => Task.CompletedTask);

    /// <summary>
    /// Matches the parts of a name that vary within one kind of parameter: slot, generation, time, or a user's -a or -b suffix.
    /// </summary>
    [GeneratedRegex(@"es-[a-z]\d+|\d+|-[ab]$")]
    private static partial Regex VariablePartPattern { get; }

    /// <summary>
    /// Matches the parameters that are used only to encrypt or sign. The login and task checks cannot verify their values.
    /// </summary>
    [GeneratedRegex("/keystore/|/kibana/[a-z-]+-key$|/quorum-ca/|/ca-certificate$|/tls/state$")]
    private static partial Regex KeyMaterialPattern { get; }

    [GeneratedRegex("/(bootstrapped|ca-certificate|tls/state|users/[a-z]+)$")]
    private static partial Regex UnencryptedPattern { get; }

    public static async Task RunEachAsync(Lab lab)
    {
        await lab.MustAsync("Application --application-name shop");

        var testedKinds = new HashSet<string>();
        var failures = new List<string>();
        while (true)
        {
            var before = await ValuesAsync(lab);
            var name = before.Keys.FirstOrDefault(each => testedKinds.Add(VariablePartPattern.Replace(each, "")));
            if (name is null) break;

            try
            {
                await RunAsync(lab, name, before);
            }
            catch (Exception failure) when (failure is GuaranteeViolatedException or StageException)
            {
                // One failure must not hide the next.
                failures.Add($"{name}: {failure.Message}");
                await RestoreParameterAsync(lab, name, before[name]);
            }
        }

        Require(failures is [], string.Join('\n', failures));
        Require(testedKinds.Count > 20, $"only {testedKinds.Count} kinds of parameters were found");

        await RunWithoutCaAsync(lab);

        // Stop the slot whose certificate and key were deleted, to check that it starts with the new ones.
        await lab.StopAsync("es-a1");
    }

    public static async Task DeleteAsync(Lab lab, string name)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        await aws.Ssm.DeleteParameterAsync(new() { Name = name }, lab.Cancellation);
    }

    public static async Task RequireHealthyAsync(Lab lab, string phase)
    {
        var values = await ValuesAsync(lab);
        using var context = new StageContext(lab.Settings, lab.Clock);
        foreach (var service in await context.EcsCluster.ServicesAsync(lab.Cancellation))
        {
            var revision = await context.EcsCluster.DefinitionAsync(service.TaskDefinition, lab.Cancellation);
            var needed = revision!.ContainerDefinitions.SelectMany(container => container.Secrets);
            var missing = needed.Select(secret => secret.ValueFrom.Split(":parameter")[^1]).Except(values.Keys);
            Require(!missing.Any(), $"{phase}, {service.ServiceName} cannot start without {Words.List(missing)}");
        }

        var cluster = await context.FindClusterAsync(lab.Cancellation);
        await RequireLoginsAsync(lab, cluster, values, phase);

        var root = await (await lab.ClientAsync()).RootAsync(lab.Cancellation);
        var recordedUuid = values[$"{lab.Settings.ParameterPath}/bootstrapped"];
        Require(recordedUuid == root.ClusterUuid, $"{phase}, the flag is {recordedUuid}, and the cluster {root.ClusterUuid}");
    }

    private static async Task RunAsync(Lab lab, string name, SortedDictionary<string, string> before)
    {
        await DeleteAsync(lab, name);
        var followedCommands = await new SimulatedOperator(lab, StatusOnlyScenario).FollowAdviceAsync();
        var phase = $"after {string.Join(" → ", followedCommands)}";
        await RequireHealthyAsync(lab, phase);

        var after = await ValuesAsync(lab);
        var isNew = after.TryGetValue(name, out var value) && value != before[name];
        var usedAllow = followedCommands.Any(command => command.Contains("--allow", StringComparison.Ordinal));
        Require(!isNew || usedAllow || !KeyMaterialPattern.IsMatch(name), $"{phase}, it has an invented value");

        // Quorum does not recreate the CA's key, because the manual allows deleting it. Restore the key, so that only one parameter is
        // missing at a time.
        if (IsCa(name)) await RestoreParameterAsync(lab, name, before[name]);
    }

    private static bool IsCa(string name) => name.StartsWith("/quorum-ca/", StringComparison.Ordinal);

    private static async Task RunWithoutCaAsync(Lab lab)
    {
        var values = await ValuesAsync(lab);
        var ca = values.Keys.Single(IsCa);
        var caParameter = $"{lab.Settings.ParameterPath}/ca-certificate";
        await DeleteAsync(lab, ca);
        await DeleteAsync(lab, caParameter);

        var scenario = StatusOnlyScenario with
        {
            ManualSteps = [("copy the matching file (ca.crt", _ => RestoreParameterAsync(lab, caParameter, values[caParameter]))]
        };
        await new SimulatedOperator(lab, scenario).FollowAdviceAsync();
        Require(!(await ValuesAsync(lab)).ContainsKey(ca), "another CA was invented");
    }

    private static async Task RequireLoginsAsync(
        Lab lab, ProvisionedCluster cluster, SortedDictionary<string, string> values, string phase)
    {
        var admin = await cluster.LoginAsync(ClusterUse.Admin, lab.Cancellation);
        var rescue = await cluster.Secrets.Rescue.ReadAsync(admin!, lab.Cancellation);
        Require(rescue is not null, $"{phase}, there is no rescue login");

        List<ClusterLogin> logins = [admin!, rescue!];
        foreach (var (use, _) in ClusterRoles.All)
        {
            var login = await cluster.LoginAsync(use, lab.Cancellation);
            Require(login!.User != LoginReader.Superuser, $"{phase}, the superuser stands in for {use}");
            logins.Add(login);
        }

        if (values.Keys.Any(name => name.Contains("/shop", StringComparison.Ordinal)))
        {
            var shop = await cluster.Secrets.Logins.OfAccountAsync("shop", lab.Cancellation);
            Require(values.ContainsKey(shop!.PasswordParameter), $"{phase}, {shop.PasswordParameter} is missing");
            logins.Add(shop);
        }

        var nodes = await cluster.NodesAsync(lab.Cancellation);
        foreach (var login in logins)
        {
            try
            {
                await cluster.Connect(login, nodes).AuthenticateAsync(lab.Cancellation);
            }
            catch (ElasticsearchException refusal)
            {
                throw new GuaranteeViolatedException($"{phase}, {login.User} is refused: {refusal.Message}");
            }
        }
    }

    private static async Task RestoreParameterAsync(Lab lab, string name, string value)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var store = new SecretStore(aws.Ssm, new());
        var isUnencrypted = UnencryptedPattern.IsMatch(name);
        if (isUnencrypted) await store.WriteAsync(name, value, overwrite: true, lab.Cancellation);
        else await store.WriteSecretAsync(name, value, overwrite: true, lab.Cancellation);
    }

    private static async Task<SortedDictionary<string, string>> ValuesAsync(Lab lab)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        string? nextToken = null;
        do
        {
            var page = await aws.Ssm.GetParametersByPathAsync(
                new() { Path = "/", Recursive = true, WithDecryption = true, NextToken = nextToken }, lab.Cancellation);
            foreach (var parameter in page.Parameters) values[parameter.Name] = parameter.Value;
            nextToken = page.NextToken;
        }
        while (nextToken is { Length: > 0 });
        return values;
    }
}
