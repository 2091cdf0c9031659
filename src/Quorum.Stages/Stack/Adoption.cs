using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Stack.Engines;
using Quorum.Stack.Finding;

namespace Quorum.Stack;

/// <summary>Decides what becomes of each create whose end is unknown. It only reads.</summary>
/// <param name="allows">A person drops a create about which Quorum is unsure with <c>forget-NAME</c>.</param>
internal sealed class Adoption(Func<GraphResource, Task<Found>> find, Func<string, bool> allows)
{
    /// <returns>The resources to adopt, each with its id. The other creates never happened.</returns>
    /// <exception cref="StageException">It cannot be told for some of them. All are named.</exception>
    public async Task<List<GraphResource>> DecideAsync(StackState state)
    {
        var adopted = new List<GraphResource>();
        var doubts = new List<(GraphResource Resource, string Why)>();
        foreach (var resource in state.PendingCreates.Where(each => !allows(Consent(each))))
        {
            var found = await AwsFailures.Explain(
                "AWS could not be asked what an interrupted update has made", "those to list it", () => find(resource));
            var known = state.Graph.ByUrn(resource.Urn);
            var strays = found.Ids.Except(state.Graph.OfType(resource.Type).Select(each => each.Id ?? "")).ToList();

            // A name is unique. If the stack has got the resource since, there is no second one.
            if (known is not null && found.IsAName) continue;

            if (DoubtAbout(found, strays, known) is { } doubt) doubts.Add((resource, doubt));
            else if (strays is [var only]) adopted.Add(resource with { Id = only });
        }
        return doubts.Count == 0 ? adopted : throw Unsure(doubts);
    }

    private static string? DoubtAbout(Found found, List<string> strays, GraphResource? known) => strays switch
    {
        [] => found.Ids.Count == 0 ? found.Doubt : null,
        _ when known is not null => $"the stack has {known.Id}, and the account also has {Words.List(strays)}",
        [var only] => found.Doubt is null ? null : $"the account has {only}, but {found.Doubt}",
        _ => $"it may be any of {Words.List(strays)}",
    };

    private static string Consent(GraphResource resource) => $"forget-{resource.Name}";

    private static StageException Unsure(List<(GraphResource Resource, string Why)> doubts)
    {
        var lines = doubts.Select(doubt => $"{Environment.NewLine}  {doubt.Resource.Name} ({doubt.Resource.Type}): {doubt.Why}");
        var forget = Advice.Again.With("--allow", string.Join('+', doubts.Select(doubt => Consent(doubt.Resource))));
        return new(
            $"An update was broken off while it created these, and Quorum cannot tell what to adopt:{string.Concat(lines)}",
            $"look at each in AWS, and remove what is there twice or half made; a volume may hold data: {Advice.Docs("runner-died")}\n"
                + $"if Quorum cannot look it up, and the account has none that the stack lacks: {forget}");
    }
}
