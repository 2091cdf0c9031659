using System.Security.Cryptography;
using System.Text;

namespace Quorum.LocalCloud.Foundation;

/// <summary>Files that only this user may read.</summary>
internal static class OwnFile
{
    private const int WindowsTries = 50;
    private static readonly TimeSpan WindowsPause = TimeSpan.FromMilliseconds(20);

    /// <summary>Takes the place of an older one when it is whole.</summary>
    public static void Write(string path, byte[] content, bool executable = false)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | (executable ? UnixFileMode.UserExecute : 0);
        var fresh = $"{path}.{Guid.NewGuid():N}";
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using (var file = new FileStream(fresh, options)) file.Write(content);
        Replace(fresh, path);
    }

    /// <summary>Windows replaces no file while anybody reads it, and its virus scanner reads every new file for a moment.</summary>
    public static void Replace(string fresh, string path)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                File.Move(fresh, path, overwrite: true);
                return;
            }
            catch (Exception busy) when (OperatingSystem.IsWindows() && tries < WindowsTries
                && busy is IOException or UnauthorizedAccessException)
            {
                Thread.Sleep(WindowsPause);
            }
        }
    }
}

/// <summary>AES-256-GCM under a key of this folder's own, in a file that only its owner can read.</summary>
/// <param name="keyFile">Made when it does not exist or is not whole.</param>
internal sealed class SecretBox(string keyFile)
{
    private const int KeyBytes = 32, NonceBytes = 12, TagBytes = 16, HeadBytes = NonceBytes + TagBytes;
    private byte[]? _key;

    public string Seal(string plain)
    {
        var text = Encoding.UTF8.GetBytes(plain);
        var box = new byte[HeadBytes + text.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        using var aes = new AesGcm(Key(), TagBytes);
        aes.Encrypt(box.AsSpan(0, NonceBytes), text, box.AsSpan(HeadBytes), box.AsSpan(NonceBytes, TagBytes));
        return Convert.ToBase64String(box);
    }

    /// <returns>Null when it was not sealed with this key.</returns>
    public string? Open(string sealedText)
    {
        try
        {
            var box = Convert.FromBase64String(sealedText);
            if (box.Length < HeadBytes) return null;
            var text = new byte[box.Length - HeadBytes];
            using var aes = new AesGcm(Key(), TagBytes);
            aes.Decrypt(box.AsSpan(0, NonceBytes), box.AsSpan(HeadBytes), box.AsSpan(NonceBytes, TagBytes), text);
            return Encoding.UTF8.GetString(text);
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return null;
        }
    }

    private byte[] Key()
    {
        if (_key is not null) return _key;
        if (File.Exists(keyFile) && File.ReadAllBytes(keyFile) is { Length: KeyBytes } kept) return _key = kept;
        OwnFile.Write(keyFile, RandomNumberGenerator.GetBytes(KeyBytes));
        return _key = File.ReadAllBytes(keyFile);
    }
}
