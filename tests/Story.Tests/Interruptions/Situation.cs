namespace Quorum.Stories.Interruptions;

/// <summary>A cluster, and a command that has work to do on it.</summary>
/// <param name="Command">What follows <c>./build.sh</c>.</param>
internal sealed record Situation(string Name, string Command)
{
    private static readonly Shape WithAlias = Shape.Settled.Then("alias", async lab =>
    {
        await lab.SendAsync("POST", "/_aliases", """{"actions":[{"add":{"index":"books","alias":"library"}}]}""");
        await lab.MustAsync("Snapshot");
    });

    /// <summary>Its rough share of the law's time. A roll has many writes, and a rotation has three rolls.</summary>
    public int Weight => Command.Split(' ')[0] switch
    {
        "RotateSecrets" => 48,
        "Deploy" or "Rollback" or "RefreshInstances" => 8,
        _ => 1,
    };

    public Shape Shape { get; init; } = WithAlias;

    /// <summary>Changes the cluster or the checkout before the command begins.</summary>
    public Func<Lab, Task> SetUp { get; init; } = _ => Task.CompletedTask;

    /// <summary>One of these comes between the death and the advice.</summary>
    public string[] Others { get; init; } = ["Deploy", "Snapshot", "Reader --reader-name bob --reader-indices books"];

    /// <summary>The manual lets this other command drop the work, so the end may be as if the work had never begun.</summary>
    public string? DroppedBy { get; init; }
}
