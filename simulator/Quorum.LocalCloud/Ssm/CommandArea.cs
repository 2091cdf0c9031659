using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// RunCommand on the wire: AWS-RunShellScript and the graph's own documents. Every other document is refused by its name.
/// </summary>
internal static class CommandArea
{
    private const string Document = "AWS-RunShellScript", Step = "aws:runShellScript", Truncated = "--output truncated--";
    private const string Invalid = "ValidationException", InvalidParameters = "InvalidParameters", InvalidInstance = "InvalidInstanceId";
    private const int OutputCharacters = 24_000, ErrorCharacters = 8_000, CommentCharacters = 100;
    private const int MinDelivery = 30, MaxDelivery = 2_592_000, DefaultDelivery = 3600, MaxExecution = 172_800, DefaultExecution = 3600;
    private const int MaxRequestBytes = 100_000, MaxInstances = 50, ListPage = 50;

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var shell = new BastionShell(world);
        var store = new CommandStore(world, shell);
        world.Set(store);
        var documents = new CommandDocuments(world);
        world.Set(documents);
        world.State.Add(documents);
        BastionCli.Map(app, world, shell);
        app.MapOwn("PUT", "command-delay/{milliseconds:int:min(0)}", context =>
        {
            var milliseconds = Convert.ToInt32(context.Request.RouteValues["milliseconds"], CultureInfo.InvariantCulture);
            store.Delay = TimeSpan.FromMilliseconds(milliseconds);
            return Task.FromResult<object>(new { store.Delay });
        });
        operations.Add(SsmArea.Target, "SendCommand", r =>
        {
            var invocations = Read(world, documents, r);
            foreach (var invocation in invocations) store.Add(invocation);
            return new { Command = Show(invocations[0]) };
        });
        operations.Add(SsmArea.Target, "GetCommandInvocation", r =>
        {
            r.Refuse("InvalidPluginName", "PluginName");
            var (command, instance) = (r.Required("CommandId"), r.Required("InstanceId"));
            if (!Guid.TryParse(command, out _)) throw new AwsException("InvalidCommandId", "The specified command ID isn't valid.");
            return Show(store.Visible.FirstOrDefault(i => i.CommandId == command && i.InstanceId == instance) ?? throw new AwsException(
                "InvocationDoesNotExist",
                "An error occurred (InvocationDoesNotExist) when calling the GetCommandInvocation operation."));
        });
        operations.Add(SsmArea.Target, "ListCommandInvocations", r =>
        {
            r.Refuse("InvalidFilterKey", "Filters", "CommandId", "InstanceId", "Details");
            var (page, next) = r.Page(store.Visible.ToList(), PageForm.Ssm, ListPage);
            return new { CommandInvocations = page.Select(Show), NextToken = next };
        });
        operations.Add(SsmArea.Target, "ListCommands", r =>
        {
            r.Refuse("InvalidFilterKey", "Filters", "CommandId", "InstanceId");
            var (page, next) = r.Page(store.Visible.DistinctBy(each => each.CommandId).ToList(), PageForm.Ssm, ListPage);
            return new { Commands = page.Select(each => new { each.CommandId, each.Comment, each.Parameters }), NextToken = next };
        });
        operations.Add(SsmArea.Target, "DescribeInstanceInformation", r => ManagedInstances.Describe(world, r));
    }

    private static List<Invocation> Read(World world, CommandDocuments documents, AwsRequest request)
    {
        var document = request.Required("DocumentName");
        var own = documents.Find(document);
        if (own is null && document is not (Document or $"arn:aws:ssm:::document/{Document}"))
            throw AwsException.NotModelled($"The document {document}", "InvalidDocument");
        request.Refuse(
            Invalid, "Targets", "OutputS3BucketName", "ServiceRoleArn", "NotificationConfig", "AlarmConfiguration", "DocumentHash");
        var ids = request.Texts("InstanceIds");
        if (ids.Count is 0 or > MaxInstances)
            throw new AwsException(InvalidInstance, $"InstanceIds must name 1 to {MaxInstances} instances.");
        if (ids.Distinct().Count() != ids.Count)
            throw new AwsException("DuplicateInstanceId", "You can't specify an instance ID in more than one association.");
        if (ids.Where(id => ManagedInstances.Find(world, id) is null).ToList() is { Count: > 0 } gone)
            throw new AwsException(
                InvalidInstance, $"Instances [[{string.Join(", ", gone)}]] not in a valid state for account {World.Account}");
        var comment = request.Text("Comment") ?? "";
        if (comment.Length > CommentCharacters)
            throw new AwsException(Invalid, $"comment may have at most {CommentCharacters} characters.");
        if ((request.Number("TimeoutSeconds") ?? DefaultDelivery) is < MinDelivery or > MaxDelivery)
            throw new AwsException(Invalid, $"timeoutSeconds must be between {MinDelivery} and {MaxDelivery}.");

        var parameters = (request.Body["Parameters"] as JsonObject ?? [])
            .ToDictionary(one => one.Key, one => (IReadOnlyList<string>)[.. AwsRequest.Items(one.Value).Select(value => $"{value}")]);
        if ($"{request.Body["Parameters"]}{own?.Content}".Length > MaxRequestBytes)
            throw new AwsException("MaxDocumentSizeExceeded", "The total size of your parameter(s) and document exceeds the 97KB limit.");
        var (script, seconds) = own?.Fill(parameters) ?? Shell(parameters);
        var commandId = Guid.NewGuid().ToString();
        return
        [
            .. ids.Select(id =>
            {
                var hosts = BastionShell.Nodes(world, id).SelectMany(node => new[] { node.Name, node.Address }).ToList();
                return BastionCommand.Refusal(script, hosts) is not { } refusal
                    ? new Invocation(
                        commandId, id, script, comment, own is null ? (Document, Step) : (own.Name, own.Step), world.UtcNow,
                        TimeSpan.FromSeconds(seconds), parameters)
                    : throw new AwsException(
                        InvalidParameters, $"The command on {id} is not modelled by the embedded AWS: {refusal}.");
            }),
        ];
    }

    private static (string Script, int Seconds) Shell(Dictionary<string, IReadOnlyList<string>> all)
    {
        if (all.Keys.FirstOrDefault(name => name is not ("commands" or "executionTimeout")) is { } unknown)
            throw AwsException.NotModelled($"The parameter {unknown} of {Document}", InvalidParameters);
        if (all.GetValueOrDefault("commands") is not { Count: > 0 } commands)
            throw new AwsException(InvalidParameters, "Parameter \"commands\" is required.");
        var seconds = DefaultExecution;
        if (all.GetValueOrDefault("executionTimeout") is [var text, ..]
            && (!int.TryParse(text, CultureInfo.InvariantCulture, out seconds) || seconds is < 1 or > MaxExecution))
            throw new AwsException(InvalidParameters, $"Parameter \"executionTimeout\" = {text} must be 1 to {MaxExecution}.");
        return (string.Join('\n', commands), seconds);
    }

    /// <summary>The command and its invocation have the same members, as far as the pipeline and AWS's own waiters read them.</summary>
    private static object Show(Invocation invocation) => new
    {
        invocation.CommandId,
        invocation.InstanceId,
        InstanceIds = new[] { invocation.InstanceId },
        invocation.Comment,
        DocumentName = invocation.Document.Name,
        PluginName = invocation.Document.Step,
        RequestedDateTime = invocation.Requested,
        invocation.Status,
        StatusDetails = invocation.Details,
        ResponseCode = invocation.Exit,
        StandardOutputContent = Cut(invocation.Output, OutputCharacters),
        StandardErrorContent = Cut(invocation.Error, ErrorCharacters),
    };

    /// <summary>As the agent cuts: the notice counts.</summary>
    private static string Cut(string text, int most) => text.Length <= most ? text : text[..(most - Truncated.Length)] + Truncated;
}
