using System.Globalization;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Rotation;

/// <summary>Says where a rotation goes, so that a later run neither repeats a part of it nor begins another.</summary>
/// <param name="Certificates">The generation that the slots' certificates have in the end.</param>
/// <param name="FormerUsers">Quorum's users that were in use when it began. Each is replaced by its twin.</param>
internal sealed record RotationGoal(int Certificates, IReadOnlyList<string> FormerUsers)
{
    /// <summary>Returns the goal of a rotation that begins now, or that goes on without a record.</summary>
    public static RotationGoal From(TlsState state, IReadOnlyList<string> users, bool clientsRestarted)
    {
        if (GoesOnAfterClients(state, clientsRestarted)) users = [];

        var isIssued = state.Step is RotationStep.Certificates or RotationStep.Distrust;
        return new(isIssued ? state.Certificates : state.Certificates + 1, users);
    }

    /// <summary>A rotation that has stopped for the clients has changed the passwords before, and replaces no more users.</summary>
    public static bool GoesOnAfterClients(TlsState state, bool clientsRestarted) => clientsRestarted && state.Step is not null;

    /// <returns>Null unless <see cref="ToString"/> has written the text.</returns>
    public static RotationGoal? Parse(string? text)
    {
        if (text?.TrimEnd().Split(' ') is not ["certificates", var number, "replacing", .. var users]) return null;

        return int.TryParse(number, CultureInfo.InvariantCulture, out var generation) ? new(generation, users) : null;
    }

    public static async Task<IReadOnlyList<string>> UsersInUseAsync(
        ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var secrets = cluster.Secrets;
        var parameters = ClusterRoles.All.Select(each => secrets.Names.ActiveUser(ClusterRoles.Of(each.Use)));
        var users = await Task.WhenAll(parameters.Select(name => secrets.Store.ReadAsync(name, cancellation)));
        return [.. users.OfType<string>()];
    }

    /// <summary>Says whether the passwords are changed already. The first step of the certificates follows them.</summary>
    public bool HasPasswords(TlsState state) => FormerUsers is [] && state.Step is not null;

    /// <summary>Says whether the new certificates are on every node, and the former CA on none.</summary>
    public bool HasCertificates(TlsState state) => state.Step is null && state.Certificates >= Certificates;

    public override string ToString() => $"certificates {Certificates} replacing {string.Join(' ', FormerUsers)}";
}
