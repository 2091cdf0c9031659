using Quorum.Foundation;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// A secret for a request's body, such as a user's new password. The body contains <see cref="Placeholder"/> instead. Direct access fills
/// in the value right before sending. Through SSM the bastion reads it from the parameter, because SSM keeps the text of each command.
/// </summary>
/// <param name="Parameter">SecureString that holds the value.</param>
/// <param name="Value">Letters and digits only.</param>
internal sealed record SecretInBody(string Parameter, string Value)
{
    public const string Placeholder = "quorum-secret-here";

    public static readonly HttpRequestOptionsKey<SecretInBody> Key = new("quorum.secret-in-body");

    public override string ToString() => $"{Parameter}: {Redaction.Mark}";
}
