using Quorum.Foundation;

namespace Quorum.Features.Declarations.Fit;

/// <summary>A configuration that Elasticsearch accepts but that would cause harm on this cluster.</summary>
/// <param name="Source">The definition to change.</param>
/// <param name="IsRefused">False for a warning.</param>
internal sealed record Incompatibility(Definition Source, string What, Remedy Remedy, bool IsRefused = false) : Problem(What, Remedy)
{
    internal override bool IsWarning => !IsRefused;

    public override string ToString() => $"{Source.Location}: {What} → {Remedy}".ReplaceLineEndings(" ");
}
