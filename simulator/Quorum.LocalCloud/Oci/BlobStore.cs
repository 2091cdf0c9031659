using System.Buffers;
using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Quorum.LocalCloud.Oci;

/// <summary>
/// Blobs by digest, one file each, shared by all repositories. A file under its final name is complete and has that digest: content is
/// hashed while it is written elsewhere and only then renamed.
/// </summary>
internal sealed class BlobStore : IAsyncDisposable
{
    private readonly string _blobs, _uploading;
    private readonly ConcurrentDictionary<string, BlobUpload> _uploads = new(StringComparer.Ordinal);

    /// <param name="folder">Holds <c>sha256/ab/abcd…</c> and <c>uploads/</c>; made when it does not exist.</param>
    public BlobStore(string folder)
    {
        _blobs = Path.Combine(folder, "sha256");
        _uploading = Path.Combine(folder, "uploads");
        // An upload ends with the process that took it; the client begins anew.
        if (Directory.Exists(_uploading)) Directory.Delete(_uploading, recursive: true);
        Directory.CreateDirectory(_uploading);
        Directory.CreateDirectory(_blobs);
    }

    public string PathOf(string digest) => Path.Combine(_blobs, Digest.Hex(digest)[..2], Digest.Hex(digest));

    /// <summary>Bytes of the blob, or null when there is none.</summary>
    public long? Length(string digest) => new FileInfo(PathOf(digest)) is { Exists: true } file ? file.Length : null;

    /// <summary>Whole content of a small blob (a manifest or an image configuration).</summary>
    /// <exception cref="OciException">There is none, or it is too large to be one.</exception>
    public byte[] ReadSmall(string digest) => Length(digest) switch
    {
        null => throw OciException.BlobUnknown(),
        > RegistryLimits.MaxManifestBytes =>
            throw OciException.SizeInvalid($"{digest} is larger than {RegistryLimits.MaxManifestBytes} bytes."),
        _ => File.ReadAllBytes(PathOf(digest)),
    };

    public string Put(byte[] content)
    {
        var digest = Digest.Of(content);
        if (Length(digest) is not null) return digest;
        var temporary = Path.Combine(_uploading, Path.GetRandomFileName());
        File.WriteAllBytes(temporary, content);
        Adopt(temporary, digest);
        return digest;
    }

    public BlobUpload Begin(string repository)
    {
        var id = Guid.NewGuid().ToString();
        return _uploads[id] = new(id, repository, Path.Combine(_uploading, id));
    }

    /// <exception cref="OciException">BLOB_UPLOAD_UNKNOWN: no such upload in this repository.</exception>
    public BlobUpload Upload(string repository, string id) =>
        _uploads.GetValueOrDefault(id) is { } upload && upload.Repository == repository ? upload : throw OciException.UploadUnknown();

    /// <summary>Ends the upload as a blob; it is gone whatever the outcome.</summary>
    /// <exception cref="OciException">DIGEST_INVALID.</exception>
    public void Finish(BlobUpload upload, string expected)
    {
        var actual = upload.Close();
        if (actual == expected) Adopt(upload.File, actual);
        Cancel(upload);
        if (actual != expected)
            throw new OciException(400, "DIGEST_INVALID", $"The content has the digest {actual}, not {expected} as stated.");
    }

    public void Cancel(BlobUpload upload)
    {
        _uploads.TryRemove(upload.Id, out _);
        upload.Dispose();
        File.Delete(upload.File);
    }

    /// <summary>Removes blobs that nothing refers to.</summary>
    /// <returns>Their number.</returns>
    public int RemoveOrphans(IReadOnlySet<string> referenced)
    {
        var orphans = new DirectoryInfo(_blobs).GetFiles("*", SearchOption.AllDirectories)
            .Where(file => !referenced.Contains($"sha256:{file.Name}")).ToList();
        foreach (var file in orphans) file.Delete();
        return orphans.Count;
    }

    public ValueTask DisposeAsync()
    {
        foreach (var upload in _uploads.Values) upload.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Moves a complete file to its digest's name. A blob that is there already has the same content.</summary>
    private void Adopt(string file, string digest)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(digest))!);
        File.Move(file, PathOf(digest), overwrite: true);
    }
}

/// <summary>One upload under way: bytes go to a file of its own and are hashed on the way, so that finishing reads nothing again.</summary>
internal sealed class BlobUpload : IDisposable
{
    private const int BufferBytes = 1 << 20;
    private readonly SHA256 _hash = SHA256.Create();
    private readonly FileStream _file;
    private readonly CryptoStream _stream;

    internal BlobUpload(string id, string repository, string file)
    {
        (Id, Repository, File) = (id, repository, file);
        _file = new(file, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);
        _stream = new(_file, _hash, CryptoStreamMode.Write);
    }

    public string Id { get; }

    public string Repository { get; }

    internal string File { get; }

    /// <summary>Bytes received so far.</summary>
    public long Offset => _file.Length;

    /// <exception cref="OciException">SIZE_INVALID.</exception>
    public async Task AppendAsync(Stream body, CancellationToken cancellation)
    {
        // Kestrel's CopyToAsync would hand each 4 KiB to another thread for writing.
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        while (await body.ReadAsync(buffer.Memory, cancellation) is > 0 and var read) _stream.Write(buffer.Memory.Span[..read]);
        if (Offset > RegistryLimits.MaxLayerBytes)
            throw OciException.SizeInvalid($"A layer may have at most {RegistryLimits.MaxLayerBytes} bytes.");
    }

    /// <returns>The content's digest.</returns>
    internal string Close()
    {
        _stream.FlushFinalBlock();
        _stream.Dispose();
        return Digest.OfHash(_hash.Hash!);
    }

    public void Dispose()
    {
        _stream.Dispose();
        _hash.Dispose();
    }
}
