using System.ComponentModel;
using Nuke.Common;
using Nuke.Common.IO;
using Quorum.Build.Engine;
using Quorum.Foundation;

/// <summary>A build with custom targets and parameters. It prints the values that Nuke assigned to the parameters.</summary>
sealed class TeamBuild : CompanyBuild, IChat
{
    [Parameter] readonly DayOfWeek? Day;
    [Parameter] readonly string[] Readers = [];
    [Parameter(Name = "Ports", Separator = ",")] readonly int[] OpenPorts = [];
    [Parameter] readonly AbsolutePath? Notes;
    [Parameter, Secret] readonly string? Hook;

    public TeamBuild() => EngineInput.ReplaceNukeExtensions(this);

    public static int Main()
    {
        var input = EngineInput.Read(BuildMembers.ShapeOf(typeof(TeamBuild)));
        try
        {
            if (input.Problems.Count > 0) throw new InputException(input.Problems);
            EngineInput.PassToNuke(input);
            return Execute<TeamBuild>(build => build.Idle);
        }
        catch (StageException error)
        {
            Console.Error.WriteLine(error);
            return 1;
        }
    }

    Target Announce => _ => _.Executes(() => Console.WriteLine(
        $"""
        offset {Offset}, {Day}, loud {((IChat)this).Loud}, readers {string.Join('|', Readers)}, ports {string.Join('|', OpenPorts)}
        notes {Notes}, hook {Hook}, host {Environment.GetEnvironmentVariable("HOST")}
        runs on {Host.GetType().Name}
        hosts are converted by {TypeDescriptor.GetConverter(typeof(Host)).GetType().Assembly.GetName().Name}
        """));
}

public sealed class CompanyServer : Host
{
    public static bool IsRunningCompanyServer => Environment.GetEnvironmentVariable("COMPANY_SERVER") is not null;
}

abstract class CompanyBuild : NukeBuild
{
    [Parameter] protected readonly int Offset = 7;

    protected Target Idle => _ => _;
}

[ParameterPrefix("Chat")]
interface IChat : INukeBuild
{
    [Parameter] bool Loud => TryGetValue<bool?>(() => Loud) ?? false;
}
