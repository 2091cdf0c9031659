using System.Text.Json.Serialization;
using Quorum.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Running.Unfinished;

/// <summary>A command that has begun to change the cluster, and has not ended. It holds no secret.</summary>
/// <param name="Command">The target that finishes the work.</param>
/// <param name="By">The person or the workflow's run, and the machine.</param>
internal sealed record WorkRecord(string Command, string By, DateTimeOffset Since)
{
    /// <summary>The command's own options. They are null when they were too long to be kept.</summary>
    public IReadOnlyList<WorkOption>? Options { get; init; } = [];

    /// <summary>The settings of the command line without which the work would go somewhere else.</summary>
    public IReadOnlyList<WorkOption> Settings { get; init; } = [];

    /// <summary>What the command cannot read back from the cluster, in words of its own choice.</summary>
    public string? Goal { get; init; }

    /// <summary>The checkout's commit. It is null outside a repository.</summary>
    public string? Commit { get; init; }

    /// <summary>The next step for a person, with the command as it can be typed.</summary>
    [JsonIgnore]
    public Remedy Finish
    {
        get
        {
            if (Options is null) return $"run {Command} again with the options that it had; they were too long to keep";

            var command = Options.Concat(Settings)
                .Aggregate(Advice.To(Command), (advice, option) => advice.With(option.Name, Spelled(option)));
            return $"{command} finishes it";
        }
    }

    /// <summary>Says who began the work, when, and from which commit.</summary>
    [JsonIgnore]
    public string Origin
    {
        get
        {
            var commit = Commit is null ? "" : $", from commit {Checkout.Short(Commit)}";
            return $"begun by {By} at {Durations.Day(Since)}{commit}";
        }
    }

    /// <summary>Returns the value of one of the command's own options, or null when it was not given.</summary>
    public string? ValueOf(string option) => Options?.FirstOrDefault(each => each.Name == option)?.Value;

    /// <summary>Says whether this is the given command, with exactly its options.</summary>
    public bool Is(Advice command) =>
        Command == command.Target && (Options is null || Options.SequenceEqual(WorkOption.Of(command)));

    /// <summary>A switch gets its value, or the next word of the sentence would read as that value.</summary>
    private static string? Spelled(WorkOption option) =>
        option.Name.StartsWith('-') ? option.Value ?? "true" : option.Value;

    /// <summary>Returns the command with its own options, for a sentence.</summary>
    /// <summary>Returns the refusal of a command that cannot run before this work is finished.</summary>
    public StageException MustWait() =>
        new($"Nothing was changed, because {this} is not finished. It was {Origin}.", $"{Finish}, then {Advice.Again}");

    public override string ToString()
    {
        var words = (Options ?? []).SelectMany(option => new[] { option.Name, option.Value }).OfType<string>();
        return string.Join(' ', words.Prepend(Command));
    }
}

/// <param name="Name">As it is typed, e.g. <c>--slot-to-wipe</c>.</param>
/// <param name="Value">A switch has none.</param>
internal sealed record WorkOption(string Name, string? Value = null)
{
    public static IReadOnlyList<WorkOption> Of(Advice command) =>
        [.. command.Options.Select(option => new WorkOption(option.Name, option.Value))];
}
