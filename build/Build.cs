partial class Build : QuorumBuild
{
    public static int Main() => Run<Build>(build => build.Deploy);

    // Add targets of your own, as in any Nuke build:
    //
    // Target Announce => _ => _
    //     .TriggeredBy<ISmokeTestCluster>(test => test.SmokeTestCluster)
    //     .OnlyWhenDynamic(() => !Parameters.DryRun)
    //     .Executes(() => Console.WriteLine($"{Parameters.ClusterName} is deployed"));
}
