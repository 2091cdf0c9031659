namespace Pulumi;

public abstract class ResourceOptions
{
    public Resource? Parent { get; set; }

    public InputList<Resource> DependsOn { get; set; } = [];

    public bool? Protect { get; set; }

    public bool? RetainOnDelete { get; set; }

    public List<string> IgnoreChanges { get; set; } = [];

    public List<ResourceTransformation> ResourceTransformations { get; set; } = [];
}

public sealed class CustomResourceOptions : ResourceOptions;

public sealed class ComponentResourceOptions : ResourceOptions;

public class InvokeOptions;

public delegate ResourceTransformationResult? ResourceTransformation(ResourceTransformationArgs args);

public readonly struct ResourceTransformationArgs
{
    public Resource Resource { get; internal init; }

    public ResourceArgs Args { get; internal init; }

    public ResourceOptions Options { get; internal init; }
}

public readonly struct ResourceTransformationResult(ResourceArgs args, ResourceOptions options)
{
    public ResourceArgs Args { get; } = args;

    public ResourceOptions Options { get; } = options;
}
