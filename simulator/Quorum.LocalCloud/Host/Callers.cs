using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Host;

/// <summary>
/// Who may call: the administrator, and sessions of roles. A call without their signature is refused. The administrator's key is made anew
/// at each start. It is in a file that only this user may read, in the format of AWS's own tools: other users of the machine reach the port
/// too.
/// </summary>
internal sealed class Callers
{
    private const string Administrator = "local", FileName = "credentials";
    private const int SecretBytes = 20;
    private readonly World _world;
    private readonly string _secret = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes));

    public Callers(World world)
    {
        _world = world;
        var profile = $"[default]\naws_access_key_id = {Administrator}\naws_secret_access_key = {_secret}\n";
        OwnFile.Write(Path.Combine(world.Folder, FileName), Encoding.ASCII.GetBytes(profile));
    }

    /// <summary>True when the folder was deleted, moved or replaced: it no longer has the administrator's key.</summary>
    public bool KeyIsGone()
    {
        try
        {
            return !File.ReadAllText(Path.Combine(_world.Folder, FileName)).Contains(_secret, StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    /// <exception cref="AwsException">The request is not signed by anybody who is known here.</exception>
    public Signature Identify(HttpRequest request, byte[] body)
    {
        var signature = Signature.Of(request);
        var session = _world.Do(() => _world.Find<Sessions>()?.Find(signature.AccessKeyId));
        var secret = session?.Secret ?? (signature.AccessKeyId == Administrator ? _secret : null);
        if (secret is null || (session is not null && request.Headers["X-Amz-Security-Token"] != session.Token))
            throw new AwsException("UnrecognizedClientException", "The security token included in the request is invalid.");
        signature.Require(request, body, secret, DateTimeOffset.UtcNow);
        return signature;
    }

    /// <summary>Quorum's own interface is the administrator's, by the same signature.</summary>
    public void GuardOwnInterface(IApplicationBuilder app) => app.UseWhen(
        context => context.Request.Path.StartsWithSegments("/_quorum"),
        guarded => guarded.Use(async (context, next) =>
        {
            var body = await ReadBodyAsync(context.Request);
            context.Request.Body = new MemoryStream(body);
            try
            {
                if (Identify(context.Request, body).AccessKeyId != Administrator)
                    throw new AwsException("AccessDenied", "The /_quorum API requires the administrator's credentials, not a role's.");
            }
            catch (AwsException refused)
            {
                await HostJson.WriteAsync(context, new { message = refused.Message }, StatusCodes.Status403Forbidden);
                return;
            }
            await next(context);
        }));

    public static async Task<byte[]> ReadBodyAsync(HttpRequest request)
    {
        using var buffer = new MemoryStream();
        await request.Body.CopyToAsync(buffer);
        return buffer.ToArray();
    }
}
