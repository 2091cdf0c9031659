using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Quorum.Base.Input.Settings;

namespace Quorum.Features.Inspection;

/// <summary>Writes the files under <c>.nuke/temp</c> that the user's own tools need while a port is forwarded.</summary>
internal static class TempFiles
{
    public static string PathOf(QuorumSettings settings, string name)
    {
        var folder = Directory.CreateDirectory(Path.Combine(settings.Root, ".nuke", "temp"));
        return Path.Combine(folder.FullName, $"{settings.ClusterName}-{name}");
    }

    /// <summary>Writes a file that only this user may read, and returns its path.</summary>
    public static async Task<string> WriteSecretAsync(
        QuorumSettings settings, string name, string text, CancellationToken cancellation)
    {
        var file = PathOf(settings, name);

        // Delete any existing file first, because overwriting it would keep its old permissions.
        File.Delete(file);
        await using var writer = new StreamWriter(CreateForThisUser(file));
        await writer.WriteAsync(text.AsMemory(), cancellation);
        return file;
    }

    private static FileStream CreateForThisUser(string file)
    {
        if (OperatingSystem.IsWindows()) return CreateWithOwnAcl(file);

        const UnixFileMode ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new(file, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = ownerOnly });
    }

    // The permissions of the folder are not inherited, because all users can read a folder outside the user's profile.
    [SupportedOSPlatform("windows")]
    private static FileStream CreateWithOwnAcl(string file)
    {
        using var identity = WindowsIdentity.GetCurrent();
        var acl = new FileSecurity();
        acl.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        acl.AddAccessRule(new(identity.User!, FileSystemRights.FullControl, AccessControlType.Allow));
        return new FileInfo(file).Create(FileMode.Create, FileSystemRights.Modify, FileShare.Read, bufferSize: 1, FileOptions.None, acl);
    }
}
