using System.Reflection;
using Quorum.Running;

namespace Quorum.Stories.Interruptions;

/// <summary>Finds the commands that change a cluster or its stack, so that a new one needs a situation.</summary>
internal static class ChangingCommands
{
    private static readonly string[] OfDeploy = ["PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"];

    /// <summary>A command's effect can depend on its options, so each is asked without any and with all.</summary>
    public static IEnumerable<string> Names => typeof(Command).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(Command)) && !type.IsAbstract && !type.IsNested)
        .SelectMany(type => new[] { Make(type, withOptions: false), Make(type, withOptions: true) })
        .Where(command => command.HoldsLock)
        .Select(command => command.Name)
        .Distinct();

    public static List<string> NotIn(IEnumerable<Situation> situations)
    {
        var targets = situations.Select(situation => PrintedAdvice.Words(situation.Command)[0]);
        return [.. Names.Except(targets.SelectMany(target => target == "Deploy" ? OfDeploy : [target]))];
    }

    private static Command Make(Type type, bool withOptions)
    {
        var constructor = type.GetConstructors()[0];
        return (Command)constructor.Invoke([.. constructor.GetParameters().Select(ValueOf)]);

        object? ValueOf(ParameterInfo option)
        {
            if (option.ParameterType == typeof(bool)) return withOptions;

            // Only Curl reads the text, and it changes nothing without a method that writes.
            return withOptions && option.ParameterType == typeof(string) ? "PUT" : null;
        }
    }
}
