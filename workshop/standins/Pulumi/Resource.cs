using System.Globalization;

namespace Pulumi;

public class Resource
{
    private readonly string type, name;
    private readonly List<ResourceTransformation> transformations;

    private protected Resource(string type, string name, ResourceArgs args, ResourceOptions options)
    {
        (this.type, this.name) = (type, name);
        transformations = [.. options.ResourceTransformations, .. options.Parent?.transformations ?? []];
        foreach (var transformation in transformations)
        {
            if (transformation(new() { Resource = this, Args = args, Options = options }) is not { } changed) continue;
            if (changed.Options.Parent != options.Parent) throw new ArgumentException("A transformation cannot change a parent.");

            (args, options) = (changed.Args, changed.Options);
        }

        Answer = Deployment.Instance.RegisterAsync(this, args, options);
    }

    /// <summary>Of the mock.</summary>
    private protected Task<(string? Id, IReadOnlyDictionary<string, object> State)> Answer { get; }

    public string GetResourceType() => type;

    public string GetResourceName() => name;
}

public class CustomResource : Resource
{
    public CustomResource(string type, string name, ResourceArgs args, CustomResourceOptions? options)
        : base(type, name, args, options ?? new()) { }

    public Output<string> Id => new(ReadAsync(answer => answer.Id!));

    /// <summary>What the mock said; empty when it said nothing.</summary>
    private protected Output<T> Answered<T>(string property) => new(ReadAsync(answer => answer.State.TryGetValue(property, out var value)
        ? (T)Convert.ChangeType(value, typeof(T), CultureInfo.InvariantCulture)
        : default!));

    private async Task<OutputData<T>> ReadAsync<T>(Func<(string? Id, IReadOnlyDictionary<string, object> State), T> read) =>
        new(read(await Answer), false, [this]);
}

public class ComponentResource(string type, string name, ComponentResourceOptions? options = null)
    : Resource(type, name, new NoArgs(), options ?? new())
{
    protected void RegisterOutputs() { }

    private sealed class NoArgs : ResourceArgs;
}
