using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Declarations.Simulation;

/// <summary>Validates templates, component templates and pipelines with Elasticsearch's simulate APIs, which store nothing.</summary>
/// <param name="connectAsSuperuser">Creates the superuser's client. It is called only if there is something to validate.</param>
internal sealed class Simulator(Func<Task<ElasticsearchClient>> connectAsSuperuser, ClusterContent content)
{
    /// <summary>
    /// The maximum number of index templates to simulate besides those in <c>cluster/</c>. A changed component template can affect dozens
    /// of built-in templates, and each simulation takes one request.
    /// </summary>
    private const int MaxUndeclaredTemplates = 20;

    /// <summary>Returns each refusal as soon as it is known, with the file and line that it concerns.</summary>
    /// <exception cref="ElasticsearchException">The node could not be queried.</exception>
    public async IAsyncEnumerable<RefusedDefinition> RefusalsAsync(
        IReadOnlyList<Definition> declared,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var changed = declared.Where(definition => !content.IsAppliedUnchanged(definition)).ToDictionary(each => each.Id);
        var finalDefinitions = content.StoredWith(declared);

        var refused = new HashSet<Id>();
        foreach (var definition in changed.Values.Concat(AffectedTemplates(finalDefinitions.Values, changed)))
        {
            // Report a mistake in a component once, not again for each template that uses the component.
            var isTemplate = definition.Id.Kind == Kind.Template;
            if (isTemplate && definition.Components.Any(refused.Contains)) continue;

            var reason = await FindRefusalAsync(definition, changed.Keys, finalDefinitions, cancellation);
            if (reason is null) continue;

            // Ignore the error if the template also fails without any change, because the error is then an artifact of the simulation.
            var isChanged = changed.ContainsKey(definition.Id);
            if (!isChanged && await FindRefusalAsync(definition, [], finalDefinitions, cancellation) is not null) continue;

            refused.Add(definition.Id);
            yield return Describe(definition, changed, reason.ReplaceLineEndings(" "));
        }
    }

    /// <summary>Returns the templates that stay as they are, but use a component that changes.</summary>
    private static IEnumerable<Definition> AffectedTemplates(IEnumerable<Definition> all, Dictionary<Id, Definition> changed)
    {
        var affected = all
            .Where(each => each.Id.Kind == Kind.Template && !changed.ContainsKey(each.Id))
            .Where(template => template.Components.Any(changed.ContainsKey))
            .ToLookup(template => template.Location.Length > 0);
        return affected[true].Concat(affected[false].OrderBy(each => each.IsBuiltIn).Take(MaxUndeclaredTemplates));
    }

    private static RefusedDefinition Describe(Definition definition, Dictionary<Id, Definition> changed, string reason)
    {
        if (changed.ContainsKey(definition.Id))
            return new(definition.Id, reason, $"{definition.Location}: Elasticsearch refuses {definition.Id}: {reason}");

        var component = changed[definition.Components.First(changed.ContainsKey)];
        var message = $"{component.Location}: Elasticsearch refuses {component.Id}, because it breaks {definition.Id}: {reason} "
            + $"→ change {definition.Id} in cluster/ too; if you are removing {definition.Id}, do that first, in a separate deployment";
        return new(component.Id, reason, message);
    }

    /// <returns>Why the node refuses the definition, or null if it does not.</returns>
    private async Task<string?> FindRefusalAsync(
        Definition definition,
        ICollection<Id> changed,
        Dictionary<Id, Definition> finalDefinitions,
        CancellationToken cancellation)
    {
        var kind = definition.Id.Kind;
        if (kind == Kind.Pipeline)
            return await SendSimulationAsync(kind, PipelineRequest(definition, changed.Select(id => finalDefinitions[id])), cancellation);
        if (kind == Kind.Component) return await SendSimulationAsync(Kind.Template, ComponentRequest(definition), cancellation);
        if (kind != Kind.Template) return null;

        return await SendSimulationAsync(
            kind, TemplateRequest(TemplateComposition.Inline(definition, changed, finalDefinitions)), cancellation);
    }

    private async Task<string?> SendSimulationAsync(Kind kind, JsonObject request, CancellationToken cancellation)
    {
        try
        {
            var client = await connectAsSuperuser();
            await client.SimulateAsync(kind.Api, request, cancellation);
            return null;
        }
        catch (ElasticsearchException error) when (NodeErrors.IsRefusal(error))
        {
            return error.Cause ?? error.Reason;
        }
    }

    private static JsonObject PipelineRequest(Definition pipeline, IEnumerable<Definition> changed)
    {
        var emptyDocument = new JsonObject { ["_source"] = new JsonObject() };
        return new() { ["pipeline"] = StoredScripts.Inlined(pipeline, changed), ["docs"] = new JsonArray(emptyDocument) };
    }

    /// <summary>
    /// Builds a minimal index template from a component template, so that the simulate API can validate it. Alias filters and data stream
    /// settings are left out, because they depend on the rest of the real index template.
    /// </summary>
    private static JsonObject ComponentRequest(Definition component)
    {
        var template = component.Body["template"]!.DeepClone().AsObject();
        template.Remove("lifecycle");
        template.Remove("data_stream_options");
        foreach (var (_, alias) in template["aliases"] as JsonObject ?? []) (alias as JsonObject)?.Remove("filter");

        return TemplateRequest(new() { ["index_patterns"] = new JsonArray("quorum-simulated"), ["template"] = template });
    }

    private static JsonObject TemplateRequest(JsonObject body)
    {
        // Use a very high priority, so that the template conflicts with no other, not even its own stored version. DefinitionValidator
        // checks for real conflicts.
        body["priority"] = int.MaxValue - 1L;
        if (body["template"]?["settings"] is not JsonObject settings) return body;

        // Remove routing_partition_size. It must be lower than the number of shards, and the simulate API always uses one shard.
        var flat = TemplateComposition.Flatten(settings);
        if (flat.Remove("index.routing_partition_size")) body["template"]!["settings"] = flat;
        return body;
    }
}
