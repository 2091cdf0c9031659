namespace Quorum.Scenarios.Features.History;

/// <summary>Two commits on top of <see cref="Edits.StartShape"/>. The first is deployed, and the second is proposed.</summary>
/// <param name="First">The edit that the first commit has, if any.</param>
/// <param name="Second">The edit that the second commit has instead of the first edit, if any.</param>
internal sealed record History(string Name, Edit? First, Edit? Second)
{
    /// <summary>Each edit is both applied and reverted. The reverts cover downgrades, smaller volumes and removals.</summary>
    public static IReadOnlyList<History> All { get; } =
    [
        .. Edits.All.Select(edit => new History($"{edit}", edit.Prerequisite, edit)),
        .. Edits.All.Select(edit => new History($"revert {edit}", edit, edit.Prerequisite)),
        Swap("SlotsPerZone", "ElasticsearchVersion"),
        Swap("SlotsPerZone", "elasticsearch.yml"),
        Swap("dedicatedMasters", "NodeGroups.Heap"),
        Swap("NodeGroups.Heap", "SlotsPerZone"),
        WithConsent("kmsKey", "es-a1-data,es-b1-data,es-c1-data"),
        WithConsent("createGitHubProvider", "github-provider"),
        new("allowed downgrade", Edits.FindByName("ElasticsearchVersion"), AllowDowngrade),
    ];

    private static Edit AllowDowngrade => new("AllowVersions=downgrade", lab => lab.Set("AllowVersions", "downgrade"));

    /// <summary>Returns the history with this exact name, or the first history of the setting or file with this name.</summary>
    public static History FindByName(string name) =>
        All.First(history => history.Name == name || history.Name.Split('=')[0] == name);

    private static History Swap(string first, string second) =>
        new($"{second} for {first}", Edits.FindByName(first), Edits.FindByName(second));

    /// <summary>Creates a history whose commit applies an edit and explicitly allows it to destroy the given resources.</summary>
    private static History WithConsent(string edit, string resources)
    {
        var consent = new Edit($"allowed {edit}", lab => Edits.SetOption(lab, "allow", resources));
        return new(consent.Name, First: null, consent.WithPrerequisite(Edits.FindByName(edit)));
    }
}
