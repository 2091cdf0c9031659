using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Stack.Graph;
using static Quorum.Foundation.JsonPaths;

namespace Quorum.Base.Stack.Engines;

/// <summary>Reads and repairs the output of <c>pulumi stack export</c>.</summary>
internal static class PulumiExport
{
    public const string RootType = "pulumi:pulumi:Stack";

    private const string ResourcesField = "resources", PendingField = "pending_operations";

    /// <summary>The marks that an unfinished replacement leaves on the old resource, if it deletes first or creates first.</summary>
    private const string PendingReplacementField = "pendingReplacement", SupersededField = "delete";

    /// <summary>
    /// The timestamp that Pulumi sets only when it creates or imports a resource itself, and never in a later refresh or update.
    /// </summary>
    private const string CreatedField = "created";

    /// <summary>The provider's optional metadata on the shape of a resource's outputs. Editing the outputs makes it invalid.</summary>
    private const string RawStateDeltaField = "__pulumi_raw_state_delta";

    public static StackState Read(JsonElement export)
    {
        var resources = DeploymentItems(export, ResourcesField);
        var outputs = ElementAt(Array.Find(resources, resource => Text(resource, "type") == RootType), "outputs");
        var graph = StackState.Missing.Graph with { Resources = [.. resources.Select(ResourceOf)] };
        if (outputs.ValueKind == JsonValueKind.Object) graph = graph with { Outputs = outputs };

        var pending = DeploymentItems(export, PendingField)
            .Select(operation => new PendingOperation(Text(operation, "type") ?? "", ResourceOf(ElementAt(operation, "resource"))));
        var found = resources.Select(resource => (Urn: Text(resource, "urn") ?? "", ElementAt(resource, "outputs")));
        return new(graph, [.. pending]) { Owner = StackOwner.Of(export), Outputs = found.DistinctBy(each => each.Urn).ToDictionary() };
    }

    /// <summary>
    /// Applies a repair to the exported state. Pulumi's own <c>refresh --import-pending-creates</c> cannot be used, because it would drop
    /// the pending entries without adopting the resources.
    /// </summary>
    public static string Repair(JsonElement export, StackRepair repair, DateTimeOffset now)
    {
        var document = JsonObject.Create(export)!;
        var deployment = document["deployment"]!.AsObject();
        var resources = (deployment[ResourcesField] ??= new JsonArray()).AsArray();

        var pending = (deployment[PendingField]?.AsArray() ?? []).Select(operation => operation!["resource"]).ToList();
        deployment.Remove(PendingField);
        foreach (var resource in repair.Adopted) Adopt(resource);

        var inUse = resources.Where(entry => !IsSuperseded(entry)).Select(IdentityOf).ToHashSet();
        resources.RemoveAll(entry => IsSuperseded(entry) && inUse.Contains(IdentityOf(entry)));

        resources.RemoveAll(resource => repair.ToForget.Contains(UrnOf(resource)));
        foreach (var list in resources.SelectMany(DependenciesOf)) list.RemoveAll(urn => repair.ToForget.Contains($"{urn}"));

        foreach (var resource in resources) Edit(resource!, repair, now);
        return document.ToJsonString();

        // If the state already has an entry with this URN, keep its position, because Pulumi requires each entry to precede its dependents.
        void Adopt(GraphResource resource)
        {
            var entry = resources.FirstOrDefault(each => IsEntryFor(resource, each))?.AsObject();
            if (entry is null) Add(entry = EntryOf(resource));

            entry["id"] = resource.Id;
            entry.Remove("outputs");
            entry.Remove(CreatedField);
            entry.Remove(PendingReplacementField);
            entry.Remove(SupersededField);
        }

        // Pulumi accepts a second entry for a URN only if the later one is the superseded one.
        void Add(JsonObject entry)
        {
            var position = resources.TakeWhile(each => UrnOf(each) != UrnOf(entry)).Count();
            resources.Insert(position, entry);
        }

        JsonObject EntryOf(GraphResource resource)
        {
            var entry = pending.Find(each => UrnOf(each) == resource.Urn)?.DeepClone() ?? JsonSerializer.SerializeToNode(
                new { resource.Urn, resource.Custom, resource.Type, resource.Inputs, resource.Parent, resource.Protect },
                JsonSerializerOptions.Web)!;
            DropDeadReferences(entry.AsObject(), resources);
            return entry.AsObject();
        }
    }

    public static bool IsAdopted(JsonElement resource) => Text(resource, "id") is not null && Text(resource, CreatedField) is null;

    private static void Edit(JsonNode resource, StackRepair repair, DateTimeOffset now)
    {
        if ($"{resource["type"]}" == RootType)
        {
            RepairNote.Write((resource["outputs"] ??= new JsonObject()).AsObject(), repair.Note);
            return;
        }

        if (repair.ToProtect.Contains(UrnOf(resource))) resource["protect"] = true;
        if (repair.VerifiedImports.Contains(UrnOf(resource))) resource[CreatedField] = $"{now.UtcDateTime:s}Z";
        if (resource["inputs"] is JsonObject inputs) StackTags.Remove(inputs, repair.TagsToForget);
        if (resource["outputs"] is JsonObject outputs && StackTags.Remove(outputs, repair.TagsToForget))
            outputs.Remove(RawStateDeltaField);
    }

    /// <summary>
    /// Removes references to resources that later updates have deleted, because Pulumi rejects a state with such references.
    /// </summary>
    private static void DropDeadReferences(JsonObject resource, JsonArray resources)
    {
        var urns = resources.Select(UrnOf).ToHashSet();
        foreach (var list in DependenciesOf(resource)) list.RemoveAll(urn => !urns.Contains($"{urn}"));
        if (!urns.Contains($"{resource["parent"]}")) resource.Remove("parent");

        var providers = resources.Select(each => $"{UrnOf(each)}::{each!["id"]}").ToList();
        if (!providers.Contains($"{resource["provider"]}"))
            resource["provider"] = providers.FindLast(each => each.Contains("::pulumi:providers:aws::default", StringComparison.Ordinal));
    }

    private static IEnumerable<JsonArray> DependenciesOf(JsonNode? resource)
    {
        var byProperty = (resource!["propertyDependencies"]?.AsObject() ?? []).Select(property => property.Value);
        return byProperty.Append(resource["dependencies"]).OfType<JsonArray>();
    }

    // A superseded entry with another id stands for another resource, which the next update still has to delete.
    private static bool IsEntryFor(GraphResource resource, JsonNode? entry) =>
        IsSuperseded(entry) ? IdentityOf(entry) == (resource.Urn, resource.Id) : UrnOf(entry) == resource.Urn;

    private static bool IsSuperseded(JsonNode? entry) => (bool?)entry![SupersededField] == true;

    private static (string Urn, string Id) IdentityOf(JsonNode? entry) => (UrnOf(entry), $"{entry!["id"]}");

    private static string UrnOf(JsonNode? resource) => $"{resource!["urn"]}";

    private static GraphResource ResourceOf(JsonElement resource)
    {
        var urn = Text(resource, "urn") ?? "";
        var type = Text(resource, "type") ?? "";
        var dependencies = ArrayItems(ElementAt(resource, "dependencies")).Select(each => $"{each}").ToList();

        // Two kinds of entries are not AWS resources that the stack owns: Pulumi providers, and external resources that are only read.
        var isOwned = IsTrue("custom") && !IsTrue("external") && !type.StartsWith("pulumi:", StringComparison.Ordinal);
        return new(
            type, urn.Split("::")[^1], urn, Text(resource, "parent"), isOwned,
            ElementAt(resource, "inputs"), Text(resource, "id"), dependencies, IsTrue("protect"))
        {
            IsAdopted = isOwned && IsAdopted(resource),
            IsPendingReplacement = IsTrue(PendingReplacementField),
            IsSuperseded = IsTrue(SupersededField),
        };

        bool IsTrue(string name) => ElementAt(resource, name).ValueKind == JsonValueKind.True;
    }

    private static JsonElement[] ArrayItems(JsonElement list) => list.ValueKind == JsonValueKind.Array ? [.. list.EnumerateArray()] : [];

    public static JsonElement[] DeploymentItems(JsonElement export, string name) => ArrayItems(ElementAt(export, "deployment", name));
}
