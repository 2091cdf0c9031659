using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>Finds the options on the command line that would have no effect, because they belong to targets that do not run.</summary>
internal static class UnreadOptions
{
    /// <param name="plan">The run's commands. It must have no target of a team's own, which could read any option.</param>
    public static IEnumerable<InputProblem> Of(BuildInput input, IReadOnlyList<Command> plan)
    {
        // The workflows pass --confirm to every command of a deployment job.
        List<string> read = [nameof(IDestroy.Confirm), .. plan.SelectMany(CommandOptions.NamesOf)];
        if (RunFile.CanBePrinted(input, plan)) read.Add(nameof(IInspect.Json));

        var subject = input.Targets is [] ? "this run" : string.Join(" + ", input.Targets);
        return from given in input.Values
               where given.Place == InputPlace.CommandLine && given.Parameter.IsOfSomeTargets
               where !read.Contains(given.Parameter.Name) && !input.Targets.Contains(given.Parameter.Follows)
               let readers = given.Parameter.Description!.Split(':')[0]
               select new InputProblem("Argument", given.Parameter.Option, $"has no effect on {subject}; it is an option of {readers}")
               {
                   Place = given.Place,
               };
    }
}
