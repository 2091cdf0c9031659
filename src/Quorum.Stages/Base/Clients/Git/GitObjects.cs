using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Quorum.Base.Clients.Git;

/// <summary>A file, link, folder or submodule of a commit.</summary>
internal sealed record TreeEntry(GitObjects Objects, string Mode, string Id);

/// <summary>Reads the folders and files of a repository's commits through a single git process.</summary>
internal sealed class GitObjects : IDisposable
{
    private readonly Dictionary<string, Dictionary<string, TreeEntry>> _trees = [];
    private readonly byte[] _buffer = new byte[64 << 10];
    private readonly Process _git;
    private readonly BufferedStream _output;
    private readonly Thread _drainThread;

    /// <exception cref="IOException">Git is not installed.</exception>
    public GitObjects(string repositoryRoot)
    {
        RepositoryRoot = repositoryRoot;
        _git = GitProgram.Start(repositoryRoot, "cat-file", "--batch") ?? throw new IOException("git cannot be started");
        _output = new(_git.StandardOutput.BaseStream);
        _drainThread = new(() => _git.StandardError.ReadToEnd()) { IsBackground = true };
        _drainThread.Start();
    }

    public string RepositoryRoot { get; }

    /// <summary>Returns a folder's entries by name.</summary>
    /// <param name="id">The full id of a tree, or of a commit for its top folder.</param>
    /// <exception cref="IOException">The clone lacks the object.</exception>
    public Dictionary<string, TreeEntry> ReadTree(string id)
    {
        if (_trees.TryGetValue(id, out var known)) return known;

        // Each entry is the mode, a space, the name, a zero byte and the id in binary.
        var entries = new Dictionary<string, TreeEntry>();
        var idBytes = id.Length / 2;
        var rest = ReadBytes($"{id}^{{tree}}").AsSpan();
        while (rest.IndexOf((byte)0) is > 0 and var end && end + idBytes < rest.Length)
        {
            var words = Encoding.UTF8.GetString(rest[..end]).Split(' ', 2);
            entries[words[^1]] = new(this, words[0].TrimStart('0'), Convert.ToHexStringLower(rest.Slice(end + 1, idBytes)));
            rest = rest[(end + 1 + idBytes)..];
        }

        return _trees[id] = rest.IsEmpty ? entries : throw new IOException($"the git object {id} is damaged");
    }

    /// <exception cref="IOException">The clone lacks the object.</exception>
    public byte[] ReadBytes(string id)
    {
        using var content = new MemoryStream();
        CopyTo(id, content);
        return content.ToArray();
    }

    /// <exception cref="IOException">The clone lacks the object.</exception>
    public void CopyTo(string id, Stream target)
    {
        _git.StandardInput.Write($"{id}\n");
        if (ReadLine().Split(' ') is not [_, _, var size]) throw new IOException($"this clone lacks the git object {id}");

        for (var bytesLeft = long.Parse(size, CultureInfo.InvariantCulture); bytesLeft > 0; bytesLeft -= _buffer.Length)
        {
            var block = _buffer.AsSpan(0, (int)Math.Min(bytesLeft, _buffer.Length));
            _output.ReadExactly(block);
            target.Write(block);
        }

        ReadLine();
    }

    public void Dispose()
    {
        _output.Dispose();
        _git.StandardInput.BaseStream.Dispose();
        _drainThread.Join();
        _git.WaitForExit();
        _git.Dispose();
    }

    private string ReadLine()
    {
        var line = new StringBuilder();
        while (_output.ReadByte() is not (-1 or '\n') and var next) line.Append((char)next);
        return line.ToString();
    }
}
