using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Balancer;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Apply;

/// <summary>The endpoints under <c>/_quorum/</c> that read and change the infrastructure.</summary>
internal static class ApplyArea
{
    public static void Map(WebApplication app, World world)
    {
        var inventory = new Inventory(world);
        world.Set(inventory);
        world.State.Add(inventory);
        world.Set(new InjectedEc2Faults());
        world.Set(new SlotBoot(world, new TaggedVolumes(world, inventory).AttachTo));
        GroupInstances.ResumeReplacements(world, inventory);
        var balancers = new NetworkBalancers(world, inventory);
        world.Set(balancers);
        balancers.Reconcile();

        var store = new ResourceStore(world);
        world.Set(store);
        world.Set<IAppliedTags>(store);
        world.State.Add(store);
        var direct = new DirectResources(world);
        world.Set(direct);
        world.State.Add(direct);
        var provider = new Provider(world, store);
        world.Set(provider);

        app.MapOwn("GET", "apply", _ => Answer(() => new ApplyReport().Show(world)));
        app.MapOwn("POST", "apply", context => ApplyAsync(world, context, checksRules: true));
        app.MapOwn("POST", "resources/learn", context => ApplyAsync(world, context, checksRules: false));
        app.MapOwn("GET", "resources", _ => Answer(() => List(world)));
        app.MapOwn("POST", "resources/create/{*name}", context => ChangeAsync(world, context, provider.Create));
        app.MapOwn("POST", "resources/update/{*name}", context => ChangeAsync(world, context, provider.Update));
        app.MapOwn("POST", "resources/delete/{*name}", context => ChangeAsync(world, context, provider.Delete));
        app.MapOwn("PUT", "refusals/{name}", context => Answer(() => provider.RefusedResources.Add(NameIn(context))));
        app.MapOwn("DELETE", "refusals/{name}", context => Answer(() => provider.RefusedResources.Remove(NameIn(context))));
        app.MapOwn("PUT", "lost-answers/{name}", context => Answer(() => provider.LostResponses.Add(NameIn(context))));
        app.MapOwn("PUT", "lost-creates/{name}", context => Answer(() => provider.LostCreateResponses.Add(NameIn(context))));
        app.MapOwn("PUT", "unreadable/{name}", context => Answer(() => provider.UnreadableResources.Add(NameIn(context))));
        app.MapOwn("DELETE", "unreadable/{name}", context => Answer(() => provider.UnreadableResources.Remove(NameIn(context))));
        app.MapOwn("PUT", "denied-types/{*name}", context => Answer(() => provider.Denied.All.Add(NameIn(context))));
        app.MapOwn("PUT", "tagged-at-creation/{name}", context => Answer(() => provider.TaggedAtCreation.Add(NameIn(context))));
        app.MapOwn("PUT", "company", async context =>
        {
            var rules = await JsonSerializer.DeserializeAsync<CompanyRules>(context.Request.Body, Graph.Json);
            return world.Do(() => new { company = provider.CompanyPolicy = rules });
        });

        Task<object> Answer(Func<object> answer) => Task.FromResult(world.Do(answer));
        static string NameIn(HttpContext context) => $"{context.Request.RouteValues["name"]}";
    }

    private static object List(World world)
    {
        var effects = world.Get<Provider>().Effects;
        var inventory = world.Get<Inventory>();

        // The provider treats a key that is pending deletion as gone.
        var visible = world.Get<ResourceStore>().Graph.Resources
            .Where(resource => resource.Text(LookupArea.KeyStateInput) != "PendingDeletion");
        var resources = visible.Select(resource => new
        {
            resource,
            isIntact = effects.IsIntact(resource),
            awsId = world.Get<Provider>().Successors.Contains(resource) ? resource.Id : LookupArea.IdOf(resource, inventory),
            readError = world.Get<Provider>().UnreadableResources.Contains(resource.Name)
                ? "ServiceUnavailable: it could not be read"
                : null,
        });
        var deniedReads = world.Get<Provider>().Denied.All.ToDictionary(type => type, type => DeniedTypes.ErrorOf("Get", type));
        return new { isOfARelease = inventory.Applied.Count > 0, resources = resources.ToList(), deniedReads };
    }

    private static async Task<object> ApplyAsync(World world, HttpContext context, bool checksRules)
    {
        var graph = await ReadAsync(world, context);
        var report = world.Do(() =>
        {
            var applier = new GraphApplier(world, graph);
            if (checksRules) applier.Check();
            SettleRegion(world, graph);
            return applier.Apply().Show(world);
        });
        await world.State.SavedAsync();
        return report;
    }

    private static async Task<object> ChangeAsync(World world, HttpContext context, Action<GraphResource> change)
    {
        var graph = await ReadAsync(world, context);
        if (graph.Resources is not [var resource]) throw new FormatException("the graph must contain exactly one resource");

        var declaredTags = resource.Tags().Count;
        var isDeleted = world.Do(() =>
        {
            SettleRegion(world, graph);
            change(resource);
            if (world.Get<Provider>().LostResponses.Remove(resource.Name))
                throw new RefusedException("RequestError: the connection was reset before the answer");

            return world.Get<ResourceStore>().Find(resource.Urn) is null;
        });

        // Save deletions before responding. If a crash loses a deletion, the leftover resource blocks a later create. A lost create is
        // harmless, because a refresh detects it.
        if (isDeleted && !ResourceTypes.OverwrittenByCreate.Contains(resource.Type)) await world.State.SavedAsync();
        return new { outputs = world.Do(() => resource.Tags().Count > declaredTags ? resource.Inputs.DeepClone() : null) };
    }

    private static async Task<Graph> ReadAsync(World world, HttpContext context)
    {
        world.Touch();
        var graph = await Graph.ReadAsync(context.Request.Body);
        var graphRegion = graph.Region ?? throw new FormatException("the graph's config has no aws:region");
        if (world.Region is not { } simulatedRegion || graphRegion == simulatedRegion) return graph;

        throw new FormatException(
            $"this embedded AWS simulates region {simulatedRegion}, but the graph is for {graphRegion}; "
                + "to delete its state and start over, shut down the embedded AWS with forget=true");
    }

    private static void SettleRegion(World world, Graph graph)
    {
        world.SettleRegion(graph.Region!);
        world.Get<EcsModel>().Region = graph.Region!;
    }
}

/// <summary>
/// The result of applying a resource graph. It lists only the first stack's addresses, because only a local profile requests them, and a
/// local profile does not share its account.
/// </summary>
internal sealed class ApplyReport
{
    public List<string> Applied { get; } = [];

    public List<string> Unchanged { get; } = [];

    public List<string> Removed { get; } = [];

    public object Show(World world) => Show(world.Get<Inventory>(), world.Get<ResourceStore>().Graph);

    private object Show(Inventory inventory, Graph graph) => new
    {
        applied = Applied,
        unchanged = Unchanged,
        removed = Removed,
        keptVolumes = inventory.Volumes.Select(volume => volume.Slot).Where(slot => slot.Length > 0)
            .Except(graph.OfType(ResourceTypes.Volume).Select(volume => volume.Slot))
            .ToList(),
        noLocalMeaning = graph.Resources.Where(resource => !ResourceTypes.SimulatedTypes.Contains(resource.Type))
            .CountBy(resource => resource.Type)
            .OrderBy(kind => kind.Key, StringComparer.Ordinal)
            .Select(kind => new { type = kind.Key, count = kind.Value })
            .ToList(),
        balancer = inventory.Sites[0].Balancer is null ? null : inventory.BalancerAddressOf(inventory.Sites[0]),
        // Terminated instances stay listed, as on EC2; a slot has one address.
        instances = inventory.Instances.Where(i => i.Site == 0 && i.Slot.Length > 0)
            .DistinctBy(i => i.Slot)
            .OrderBy(i => i.Slot, StringComparer.Ordinal)
            .Select(i => new { slot = i.Slot, address = i.Address })
            .ToList(),
    };
}
