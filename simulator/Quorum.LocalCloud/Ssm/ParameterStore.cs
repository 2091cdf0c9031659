using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Ssm;

/// <summary>One parameter, as its latest version has it.</summary>
internal sealed record Parameter
{
    public const string Secure = "SecureString";

    public required string Name { get; init; }

    public required string Type { get; init; }

    /// <summary>The value itself, or for a SecureString its cipher text.</summary>
    public required string Kept { get; init; }

    public int Version { get; init; } = 1;

    public DateTimeOffset LastModified { get; init; }

    public string Tier { get; init; } = "Standard";

    public string? Description { get; init; }

    public string? KeyId { get; init; }

    internal bool IsSecure => Type == Secure;
}

/// <summary>SSM parameters. Secure ones are encrypted in memory and on disk; only an asked-for decryption makes them plain.</summary>
internal sealed class ParameterStore(World world) : IEntryPart
{
    private const string PublicNames = "/aws/service/", PublicImages = PublicNames + "ecs/optimized-ami/amazon-linux-2023/";
    private const int KeptVersions = 100;
    private static readonly TimeSpan NameRests = TimeSpan.FromSeconds(30);
    private readonly SecretBox _box = new(Path.Combine(world.Folder, "state", "ssm.key"));
    private readonly SortedDictionary<string, Parameter> _parameters = new(StringComparer.Ordinal);

    // These two begin anew with the process.
    private readonly Dictionary<(string Name, int Version), Parameter> _earlier = [];
    private readonly Dictionary<string, DateTimeOffset> _deletedAt = new(StringComparer.Ordinal);

    public string Name => "ssm";

    public IReadOnlyCollection<Parameter> All => _parameters.Values;

    /// <summary>Makes the API's reads lag behind its writes. If null, every write is visible at once.</summary>
    internal StaleReads? Stale { get; set; }

    /// <summary>The names that a listing may show, in order.</summary>
    internal IEnumerable<string> ListedNames => _parameters.Keys.Union(Stale?.Names ?? []).Order(StringComparer.Ordinal);

    /// <summary>Returns the parameter as one read through the API sees it.</summary>
    internal Parameter? Visible(string name) => Stale is null ? Find(name) : Stale.Read(name, Find(name));

    /// <summary>Null when there is none.</summary>
    public Parameter? Find(string name) => _parameters.GetValueOrDefault(name) ?? Public(name);

    /// <summary>Null when that version does not exist, or no longer.</summary>
    public Parameter? Find(string name, int version) =>
        Find(name) is { } latest && latest.Version == version ? latest : _earlier.GetValueOrDefault((name, version));

    /// <summary>The plain value, as a task's secret; null when there is no such parameter.</summary>
    public string? Value(string name) => Find(name) is { } parameter ? Plain(parameter) : null;

    public string Plain(Parameter parameter) => !parameter.IsSecure
        ? parameter.Kept
        : _box.Open(parameter.Kept)
            ?? throw new InvalidOperationException(
                "A secure parameter cannot be decrypted: the key file was replaced after it was written.");

    /// <summary>Stores a new version and returns it; whether overwriting is allowed was settled before.</summary>
    /// <param name="given">With the plain value.</param>
    public Parameter Put(Parameter given)
    {
        var former = _parameters.GetValueOrDefault(given.Name);
        if (former is not null)
        {
            Changed(former);
            _earlier[(former.Name, former.Version)] = former;
            _earlier.Remove((former.Name, former.Version + 1 - KeptVersions));
        }
        // AWS does not say what happens then, so there is no error to imitate.
        if (_deletedAt.Remove(given.Name, out var deleted) && world.UtcNow - deleted < NameRests)
            world.Log.Write($"{given.Name} was created again too soon: SSM requires a {NameRests.TotalSeconds:0} s wait after a deletion");
        var parameter = given with
        {
            Kept = given.IsSecure ? _box.Seal(given.Kept) : given.Kept,
            KeyId = given.IsSecure ? given.KeyId ?? "alias/aws/ssm" : null,
            Version = 1 + (former?.Version ?? 0),
            LastModified = world.UtcNow,
        };
        _parameters[given.Name] = parameter;
        Changed(parameter);
        return parameter;
    }

    public bool Delete(string name)
    {
        if (!_parameters.Remove(name, out var parameter)) return false;
        _deletedAt[name] = world.UtcNow;
        foreach (var key in _earlier.Keys.Where(key => key.Name == name).ToList()) _earlier.Remove(key);
        Changed(parameter);
        return true;
    }

    /// <summary><c>arn:aws:ssm:…:parameter/a/b</c> → <c>/a/b</c>; a plain name is returned as it is.</summary>
    public static string NameOf(string nameOrArn)
    {
        const string marker = ":parameter";
        var at = nameOrArn.StartsWith("arn:", StringComparison.Ordinal) ? nameOrArn.IndexOf(marker, StringComparison.Ordinal) : -1;
        if (at < 0) return nameOrArn;
        var name = nameOrArn[(at + marker.Length)..];
        return name.LastIndexOf('/') > 0 ? name : name.TrimStart('/');
    }

    /// <summary>What AWS publishes belongs to no account, and policies name it so.</summary>
    public static string Arn(string region, string name) =>
        $"arn:aws:ssm:{region}:{(IsPublic(name) ? "" : World.Account)}:parameter/{name.TrimStart('/')}";

    internal static bool IsPublic(string name) => name.StartsWith(PublicNames, StringComparison.Ordinal);

    public IEnumerable<string> Keys => _parameters.Values.Select(KeyOf);

    public void Write(string key, Utf8JsonWriter writer)
    {
        var found = _parameters.GetValueOrDefault(key[(key.IndexOf(':') + 1)..]);
        JsonSerializer.Serialize(writer, found is not null && KeyOf(found) == key ? found : null);
    }

    public void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries)
    {
        foreach (var (key, value) in entries.Where(entry => char.IsAsciiDigit(entry.Key[0])))
        {
            var parameter = value.Deserialize<Parameter>()!;
            if (Find(parameter.Name) is { } former) Changed(former);
            _parameters[parameter.Name] = parameter;
        }
    }

    // the name last: it may have any character
    private static string KeyOf(Parameter parameter) => $"{parameter.Version}:{parameter.Name}";

    private void Changed(Parameter parameter) => world.State.Changed(Name, KeyOf(parameter));

    /// <summary>What AWS itself publishes and this project reads: the ECS-optimised image.</summary>
    private Parameter? Public(string name)
    {
        const string x86 = "ami-0a000000000000086", arm = "ami-0a000000000000064";
        var value = name switch
        {
            PublicImages + "recommended/image_id" => x86,
            PublicImages + "arm64/recommended/image_id" => arm,
            PublicImages + "recommended" => Described(x86),
            PublicImages + "arm64/recommended" => Described(arm),
            _ => null,
        };
        return value is null ? null : new() { Name = name, Type = "String", Kept = value, LastModified = world.UtcNow };

        static string Described(string image) => $$"""{"image_id":"{{image}}","os":"Amazon Linux 2023"}""";
    }
}
