using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>An application or a person that uses the cluster.</summary>
/// <param name="Roles">Names of Elasticsearch's roles.</param>
/// <param name="OwnRole">The role that is created and deleted with the account.</param>
internal sealed partial record Account(string Name, IReadOnlyList<string> Roles, ClusterRole? OwnRole = null)
{
    /// <summary>
    /// The privileges for the requests that clients, health checks and Beats send when they connect: <c>GET /</c>, health, licence and
    /// <c>_xpack</c>.
    /// </summary>
    internal static readonly string[] ConnectPrivileges =
    [
        "cluster:monitor/main",
        "cluster:monitor/health",
        "cluster:monitor/xpack/license/get",
        "cluster:monitor/xpack/info",
    ];

    /// <summary>True when a file in the repository declares the account, false when a command created it.</summary>
    public bool Declared { get; init; }

    /// <summary>
    /// True when the account was removed from the file that declared it. The account cannot log in until it is declared again.
    /// </summary>
    internal bool IsDisabled { get; init; }

    /// <summary>Whether the login has an API key. If null, an existing login keeps its setting and a new login gets no API key.</summary>
    internal ApiKeySetting? KeySetting { get; init; }

    /// <summary>
    /// True if <c>cluster/users.yml</c> allows this person to change their own password. SSM then stores only the initial password.
    /// </summary>
    internal bool OwnsPassword { get; init; }

    /// <summary>
    /// The name of the build target that manages this login, such as "Application" for <c>./build.sh Application</c>. A login with only
    /// custom roles is managed by "Reader".
    /// </summary>
    internal string BuildTarget
    {
        get
        {
            if (Roles.Intersect(Application(Name).Roles).Any()) return nameof(Application);
            if (Roles.Intersect(Monitoring(Name).Roles).Any()) return nameof(Monitoring);
            return Roles.Intersect(Shipper(Name, []).Roles).Any() ? nameof(Shipper) : nameof(Reader);
        }
    }

    /// <summary>The command that creates any missing parts of the account and prints its connection details.</summary>
    internal Advice Command => Advice.To(BuildTarget).With($"--{BuildTarget.ToLowerInvariant()}-name", Name);

    /// <summary>An application's permissions; null if they were not specified.</summary>
    internal ApplicationRights? Permissions { get; private init; }

    /// <summary>
    /// True for an application whose permissions were not specified. An existing application then keeps its current permissions.
    /// </summary>
    internal bool KeepsItsPermissions =>
        Permissions is null && JsonNode.DeepEquals(OwnRole?.ToJson(), Application(Name).OwnRole!.ToJson());

    /// <summary>
    /// Returns an application account. An application named <c>shop</c> may use the indices <c>shop</c> and <c>shop-*</c>.
    /// </summary>
    public static Account Application(string name) => WithOwnRole(name, ApplicationRole.For(name, ApplicationRights.Narrow));

    /// <summary>Returns a copy of this application that has the given permissions.</summary>
    internal Account WithPermissions(ApplicationRights permissions) =>
        this with { Permissions = permissions, OwnRole = ApplicationRole.For(Name, permissions) };

    /// <summary>
    /// Returns a shipper account, which may add documents and create the indices or data streams for them. It cannot read, replace or
    /// delete a document.
    /// </summary>
    /// <param name="indices">Index names or patterns.</param>
    internal static Account Shipper(string name, IEnumerable<string> indices) =>
        WithIndexRole(name, $"quorum_shipper_{name}", indices, ["create_doc", "auto_configure"]);

    /// <summary>Returns an account for a metrics collector, which can read statistics but no documents.</summary>
    internal static Account Monitoring(string name) => WithOwnRole(name, MonitoringRole.For(name));

    /// <param name="indices">Index names or patterns.</param>
    public static Account Reader(string name, IEnumerable<string> indices) =>
        WithIndexRole(name, $"quorum_reader_{name}", indices, ["read", "view_index_metadata"]);

    internal bool IsReader => Roles.Intersect(Reader(Name, []).Roles).Any();

    /// <summary>True for an entry with <c>program: true</c>.</summary>
    internal bool IsMarkedAsProgram { get; init; }

    /// <summary>False for an application, a shipper, a metrics collector, and any other login that is marked as a program's.</summary>
    internal bool IsPerson => OwnsPassword || (BuildTarget == nameof(Reader) && !IsMarkedAsProgram);

    /// <summary>Says which credentials the login gets when it is enabled again, and who needs them.</summary>
    internal string ReturnNote =>
        $"it gets a new password{(KeySetting is { IsWanted: true } ? " and API key" : "")}; "
        + (IsPerson ? "send that to the person" : "restart the programs that use it");

    /// <summary>Returns the account with access to Kibana, if the account is a reader and the cluster has Kibana.</summary>
    internal Account WithKibana(bool hasKibana) =>
        hasKibana && IsReader && OwnRole is not null
            ? this with { OwnRole = OwnRole with { UsesKibana = true } }
            : this;

    /// <returns>What a valid name looks like; null when the name is valid.</returns>
    public static string? NameProblem(string name)
    {
        if (!ValidName().IsMatch(name))
            return "up to 40 lower-case letters, digits and . _ -, beginning with a letter, e.g. shop";
        if (name.StartsWith("quorum", StringComparison.Ordinal))
            return "a name that does not begin with quorum: that prefix is reserved for Quorum's own users";

        return null;
    }

    /// <inheritdoc cref="NameProblem"/>
    public static string? ApplicationNameProblem(string name)
    {
        var problem = NameProblem(name);
        if (problem is not null) return problem;
        if (!name.Contains('-')) return null;

        var namePrefix = name.Split('-')[0];
        return $"a name without a hyphen, e.g. {name.Replace('-', '_')}. "
            + $"Every application owns the indices NAME-*, so an application named {namePrefix} would also own the indices of {name}";
    }

    private static Account WithIndexRole(string name, string role, IEnumerable<string> indices, string[] permissions)
    {
        var indexPrivileges = indices.Distinct().Select(pattern => new IndexRights(pattern, permissions));
        return WithOwnRole(name, new(role, [.. ConnectPrivileges], [.. indexPrivileges]));
    }

    private static Account WithOwnRole(string name, ClusterRole role) => new(name, [role.Name], role);

    [GeneratedRegex(@"^[a-z][a-z0-9._-]{0,39}\z")]
    private static partial Regex ValidName();
}
