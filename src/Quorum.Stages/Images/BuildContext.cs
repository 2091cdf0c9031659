using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Quorum.Foundation;

namespace Quorum.Images;

public enum ContextKind { File, Link, Folder }

/// <summary>One file, symbolic link or folder that the engine receives.</summary>
/// <param name="Path">Relative to the context, forward slashes, no leading slash; unique.</param>
/// <param name="Executable">The owner's execute bit. The other bits depend on the umask of whoever cloned the repository.</param>
/// <param name="Target">Target of a symbolic link as written, else empty.</param>
/// <param name="Bytes">A file's bytes as they are sent: text with LF.</param>
public sealed record ContextEntry(string Path, ContextKind Kind, bool Executable, string Target, byte[] Bytes)
{
    /// <summary>Mode inside the image.</summary>
    public UnixFileMode Mode => (UnixFileMode)(Kind == ContextKind.Folder || Executable ? 0b111_101_101 : 0b110_100_100);

    /// <summary>Empty for folders and links.</summary>
    public byte[] Sha256 => Kind == ContextKind.File ? SHA256.HashData(Bytes) : [];
}

/// <summary>
/// The files that an image is built from, without those that .dockerignore excludes, sorted by path. They are read once: tag and upload
/// come from the same values.
/// </summary>
/// <param name="Dockerfile">With LF line endings.</param>
/// <param name="Entries">What COPY and ADD can reach.</param>
/// <param name="ControlFiles">
/// Dockerfile and .dockerignore when .dockerignore excludes them: the engine needs them, and removes them itself before COPY.
/// </param>
public sealed record BuildContext(
    string Folder, byte[] Dockerfile, IReadOnlyList<ContextEntry> Entries, IReadOnlyList<ContextEntry> ControlFiles)
{
    public const string DockerfileName = "Dockerfile";

    /// <summary>A larger context is a mistake, such as a forgotten data folder or package cache. It is held in memory.</summary>
    public const long MaxBytes = 256 << 20;

    public const int MaxEntries = 100_000;

    /// <summary>A NUL byte within this many bytes makes a file binary; the same window as git's.</summary>
    private const int BinaryWindow = 8000;

    /// <summary>The earliest time that every archive format supports.</summary>
    private static readonly DateTimeOffset Time = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <exception cref="StageException">There is no Dockerfile, a file is unreadable, or the context is too large.</exception>
    public static BuildContext Read(string folder)
    {
        var dockerfile = Path.Combine(folder, DockerfileName);
        if (!File.Exists(dockerfile)) throw new StageException($"There is no {dockerfile}.", "Restore it: git checkout -- images");
        try
        {
            var ignore = DockerIgnore.Read(folder);
            var found = new List<ContextEntry>();
            long bytes = 0;
            Walk(new DirectoryInfo(folder), "");
            var control = new[] { DockerfileName, DockerIgnore.FileName }
                .Where(ignore.Ignores)
                .Select(name => Entry(new FileInfo(Path.Combine(folder, name)), name));
            found.Sort((one, other) => string.CompareOrdinal(one.Path, other.Path));
            return new(folder, WithLf(File.ReadAllBytes(dockerfile)), found, [.. control]);

            void Walk(DirectoryInfo parent, string prefix)
            {
                foreach (var item in parent.EnumerateFileSystemInfos())
                {
                    var path = prefix + item.Name;
                    var ignored = ignore.Ignores(path);
                    if (!ignored)
                    {
                        // Checked before reading: a forgotten disk image is refused at once.
                        bytes += item is FileInfo { LinkTarget: null } file ? file.Length : 0;
                        if (bytes > MaxBytes || found.Count == MaxEntries)
                            throw new StageException(
                                $"The build context is larger than {MaxBytes >> 20} MiB or {MaxEntries} entries (at {path}).",
                                "Name what the image does not need in .dockerignore.");
                        found.Add(Entry(item, path));
                    }

                    // Only a pattern with "!" can keep something in an ignored folder. Without one, skip the whole folder, e.g. .git.
                    if (item is DirectoryInfo { LinkTarget: null } child && (!ignored || ignore.HasExceptions)) Walk(child, path + "/");
                }
            }
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            throw new StageException(
                $"The build context {folder} cannot be read: {error.Message}",
                "Give this user read access, or ignore the path in .dockerignore.",
                error);
        }
    }

    internal BuildContext WithDockerfile(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return new(Folder, bytes, [.. Entries.Select(Replace)], [.. ControlFiles.Select(Replace)]);

        ContextEntry Replace(ContextEntry entry) =>
            entry.Path == DockerfileName ? new(DockerfileName, ContextKind.File, false, "", bytes) : entry;
    }

    /// <summary>
    /// The archive for the engine. The same context gives the same bytes on every machine: sorted, owner 0:0, two modes, one time stamp. It
    /// has the GNU format, because .NET writes its process id into PAX headers.
    /// </summary>
    public byte[] ToTar()
    {
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true))
        {
            foreach (var entry in ControlFiles.Concat(Entries))
            {
                var (type, name) = entry.Kind switch
                {
                    ContextKind.Folder => (TarEntryType.Directory, entry.Path + "/"),
                    ContextKind.Link => (TarEntryType.SymbolicLink, entry.Path),
                    _ => (TarEntryType.RegularFile, entry.Path),
                };
                var record = new GnuTarEntry(type, name)
                {
                    Mode = entry.Mode,
                    ModificationTime = Time,
                    AccessTime = Time,
                    ChangeTime = Time,
                };
                if (entry.Kind == ContextKind.Link) record.LinkName = entry.Target;
                if (entry.Kind == ContextKind.File) record.DataStream = new MemoryStream(entry.Bytes);
                writer.WriteEntry(record);
            }
        }

        return archive.ToArray();
    }

    private static ContextEntry Entry(FileSystemInfo item, string path)
    {
        if (item.LinkTarget is { } target) return new(path, ContextKind.Link, false, target.Replace('\\', '/'), []);
        if (item is DirectoryInfo) return new(path, ContextKind.Folder, false, "", []);
        var bytes = WithLf(File.ReadAllBytes(item.FullName));
        // Windows has no execute bit. There a file counts as executable when it begins with "#!", as every script here does.
        var executable = OperatingSystem.IsWindows()
            ? bytes.AsSpan().StartsWith("#!"u8)
            : item.UnixFileMode.HasFlag(UnixFileMode.UserExecute);
        return new(path, ContextKind.File, executable, "", bytes);
    }

    /// <summary>
    /// A clone on Windows or with core.autocrlf may have CRLF, and a shell script with CRLF does not even start. Text is what git takes for
    /// text: no NUL at its beginning, and every CR is followed by an LF.
    /// </summary>
    private static byte[] WithLf(byte[] bytes)
    {
        if (!bytes.Contains((byte)'\r') || bytes.AsSpan(0, Math.Min(bytes.Length, BinaryWindow)).Contains((byte)0)) return bytes;
        // Latin-1 has a character for every byte.
        var text = Encoding.Latin1.GetString(bytes).Replace("\r\n", "\n", StringComparison.Ordinal);
        return text.Contains('\r') ? bytes : Encoding.Latin1.GetBytes(text);
    }
}
