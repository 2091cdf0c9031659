using System.Text.Json.Serialization;
using Quorum.Base.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>The record of a command that has begun to change the cluster and has not finished. It contains no secrets.</summary>
/// <param name="Command">The target that finishes the work.</param>
/// <param name="By">The user or workflow run that started the command, and the machine.</param>
internal sealed record WorkRecord(string Command, string By, DateTimeOffset Since)
{
    /// <summary>The command's own options, or null if they were too long to store.</summary>
    public IReadOnlyList<WorkOption>? Options { get; init; } = [];

    /// <summary>The settings from options and variables that a resumed run needs in order to finish the same change.</summary>
    public IReadOnlyList<WorkOption> Settings { get; init; } = [];

    /// <summary>State that a resumed run needs and cannot read from the cluster. Each command defines its own format.</summary>
    public string? Goal { get; init; }

    /// <summary>The checkout's commit. It is null outside a repository.</summary>
    public string? Commit { get; init; }

    /// <summary>The advice for finishing the work, with a command that the user can copy.</summary>
    [JsonIgnore]
    public Remedy FinishAdvice
    {
        get
        {
            if (Options is null) return $"run {Command} again with its original options, which were too long to record";

            var command = Options.Concat(Settings)
                .Aggregate(Advice.To(Command), (advice, option) => advice.With(option.Name, ExplicitValue(option)));
            var hasSecret = Settings.Any(option => option.Value?.Contains(Redaction.Mark, StringComparison.Ordinal) == true);
            return $"{(hasSecret ? $"replace {Redaction.Mark} with the original value, and " : "")}finish it with {command}";
        }
    }

    /// <summary>A text that states who started the work, when, and from which commit.</summary>
    [JsonIgnore]
    public string Origin
    {
        get
        {
            var commit = Commit is null ? "" : $", from commit {Checkout.ShortId(Commit)}";
            return $"begun by {By} at {Durations.Day(Since)}{commit}";
        }
    }

    /// <summary>Returns the value of one of the command's own options, or null when it was not given.</summary>
    public string? ValueOf(string option) => Options?.FirstOrDefault(each => each.Name == option)?.Value;

    /// <summary>Returns true if this record is for the specified command with exactly the same options.</summary>
    public bool Matches(Advice command) =>
        Command == command.Target && (Options is null || Options.SequenceEqual(WorkOption.Of(command)));

    /// <summary>Returns an option's value. A switch gets an explicit "true", so that no following word is mistaken for its value.</summary>
    private static string? ExplicitValue(WorkOption option) =>
        option.Name.StartsWith('-') ? option.Value ?? "true" : option.Value;

    /// <summary>Returns the error for a command that cannot run until this work is finished.</summary>
    public StageException NotFinishedError() =>
        new($"Nothing was changed, because {this} is not finished. It was {Origin}.", $"{FinishAdvice}, then {Advice.Rerun}");

    public override string ToString() => WorkOption.LineOf(Command, Options ?? []);
}

/// <param name="Name">The option as the user types it, e.g. <c>--slot-to-wipe</c>.</param>
/// <param name="Value">The option's value, or null for a switch.</param>
internal sealed record WorkOption(string Name, string? Value = null)
{
    public static IReadOnlyList<WorkOption> Of(Advice command) =>
        [.. command.Options.Select(option => new WorkOption(option.Name, option.Value))];

    public static string LineOf(string target, IEnumerable<WorkOption> options) =>
        string.Join(' ', options.SelectMany(option => new[] { option.Name, option.Value }).OfType<string>().Prepend(target));
}
