namespace Quorum.Features.Logins;

/// <summary>
/// Gives a person a login that may read some indices. If no login name is specified, the command lists the existing logins.
/// </summary>
internal sealed record ReaderCommand(string? ReaderName, string? ReaderIndices, string? LoginAction)
    : LoginCommand(AccountKind.Reader, ReaderName, LoginAction, ReaderIndices)
{
    public override string Example => "--reader-name ann --reader-indices shop-books";
}
