namespace Quorum.Scenarios.Interruptions;

/// <summary>A cluster, and a command that has work to do on it.</summary>
/// <param name="Command">The arguments of <c>./build.sh</c>.</param>
internal sealed record Situation(string Name, string Command)
{
    private static readonly Shape WithAlias = Shape.WithBooks.Then("alias", async lab =>
    {
        await lab.SendAsync("POST", "/_aliases", """{"actions":[{"add":{"index":"books","alias":"library"}}]}""");
        await lab.MustAsync("Snapshot");
    });

    /// <summary>The situation's approximate share of the test time. A roll has many writes, and a rotation has three rolls.</summary>
    public int Weight => Command.Split(' ')[0] switch
    {
        "RotateSecrets" => 48,
        "Deploy" or "Rollback" or "RefreshInstances" => 8,
        _ => 1,
    };

    public Shape Shape { get; init; } = WithAlias;

    /// <summary>Changes the cluster or the checkout before the command begins.</summary>
    public Func<Lab, Task> SetUp { get; init; } = _ => Task.CompletedTask;

    /// <summary>Commands that may run after the runner dies and before the advice of Status is followed.</summary>
    public string[] OtherCommands { get; init; } = ["Deploy", "Snapshot", "Reader --reader-name bob --reader-indices books"];

    /// <summary>
    /// A command that is documented to abandon the interrupted work. After it, the cluster may look as if that work had never started.
    /// </summary>
    public string? AbandonedBy { get; init; }
}
