using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.LocalCloud.Foundation;

/// <summary>
/// Keeps the state on disk. Changes are appended to a <see cref="Journal"/>; requests that wait at the same time share one write. When the
/// changes outweigh the snapshot before them, a new snapshot replaces both. A change is answered only after <see cref="SavedAsync"/>, so it
/// survives a kill.
/// </summary>
internal sealed class StateStore(World world) : IDisposable
{
    private static readonly JsonWriterOptions Compact = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    /// <summary>Changes of less than this are not worth a new snapshot.</summary>
    private const long SmallTail = 1 << 20;

    private readonly Dictionary<string, IEntryPart> _parts = [];
    private readonly KeptEntries _kept = new();
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly MemoryStream _line = new();
    private Journal? _journal;
    private List<(string Part, string Key)> _changed = [];
    private HashSet<(string Part, string Key)> _marked = [];
    private Task _last = Task.CompletedTask;
    private bool _disposed, _snapshotDue;
    private volatile bool _closed;

    internal const string FolderName = "state";

    /// <summary>Null when the state was written in this folder and for this port.</summary>
    internal StateRelocation? Relocation { get; private set; }

    private string Folder => Path.Combine(world.Folder, FolderName);

    private string JournalPath => Path.Combine(Folder, "journal");

    /// <summary>Registers a part and reads what it kept.</summary>
    /// <exception cref="HostStartException">
    /// The kept state cannot be read. It was copied aside, and the next start begins without it.
    /// </exception>
    public void Add(IStatePart part) => Add(new WholePart(part));

    /// <inheritdoc cref="Add(IStatePart)"/>
    public void Add(IEntryPart part) =>
        world.Do(() =>
        {
            Open();
            _parts.Add(part.Name, part);
            if (_kept.Of(part.Name) is not { Count: > 0 } entries) return;
            try
            {
                part.Read(entries);
            }
            catch (Exception e) when (IsUnreadable(e))
            {
                var aside = Journal.CopyAside(JournalPath);
                _kept.Forget(part.Name);
                _parts.Clear();
                Write(Snapshot(), anew: true);
                throw new HostStartException(
                    ExitCodes.DamagedState,
                    $"state/journal: the part '{part.Name}' cannot be read ({e.Message}). The file was copied to {aside}. Run the "
                        + "command again: this part of the state starts empty, and the next deployment recreates it");
            }
        });

    /// <summary>
    /// Marks an entry of a part as made, changed or removed; without a key, the whole part. Called under the world's lock.
    /// </summary>
    public void Changed(string name, string key = WholePart.Key)
    {
        if (!_parts.ContainsKey(name)) throw new InvalidOperationException($"State part '{name}' was never added.");
        Version++;
        if (_disposed || !_marked.Add((name, key))) return;
        _changed.Add((name, key));
    }

    /// <summary>Grows with every change of any part; read under the world's lock.</summary>
    internal long Version { get; private set; }

    internal static bool IsUnreadable(Exception e) => e is JsonException or FormatException or InvalidOperationException
        or KeyNotFoundException or ArgumentException or NotSupportedException or NullReferenceException;

    internal void SaveSoonIfDirty()
    {
        if (_changed.Count > 0 && !_disposed && _last.IsCompleted) _last = Task.Run(SaveOrLogAsync);
    }

    /// <summary>
    /// Writes what is left, and nothing afterwards: what the runtimes report while this process ends is not the cluster's history.
    /// </summary>
    public void Dispose()
    {
        if (_closed) return;
        world.Do(() => _disposed = true);
        SaveOrLogAsync().GetAwaiter().GetResult();
        _closed = true;
        _journal?.Dispose();
    }

    /// <summary>Deletes all state; nothing is written afterwards.</summary>
    public void Forget() => world.Do(() =>
    {
        _disposed = true;
        _changed.Clear();
        _parts.Clear();
    });

    /// <summary>All parts have read their state, so the copy in memory is released.</summary>
    internal void Started()
    {
        foreach (var part in _parts.Keys) _kept.Forget(part);
        _kept.Detach();
    }

    private void Open()
    {
        if (_journal is not null) return;
        _journal = new Journal(JournalPath);
        try
        {
            _journal.Open(_kept.Take);
        }
        catch (JournalException e)
        {
            var aside = Journal.KeepUntil(JournalPath, e.Offset);
            var rest =
                e.Number == 1
                    ? "the embedded AWS starts with an empty state, and the next deployment recreates the resources"
                    : $"the embedded AWS loads only the AWS resources recorded in the {e.Offset} bytes before the damaged line, "
                        + "and the next deployment brings the state up to date";
            throw new HostStartException(
                ExitCodes.DamagedState,
                $"state/journal is damaged in line {e.Number} ({e.Message}). The file was copied to {aside}. "
                    + $"When you run the command again, {rest}");
        }

        if (new StateRelocation(_kept, world.Options) is not { IsNeeded: true } relocation) return;
        relocation.Apply(_kept);
        // The next write replaces the whole file, so that it never mixes two places.
        (Relocation, _snapshotDue) = (relocation, true);
        world.Log.Write("updated the stored state, because the folder or port has changed since the state was written");
    }

    private async Task SaveOrLogAsync()
    {
        try
        {
            await SavedAsync();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            world.Log.Write("state was not saved: " + e.Message);
        }
    }

    /// <summary>Completes when every earlier change is on disk.</summary>
    /// <exception cref="IOException">Writing failed. The next change tries again.</exception>
    public async Task SavedAsync()
    {
        if (_closed) return;
        await _writing.WaitAsync();
        try
        {
            Save();
        }
        finally
        {
            _writing.Release();
        }
    }

    private void Save()
    {
        List<(string, string)> taken = [];
        var anew = false;
        var line = world.Do(() =>
        {
            if (_changed.Count == 0) return null;
            (taken, _changed, _marked) = (_changed, [], []);
            anew = _snapshotDue || _journal!.Empty || _journal.Tail > Math.Max(SmallTail, _journal.Snapshot);
            return anew ? Snapshot() : Lines(taken);
        });
        if (line is null) return;
        try
        {
            Write(line, anew);
        }
        catch
        {
            world.Do(() =>
            {
                foreach (var entry in taken) if (_marked.Add(entry)) _changed.Add(entry);
            });
            throw;
        }
    }

    private void Write(MemoryStream line, bool anew)
    {
        var bytes = line.GetBuffer().AsSpan(0, (int)line.Length);
        if (!anew)
        {
            _journal!.Append(bytes);
            return;
        }
        Directory.CreateDirectory(Folder);
        _journal!.Replace(bytes);
        _snapshotDue = false;
        const int keptBuffer = 1 << 20;
        if (line.Capacity <= keptBuffer) return;
        line.SetLength(0);
        line.Capacity = 0;
    }

    private MemoryStream Lines(IEnumerable<(string Part, string Key)> entries) => Compose(writer =>
    {
        foreach (var (part, key) in entries) Entry(writer, part, key, _parts[part].Write);
    });

    private MemoryStream Snapshot() => Compose(writer =>
    {
        foreach (var part in _parts.Values) foreach (var key in part.Keys) Entry(writer, part.Name, key, part.Write);
        // state of parts that this program does not know, or has not read yet
        foreach (var (part, key, value) in _kept.Except(_parts.Keys)) Entry(writer, part, key, (_, w) => value.WriteTo(w));
    });

    private static void Entry(Utf8JsonWriter writer, string part, string key, Action<string, Utf8JsonWriter> value)
    {
        writer.WriteStartArray();
        writer.WriteStringValue(part);
        writer.WriteStringValue(key);
        value(key, writer);
        writer.WriteEndArray();
    }

    private MemoryStream Compose(Action<Utf8JsonWriter> entries)
    {
        _line.SetLength(Journal.Ahead);
        _line.Position = Journal.Ahead;
        using (var writer = new Utf8JsonWriter(_line, Compact))
        {
            writer.WriteStartArray();
            entries(writer);
            writer.WriteEndArray();
        }
        _line.WriteByte((byte)'\n');
        return _line;
    }
}
