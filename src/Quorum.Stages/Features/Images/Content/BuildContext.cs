using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Images.Content;

internal enum ContextKind { File, Link, Folder }

/// <summary>One file, symbolic link or folder that the engine receives.</summary>
/// <param name="Path">Relative to the context, forward slashes, no leading slash; unique.</param>
/// <param name="Executable">The owner's execute bit. The other bits depend on the umask of whoever cloned the repository.</param>
/// <param name="Target">Target of a symbolic link as written, else empty.</param>
/// <param name="Content">A file's bytes as they are sent: text with LF.</param>
internal sealed record ContextEntry(string Path, ContextKind Kind, bool Executable, string Target, FileContent Content)
{
    public ContextEntry(string path, ContextKind kind, bool executable, string target, byte[] bytes)
        : this(path, kind, executable, target, new FileContent(bytes))
    {
    }

    /// <summary>Mode inside the image.</summary>
    public UnixFileMode Mode => (UnixFileMode)(Kind == ContextKind.Folder || Executable ? 0b111_101_101 : 0b110_100_100);

    /// <summary>Empty for folders and links.</summary>
    public byte[] Sha256 => Kind == ContextKind.File ? Content.Sha256 : [];
}

/// <summary>
/// The files that an image is built from, without those that .dockerignore excludes, sorted by path. Small files are read once.
/// The others stay on disk, and the upload is refused if they no longer match the tag.
/// </summary>
/// <param name="Dockerfile">With LF line endings.</param>
/// <param name="Entries">What COPY and ADD can reach.</param>
/// <param name="ControlFiles">
/// Dockerfile and .dockerignore when .dockerignore excludes them: the engine needs them, and removes them itself before COPY.
/// </param>
internal sealed record BuildContext(
    string Folder, byte[] Dockerfile, IReadOnlyList<ContextEntry> Entries, IReadOnlyList<ContextEntry> ControlFiles)
{
    public const string DockerfileName = "Dockerfile";

    /// <summary>A larger context is a mistake, such as a forgotten data folder or package cache.</summary>
    public const long MaxBytes = 256 << 20;

    public const int MaxEntries = 100_000;

    /// <summary>Of all files together.</summary>
    internal const int MaxBytesInMemory = 4 << 20;

    private const int HeaderBytes = 512;

    /// <summary>The earliest time that every archive format supports.</summary>
    private static readonly DateTimeOffset Time = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The Dockerfile without a byte order mark.</summary>
    public string DockerfileText => TextFile.Decode(new MemoryStream(Dockerfile), int.MaxValue)!;

    /// <exception cref="StageException">There is no Dockerfile, a file is unreadable, or the context is too large.</exception>
    public static BuildContext Read(string folder)
    {
        var dockerfile = Path.Combine(folder, DockerfileName);
        if (!File.Exists(dockerfile))
            throw new StageException($"There is no {dockerfile}.", $"Restore it: {ShellCommand.Of("git checkout -- images")}");
        return ReadWhatIsThere(folder);
    }

    /// <summary>Reads a folder that need not exist. Without a Dockerfile, <see cref="Dockerfile"/> is empty.</summary>
    internal static BuildContext ReadWhatIsThere(string folder)
    {
        if (!Directory.Exists(folder)) return new(folder, [], [], []);

        var dockerfile = Path.Combine(folder, DockerfileName);
        try
        {
            // The Dockerfile is read even if .dockerignore excludes it, so the limit of the context does not cover it.
            TextFile.RequireWithinLimit(dockerfile);
            var ignore = DockerIgnore.Read(folder);
            var found = new List<ContextEntry>();
            long bytes = 0, held = 0;
            Walk(new DirectoryInfo(folder), "");
            var control = new[] { DockerfileName, DockerIgnore.FileName }
                .Where(name => ignore.Ignores(name) && File.Exists(Path.Combine(folder, name)))
                .Select(name => Entry(new FileInfo(Path.Combine(folder, name)), name, hold: true));
            found.Sort((one, other) => string.CompareOrdinal(one.Path, other.Path));
            var steps = File.Exists(dockerfile) ? WithLf(dockerfile).AsUtf8().Head(int.MaxValue) : [];
            return new(folder, steps, CloneView.Of(folder, found, new(Encoding.UTF8.GetString(steps))), [.. control]);

            void Walk(DirectoryInfo parent, string prefix)
            {
                foreach (var item in parent.EnumerateFileSystemInfos())
                {
                    var path = prefix + item.Name;
                    var ignored = ignore.Ignores(path);
                    if (!ignored)
                    {
                        // Checked before reading: a forgotten disk image is refused at once.
                        var size = item is FileInfo { LinkTarget: null } file ? file.Length : 0;
                        bytes += size;
                        if (bytes > MaxBytes || found.Count == MaxEntries)
                            throw new StageException(
                                $"The build context is larger than {MaxBytes >> 20} MiB or {MaxEntries} entries (at {path}).",
                                "Add the files that the image does not need to .dockerignore.");
                        var hold = held + size <= MaxBytesInMemory;
                        if (hold) held += size;
                        found.Add(Entry(item, path, hold));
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

    /// <summary>Replaces the entries, and keeps them in the order of their paths, on which the image's tag depends.</summary>
    internal BuildContext WithEntries(IEnumerable<ContextEntry> entries) =>
        this with { Entries = [.. entries.OrderBy(entry => entry.Path, StringComparer.Ordinal)] };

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
    /// <exception cref="StageException">A file has changed since its hash was taken, or the temporary folder is full.</exception>
    public Stream OpenTar()
    {
        ContextEntry[] all = [.. ControlFiles, .. Entries];
        return Spool(all.Sum(entry => HeaderBytes + entry.Content.Length), archive =>
        {
            using var writer = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true);
            foreach (var entry in all) Write(writer, entry);
        });
    }

    private void Write(TarWriter writer, ContextEntry entry)
    {
        var (type, name) = entry.Kind switch
        {
            ContextKind.Folder => (TarEntryType.Directory, entry.Path + "/"),
            ContextKind.Link => (TarEntryType.SymbolicLink, entry.Path),
            _ => (TarEntryType.RegularFile, entry.Path),
        };
        var record = new GnuTarEntry(type, name) { Mode = entry.Mode, ModificationTime = Time, AccessTime = Time, ChangeTime = Time };
        using var content = entry.Content.Open();
        var start = content.Position;
        if (entry.Kind == ContextKind.Link) record.LinkName = entry.Target;
        if (entry.Kind == ContextKind.File) record.DataStream = content;
        writer.WriteEntry(record);
        content.Position = start;
        if (!SHA256.HashData(content).SequenceEqual(entry.Content.Sha256))
            throw new StageException(
                $"{Path.Combine(Folder, entry.Path)} changed during the build, so the image would not match its tag.",
                "Run the command again.");
    }

    private static ContextEntry Entry(FileSystemInfo item, string path, bool hold)
    {
        if (item.LinkTarget is { } target) return new(path, ContextKind.Link, false, target.Replace('\\', '/'), []);
        if (item is DirectoryInfo) return new(path, ContextKind.Folder, false, "", []);
        var content = ConfigFolder.InNodeEncoding(path, WithLf(item.FullName));
        // Windows has no execute bit. Unless git knows better, a file there counts as executable when it begins with "#!".
        var executable = OperatingSystem.IsWindows() ? content.StartsWith("#!"u8) : item.UnixFileMode.HasFlag(UnixFileMode.UserExecute);
        return new(path, ContextKind.File, executable, "", hold ? new FileContent(content.Head(int.MaxValue)) : content);
    }

    private static FileContent WithLf(string path)
    {
        using var file = File.OpenRead(path);
        if (!LineEndings.IsTextWithCrLf(file)) return new(() => Reopen(path));
        return new(() =>
        {
            using var text = Reopen(path);
            return Spool(text.Length, converted => LineEndings.CopyWithoutCr(text, converted));
        });
    }

    private static FileStream Reopen(string path)
    {
        try
        {
            return File.OpenRead(path);
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            throw new StageException($"{path} can no longer be read: {error.Message}", "Run the command again.", error);
        }
    }

    private static Stream Spool(long expectedBytes, Action<Stream> write)
    {
        try
        {
            return FileContent.Spool(expectedBytes, write);
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            throw new StageException(
                $"The build context cannot be packed in {Path.GetTempPath()}: {error.Message}",
                $"Free {(expectedBytes >> 20) + 1} MiB there, or set TMPDIR (on Windows, TMP) to another folder.",
                error);
        }
    }
}
