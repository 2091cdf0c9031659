namespace Quorum.Bench;

/// <summary>
/// Writes random files that cannot be in any cache. Like a layer of JARs and libraries, they compress to a little over half their size.
/// </summary>
internal static class RandomFiles
{
    private const int Megabyte = 1_000_000, ChunkBytes = 1000;

    public static void Write(string path, int megabytes)
    {
        using var file = File.Create(path);
        var block = new byte[Megabyte];
        for (var written = 0; written < megabytes; written++)
        {
            for (var start = 0; start < Megabyte; start += 2 * ChunkBytes) Random.Shared.NextBytes(block.AsSpan(start, ChunkBytes));
            file.Write(block);
        }
    }
}
