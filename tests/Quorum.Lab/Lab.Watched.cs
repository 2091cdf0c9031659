using Quorum.Build.Targets;
using Quorum.Commands;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Reporting;

namespace Quorum.Testing;

// Runs whose calls a day wants to hold up.
internal sealed partial class Lab
{
    /// <summary>Runs Deploy on a clock of its own, and hands out its clients before the roll.</summary>
    public async Task<LabRun> DeployWatchedAsync(IClock clock, Action<StageContext> beforeRoll)
    {
        const string deploy = "Deploy";
        var input = Read([deploy]);
        var plan = new TargetCommands(input).Of(Plans[deploy].Split(' '));

        using var screen = new StringWriter();
        var console = Terminal.Create(screen, redirected: true, _ => null);
        var display = new ConsoleDisplay(console, console) { ShowsEverything = true };
        await using var runner = new CommandRunner(SettingsOf(input), clock, plan, display);

        var succeeded = true;
        try
        {
            foreach (var command in plan)
            {
                if (command.Name == "RollService") beforeRoll(runner.Context);
                await runner.RunAsync(command, Cancellation);
            }
        }
        catch (StageException)
        {
            succeeded = false;
        }

        RunSummary.WriteEnd(console, display.Outcomes, hasReport: false);
        lock (_printed) _printed.Append($"$ ./build.sh {deploy}\n{screen}\n");
        return new(deploy, succeeded, $"{screen}");
    }
}
