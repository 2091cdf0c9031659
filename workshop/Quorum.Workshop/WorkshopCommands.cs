using Quorum.Build.Engine;
using Quorum.Commands;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary>Runs the workshop's targets as commands. None of them changes a cluster.</summary>
internal static class WorkshopCommands
{
    /// <summary>Work that leaves the last run's report as it is.</summary>
    public static Task ShowAsync(this BuildSession session, string name, Func<CommandRun, Task> show) =>
        session.RunAsync(new Shown(name, show));

    /// <summary>Work that writes files and has no dry run.</summary>
    public static Task MakeAsync(this BuildSession session, string name, Func<CommandRun, Task<StageOutcome>> make) =>
        session.RunAsync(new Made(name, make));

    private sealed record Shown(string Target, Func<CommandRun, Task> Show) : View
    {
        public override string Name => Target;

        protected override Task ShowAsync(CommandRun run) => Show(run);
    }

    private sealed record Made(string Target, Func<CommandRun, Task<StageOutcome>> Make) : Command
    {
        public override string Name => Target;

        public override Effect Effect => Effect.ChangesThisMachine;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
            throw new StageException($"{Name} has no dry run; nothing was changed.", "without --dry-run the target runs");

        public override Task<StageOutcome> RunAsync(CommandRun run) => Make(run);
    }
}
