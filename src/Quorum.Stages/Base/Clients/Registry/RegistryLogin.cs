using System.Text;
using Amazon.ECR;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Registry;

/// <summary>Name and password for the registry. <see cref="ToString"/> never shows the password.</summary>
internal sealed record RegistryCredentials(string User, string Password, DateTimeOffset Expires)
{
    public override string ToString() => $"{User}:(secret), until {Expires:u}";
}

/// <summary>Gets ECR's 12-hour token, and a new one when it is about to expire or the registry refuses it.</summary>
internal sealed class RegistryLogin(IAmazonECR ecr, IClock clock)
{
    /// <summary>A token with less than this left could expire within one layer.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMinutes(15);

    private RegistryCredentials? _current;

    /// <summary>Returns a valid login; asks ECR only when needed.</summary>
    /// <exception cref="StageException">The new token has already expired, because this machine's clock is wrong.</exception>
    public async Task<RegistryCredentials> GetAsync(CancellationToken cancellation)
    {
        if (_current is not null && _current.Expires - clock.Now > Margin) return _current;
        var data = (await ecr.GetAuthorizationTokenAsync(new(), cancellation)).AuthorizationData[0];
        var expires = new DateTimeOffset(data.ExpiresAt!.Value.ToUniversalTime());
        if (expires <= clock.Now)
            throw new StageException(
                $"This machine's clock is wrong: it is ahead, and shows {clock.Now:u}. "
                    + $"A new ECR login token, valid until {expires:u}, therefore appears to have expired.",
                "set the clock: timedatectl set-ntp true");
        var parts = Encoding.UTF8.GetString(Convert.FromBase64String(data.AuthorizationToken)).Split(':', 2);
        return _current = new(parts[0], parts[1], expires);
    }

    /// <summary>Forgets the login after the registry has refused it.</summary>
    public void Refused() => _current = null;
}
