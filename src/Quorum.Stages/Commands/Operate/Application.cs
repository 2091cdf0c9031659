using Quorum.Access;
using Quorum.Applications;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Gives an application a login for its own indices. Without a name, it lists the logins.</summary>
internal sealed record ApplicationCommand(string? ApplicationName, string? LoginAction, string? ApplicationRights, string? LoginKey)
    : LoginCommand
{
    public override string Example => "--application-name shop";

    public override Effect Effect => ApplicationName is null ? Effect.Reads : Effect.ChangesCluster;

    protected override AccountRequest Read() =>
        AccountRequest.Read(AccountKind.Application, ApplicationName, LoginAction, indices: null, ApplicationRights, LoginKey);
}

/// <summary>Gives a log shipper a login that can only append to some indices. Without a name, it lists the logins.</summary>
internal sealed record ShipperCommand(string? ShipperName, string? ShipperIndices, string? LoginAction, string? LoginKey) : LoginCommand
{
    public override string Example => "--shipper-name filebeat --shipper-indices logs-shop";

    public override Effect Effect => ShipperName is null ? Effect.Reads : Effect.ChangesCluster;

    protected override AccountRequest Read() =>
        AccountRequest.Read(AccountKind.Shipper, ShipperName, LoginAction, ShipperIndices, rights: null, LoginKey);
}

/// <summary>Gives a person a login that may read some indices. Without a name, it lists the logins.</summary>
internal sealed record ReaderCommand(string? ReaderName, string? ReaderIndices, string? LoginAction) : LoginCommand
{
    public override string Example => "--reader-name ann --reader-indices shop-books";

    public override Effect Effect => ReaderName is null ? Effect.Reads : Effect.ChangesCluster;

    protected override AccountRequest Read() => AccountRequest.Read(AccountKind.Reader, ReaderName, LoginAction, ReaderIndices);
}

internal abstract record LoginCommand : Command
{
    public override void Check() => Read();

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Task.FromResult(Application.Preview(Read()));

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        await new Application(run.Context, await run.ClusterAsync(), Read(), run.Say).RunAsync(run.Cancellation);

    protected abstract AccountRequest Read();
}

/// <summary>Lets an application, a shipper or a reader into the cluster, changes its password and API key, or shuts it out.</summary>
/// <param name="say">Shown at once, not at the end.</param>
public sealed class Application(StageContext context, ProvisionedCluster cluster, AccountRequest request, Action<string> say)
{
    public const string Example = "./build.sh Application --application-name shop";

    internal static Advice FirstOne => Advice.To(nameof(Application)).With("--application-name", "shop");

    private readonly string _stage = $"{request.Kind}";

    public static StageOutcome Preview(AccountRequest request) => StageOutcome.Planned($"{request.Kind}", request switch
    {
        { Name: null } => "would list who has a login",
        { Key.IsWanted: true } => $"would create or update the role, user, login and API key of {request.Name}",
        { Key.IsWanted: false } => $"would create or update the role, user and login of {request.Name}, and end its API key",
        { Rights: { } rights } => $"would create or update the login of {request.Name}, with the rights \"{ApplicationRole.Word(rights)}\"",
        { Action: LoginAction.Create } => $"would create or update the role, user and login of {request.Name}",
        { Action: LoginAction.Rotate } => $"would give {request.Name} a new login, and keep the former one working",
        { Action: LoginAction.Retire } => $"would delete the former login of {request.Name}",
        _ => $"would delete the role, users and login of {request.Name}, and no index",
    });

    public async Task<StageOutcome> RunAsync(CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation)) throw new StageException("The cluster has not formed yet.", Advice.Deploy);
        var admin = await cluster.LoginAsync(ClusterUse.Admin, cancellation);
        var outcome = admin is null
            ? StageOutcome.Unchanged(_stage, "this cluster has no security: anybody may use any index, without a login")
            : await ManageAsync(cancellation);
        return request is { Kind: not AccountKind.Reader, Action: LoginAction.Create, Name: { } name }
            ? await HandOutAsync(outcome, name, admin?.CaPem, cancellation)
            : outcome;
    }

    private async Task<StageOutcome> ManageAsync(CancellationToken cancellation)
    {
        var accounts = new ClusterAccounts(
            cluster.Secrets.Store, cluster.Secrets.Names, await cluster.ClientAsync(ClusterUse.Admin, cancellation));
        if (request.Name is { } name)
            return accounts.Keys.AddTo(await context.LockedAsync(() => ChangeAsync(accounts, name, cancellation), cancellation));
        var all = await accounts.ListAsync(cancellation);
        foreach (var account in all)
        {
            var state = account.IsDisabled ? " (disabled)" : account.Declared ? " (declared)" : "";
            var key = account.Key is { IsWanted: true } ? ", with an API key" : "";
            say($"{account.Name,-20} {string.Join(", ", account.Roles)}{key}{state}");
        }
        return Outcome(false, Words.Count(all.Count, "login"), all.Count == 0 ? FirstOne : Remedy.None);
    }

    private async Task<StageOutcome> ChangeAsync(ClusterAccounts accounts, string name, CancellationToken cancellation)
    {
        var present = (await accounts.ListAsync(cancellation)).FirstOrDefault(account => account.Name == name);
        var changesEntry = request.Indices.Count > 0 || request.Rights is not null || request.Key is not null;
        if (present is { Declared: true } && (request.Action == LoginAction.Remove || changesEntry))
            throw new StageException($"{name} is declared in cluster/users.yml.", $"change it there, then {Advice.Deploy}");
        var wanted = request.Kind switch
        {
            AccountKind.Application => Account.Application(name),
            AccountKind.Shipper => Account.Shipper(name, request.Indices),
            _ => Account.Reader(name, request.Indices),
        };
        if (request.Rights is { } rights) wanted = wanted.WithRights(rights);
        wanted = wanted.WithKibana(cluster.Infra.Kibana is not null);
        if (present is not null && present.Target != wanted.Target)
            throw new StageException(
                $"The name {name} belongs to {Noun(present)}.",
                $"choose another name; {Advice.To(_stage)} lists those in use");
        if (request.Action == LoginAction.Create) return await CreateAsync(accounts, wanted, present, cancellation);
        if (present is null) throw new StageException($"{name} has no login.", $"{Advice.To(_stage)} lists those that exist");
        if (present.IsDisabled && request.Action != LoginAction.Remove)
            throw new StageException($"{name} is disabled.", $"put it back into cluster/users.yml, then {Advice.Deploy}");

        var retire = $"restart what uses {name}, then {request.Command(LoginAction.Retire)}";
        switch (request.Action)
        {
            case LoginAction.Rotate:
                return await accounts.RotateAsync(name, cancellation)
                    ? Outcome(true, $"{name} has a new login; the former one still works", retire)
                    : throw new StageException($"The last rotation of {name} is not finished: clients may use either login.", retire);
            case LoginAction.Retire:
                return Outcome(await accounts.RetireAsync(name, cancellation), $"only the present login of {name} works");
            default:
                await accounts.RemoveAsync(name, cancellation);
                return Outcome(true, $"{name} can no longer log in; no index was deleted");
        }
    }

    private async Task<StageOutcome> CreateAsync(ClusterAccounts accounts, Account wanted, Account? present, CancellationToken cancellation)
    {
        var indices = string.Join(", ", wanted.OwnRole!.Indices.Select(rights => rights.Pattern));
        if (present is null && indices.Length == 0)
        {
            var example = request.Kind == AccountKind.Shipper ? "--shipper-indices \"logs-*\"" : "--reader-indices \"shop-*\"";
            throw new InputException([new($"{request.Kind}Indices", "", $"expected what {wanted.Name} may {Verb}, e.g. {example}")]);
        }
        var keepsRights = present is not null && (present.Declared || indices.Length == 0);
        var account = keepsRights ? present! : await accounts.WithKeptRightsAsync(wanted, cancellation);
        var outcome = Outcome(
            await accounts.EnsureAsync(account with { Key = request.Key }, cancellation),
            keepsRights ? $"{wanted.Name} has a login" : $"{wanted.Name} may {Verb} {indices}",
            Advice.To(wanted.OwnRole.UsesKibana ? "Kibana" : "Connect").With("--connect-as", wanted.Name));
        if (request.Key is { IsWanted: true } key && present?.Key is { IsWanted: true } former && key != former)
            outcome = outcome.With(
                StageOutcome.Warning, $"only its next API key gets the new life: {request.Command(LoginAction.Rotate)}");
        return account.Rights is { } rights ? outcome.With("Rights", ApplicationRole.Word(rights)) : outcome;
    }

    private async Task<StageOutcome> HandOutAsync(StageOutcome outcome, string name, string? caPem, CancellationToken cancellation)
    {
        var endpoint = await cluster.Site.EndpointAsync(cancellation);
        var address = endpoint ?? (await cluster.NodesAsync(cancellation) is [var node, ..]
            ? node
            : throw new StageException("No slot has an instance.", Advice.Deploy));
        address = await EmbeddedNetwork.PublishAsync(context.Settings, address, cancellation);
        var parameters = await cluster.Secrets.Store.NamesAsync(cluster.Secrets.Names.Login(name), cancellation);
        var handout = new Handout(context.Settings, cluster.Infra, name, address, caPem)
        {
            HasKey = parameters.Contains(cluster.Secrets.Names.ApiKey(name)),
            IsShipper = request.Kind == AccountKind.Shipper,
        };
        await handout.WriteAsync(cancellation);
        foreach (var line in handout.Lines()) say(line);
        outcome = outcome.With([.. handout.Facts.Select(fact => KeyValuePair.Create(fact.Name, fact.Value))]);
        return endpoint is not null || context.Settings.Cloud == CloudKind.Local ? outcome : outcome.With(
            StageOutcome.Warning,
            "this is one node's address, and the security group does not open it: set loadBalancer=true in InfraOptions");
    }

    private string Verb => request.Kind switch { AccountKind.Application => "use", AccountKind.Shipper => "append to", _ => "read" };

    private static string Noun(Account account) => account.Target switch
    {
        nameof(AccountKind.Application) => "an application",
        nameof(AccountKind.Shipper) => "a shipper",
        _ => "a person",
    };

    private StageOutcome Outcome(bool changed, string summary, Remedy? next = null) =>
        (changed ? StageOutcome.Changed(_stage, summary) : StageOutcome.Unchanged(_stage, summary)) with { Next = next ?? Remedy.None };
}
