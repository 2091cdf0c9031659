using System.Globalization;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;

namespace Quorum.Operations.Rotation;

/// <summary>
/// The target state of a rotation of certificates and passwords. It is recorded so that a resumed run neither repeats a step nor starts a
/// new rotation.
/// </summary>
/// <param name="CertificateGeneration">The version number of the new node certificates. Each rotation increases it by one.</param>
/// <param name="FormerUsers">Quorum's Elasticsearch users that were active when the rotation began. Each role has two users, and the
/// rotation switches to the inactive user.</param>
internal sealed record RotationGoal(int CertificateGeneration, IReadOnlyList<string> FormerUsers)
{
    /// <summary>Determines what RotateSecrets must achieve, from the certificates and Elasticsearch users that are in use now.</summary>
    public static RotationGoal From(TlsState state, IReadOnlyList<string> users, bool clientsRestarted)
    {
        if (ResumesAfterClientRestart(state, clientsRestarted)) users = [];

        var hasNewCertificates = state.Step is RotationStep.Certificates or RotationStep.Distrust;
        return new(hasNewCertificates ? state.Certificates : state.Certificates + 1, users);
    }

    /// <summary>
    /// Returns true if the rotation resumes after pausing for clients to restart. The passwords were changed before the pause, so the
    /// resumed run does not change them again.
    /// </summary>
    public static bool ResumesAfterClientRestart(TlsState state, bool clientsRestarted) => clientsRestarted && state.Step is not null;

    /// <returns>Null if the text is not in the format of <see cref="ToString"/>.</returns>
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

    /// <summary>Returns true if the passwords are already changed. They change before the first certificate step.</summary>
    public bool ArePasswordsRotated(TlsState state) => FormerUsers is [] && state.Step is not null;

    /// <summary>Returns true if every node has its new certificate and no node trusts the previous CA.</summary>
    public bool AreCertificatesRotated(TlsState state) => state.Step is null && state.Certificates >= CertificateGeneration;

    public override string ToString() => $"certificates {CertificateGeneration} replacing {string.Join(' ', FormerUsers)}";
}
