using System.Reflection;
using Quorum.Base.Running;

namespace Quorum.Scenarios.Interruptions;

/// <summary>Finds the commands that change a cluster or its stack, to ensure that each of them has an interruption test.</summary>
internal static class ChangingCommands
{
    private static readonly string[] DeployStages = ["PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"];

    /// <summary>A command's effect can depend on its options, so each command is checked with no options and with all options.</summary>
    public static IEnumerable<string> Names => typeof(Command).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(Command)) && !type.IsAbstract && !type.IsNested)
        .SelectMany(type => new[] { Create(type, withOptions: false), Create(type, withOptions: true) })
        .Where(command => command.HoldsLock)
        .Select(command => command.Name)
        .Distinct();

    public static List<string> NotCoveredBy(IEnumerable<Situation> situations)
    {
        var targets = situations.Select(situation => PrintedAdvice.SplitArguments(situation.Command)[0]);
        return [.. Names.Except(targets.SelectMany(target => target == "Deploy" ? DeployStages : [target]))];
    }

    private static Command Create(Type type, bool withOptions)
    {
        var constructor = type.GetConstructors()[0];
        return (Command)constructor.Invoke([.. constructor.GetParameters().Select(ValueOf)]);

        object? ValueOf(ParameterInfo option)
        {
            if (option.ParameterType == typeof(bool)) return withOptions;

            // The value matters only to Curl, which changes the cluster only with a write method such as PUT.
            return withOptions && option.ParameterType == typeof(string) ? "PUT" : null;
        }
    }
}
