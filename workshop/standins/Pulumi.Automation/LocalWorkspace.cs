using Pulumi.Automation.Commands.Exceptions;

namespace Pulumi.Automation;

public class LocalProgramArgs(string stackName, string workDir)
{
    public string StackName { get; } = stackName;

    public string WorkDir { get; } = workDir;

    public string? SecretsProvider { get; set; }

    public IDictionary<string, string?> EnvironmentVariables { get; set; } = new Dictionary<string, string?>();
}

public sealed class LocalWorkspace
{
    private LocalWorkspace(PulumiCli cli, string version) => (Cli, PulumiVersion) = (cli, version);

    /// <summary>Of the CLI, without the leading v.</summary>
    public string PulumiVersion { get; }

    internal PulumiCli Cli { get; }

    public static async Task<WorkspaceStack> CreateOrSelectStackAsync(LocalProgramArgs args, CancellationToken cancellationToken)
    {
        var stack = await OpenAsync(args, cancellationToken);
        try
        {
            await stack.RunAsync(["stack", "select"], cancellationToken);
        }
        catch (StackNotFoundException)
        {
            string[] provider = args.SecretsProvider is { } given ? ["--secrets-provider", given] : [];
            await stack.Workspace.Cli.RunAsync(["stack", "init", .. provider, "--", args.StackName], cancellationToken);
        }

        return stack;
    }

    public static async Task<WorkspaceStack> SelectStackAsync(LocalProgramArgs args, CancellationToken cancellationToken)
    {
        var stack = await OpenAsync(args, cancellationToken);
        await stack.RunAsync(["stack", "select"], cancellationToken);
        return stack;
    }

    private static async Task<WorkspaceStack> OpenAsync(LocalProgramArgs args, CancellationToken cancellation)
    {
        var cli = new PulumiCli(args.WorkDir, args.EnvironmentVariables);
        return new(args.StackName, new(cli, await cli.ReadVersionAsync(cancellation)));
    }
}
