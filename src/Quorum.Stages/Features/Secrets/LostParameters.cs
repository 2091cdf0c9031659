using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Foundation;

namespace Quorum.Features.Secrets;

/// <summary>The SSM parameters that a deployed cluster still refers to, but that no longer exist.</summary>
/// <param name="NeededByTasks">The lost parameters that a task needs to start.</param>
/// <param name="NeededByLogins">The lost parameters that a user needs to log in.</param>
/// <param name="Containers">The containers in the ECS services' task definitions.</param>
/// <param name="Existing">The parameters that exist, of those that the tasks need and of all logins, passwords and certificates.</param>
internal sealed record LostParameters(
    SecretNames Names,
    string Region,
    IReadOnlyList<string> NeededByTasks,
    IReadOnlyList<string> NeededByLogins,
    IReadOnlyList<ContainerDefinition> Containers,
    IReadOnlySet<string> Existing)
{
    public IReadOnlyList<string> All => [.. NeededByTasks, .. NeededByLogins];

    /// <summary>
    /// The Elasticsearch accounts that an unfinished command is changing. Their SSM parameters may be missing temporarily, and are not
    /// reported as lost.
    /// </summary>
    public IReadOnlyList<string> LoginsBeingChanged { get; init; } = [];

    /// <exception cref="StageException">The role lacks permission to list the parameters, or AWS does not respond.</exception>
    public static async Task<LostParameters> FindAsync(StageContext context, CancellationToken cancellation)
    {
        var names = new SecretNames(context.Settings.ParameterPath, context.Settings.ClusterName);
        var region = context.Settings.Region;
        var containers = await ContainersAsync(context, cancellation);
        if (containers.Count == 0) return new(names, region, [], [], [], new HashSet<string>());

        var store = new SecretStore(context.Aws.Ssm, Redaction.Shared);
        var secrets = containers.SelectMany(container => container.Secrets ?? []).ToList();
        var needed = secrets.Select(NameOf).Where(name => name.StartsWith($"{names.Path}/", StringComparison.Ordinal));
        var existing = await store.NamesAsync([names.Logins, names.Users, names.Tls], needed, cancellation);

        var hasTls = secrets.Exists(secret => secret.Name == TaskSecrets.CertificateVariable);
        if (!hasTls) return new(names, region, [.. needed.Except(existing)], [], containers, existing);

        var loginsBeingChanged = await LoginCopies.LoginsBeingChangedAsync(context, cancellation);
        IEnumerable<string> lostLogins =
        [
            .. await LostUserParametersAsync(store, names, existing, cancellation),
            .. await LostRescuePasswordAsync(store, names, existing, cancellation),
            .. LoginCopies.FindRecoverable(names, existing, loginsBeingChanged).Select(copy => copy.LostParameter),
        ];
        return new(names, region, [.. needed.Append(names.TlsState).Except(existing)], [.. lostLogins], containers, existing)
        {
            LoginsBeingChanged = loginsBeingChanged,
        };
    }

    public static string NameOf(Secret secret) => secret.ValueFrom.Split(":parameter", 2)[^1];

    /// <summary>Returns the containers in the ECS services' task definitions.</summary>
    public static Task<List<ContainerDefinition>> ContainersAsync(StageContext context, CancellationToken cancellation) =>
        AwsFailures.Explain(
            "The ECS services' task definitions could not be read",
            "ecs:Describe*, ecs:List*",
            () => ReadContainersAsync(context, cancellation));

    private static async Task<List<ContainerDefinition>> ReadContainersAsync(
        StageContext context, CancellationToken cancellation)
    {
        var ecs = context.EcsCluster;
        var services = await ecs.ServicesAsync(cancellation);
        var ours = services.Where(service => service.Status == "ACTIVE" && ForeignResources.IsOurs(service, context.Settings.ClusterName));
        var revisions = await ecs.DefinitionsAsync(ours.Select(service => service.TaskDefinition), cancellation);
        return [.. revisions.SelectMany(revision => revision?.ContainerDefinitions ?? [])];
    }

    /// <summary>
    /// Returns the missing SSM parameters of the logins that Quorum itself uses for Elasticsearch. A login with no parameters at all is not
    /// reported: it counts as new, and the next deployment creates it.
    /// </summary>
    private static async Task<List<string>> LostUserParametersAsync(
        SecretStore store, SecretNames names, IReadOnlySet<string> existing, CancellationToken cancellation)
    {
        var lost = new List<string>();
        var paths = ClusterRoles.All.Select(each => names.ActiveUser(ClusterRoles.Of(each.Use))).ToList();
        var users = await Concurrently.SelectAsync(paths, path => store.ReadAsync(path, cancellation), cancellation);
        foreach (var ((use, _), activeUserPath, user) in ClusterRoles.All.Zip(paths, users))
        {
            var (a, b) = ClusterRoles.Users(use);

            if (user is null && existing.Overlaps([names.UserPassword(a), names.UserPassword(b)])) lost.Add(activeUserPath);
            if (user is not null && !existing.Contains(names.UserPassword(user))) lost.Add(names.UserPassword(user));
        }

        return lost;
    }

    private static async Task<List<string>> LostRescuePasswordAsync(
        SecretStore store, SecretNames names, IReadOnlySet<string> existing, CancellationToken cancellation)
    {
        var state = await store.ReadAsync(names.TlsState, cancellation);
        if (state is null) return [];

        var generation = TlsState.Parse(state, names.Path).Certificates;
        var password = RescueLogin.PasswordParameter(names, generation);
        var isKnownToNodes = existing.Contains(RescueLogin.UsersFileParameter(names, generation));
        return isKnownToNodes && !existing.Contains(password) ? [password] : [];
    }
}
