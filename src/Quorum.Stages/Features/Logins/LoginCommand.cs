using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>The base class of the commands that manage logins: Application, Shipper, Monitoring and Reader.</summary>
internal abstract record LoginCommand(
    AccountKind Kind, string? NameOption, string? ActionOption,
    string? IndicesOption = null, string? RightsOption = null, string? KeyOption = null) : Command
{
    public override Effect Effect => NameOption is null ? Effect.Reads : Effect.ChangesCluster;

    /// <summary>The parsed and validated options.</summary>
    /// <exception cref="InputException">An option is wrong.</exception>
    private AccountRequest Request => field ??= AccountRequest.Read(Kind, NameOption, ActionOption, IndicesOption, RightsOption, KeyOption);

    private string PermissionVerb => Request.Kind switch
    {
        AccountKind.Application => "use",
        AccountKind.Shipper => "append to",
        AccountKind.Monitoring => "see the statistics of the cluster and of all indices that match",
        _ => "read",
    };

    private static StageOutcome Preview(AccountRequest request) => StageOutcome.Planned($"{request.Kind}", request switch
    {
        { Name: null } => "would list who has a login",
        { KeySetting.IsWanted: true } => $"would create or update the role, user, stored password and API key of {request.Name}",
        { KeySetting.IsWanted: false } =>
            $"would create or update the role and user of {request.Name}, and invalidate its API key because --login-key is false",
        { Permissions: { } permissions } =>
            $"would create or update the role and user of {request.Name}, with --application-rights {ApplicationRole.ToText(permissions)}",
        { Action: LoginAction.Create } => $"would create or update the role, user and stored password of {request.Name}",
        { Action: LoginAction.Rotate } => $"would give {request.Name} a new login, and keep the previous login working",
        { Action: LoginAction.Retire } => $"would delete the previous login of {request.Name}",
        _ => $"would delete the role, users and stored passwords of {request.Name}, but keep all indices",
    });

    public override Advice ResumeCommand => Request.FullCommand;

    public override void Check() => _ = Request;

    /// <summary>
    /// Returns whether to record the failed command as unfinished. After an API error, Quorum assumes that the change is half done, such as
    /// a user without credentials in SSM. A refused command counts only if it was resuming such a change.
    /// </summary>
    public override async Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure)
    {
        if (failure is not StageException { InnerException: null }) return true;
        if (run.Work.Resumed is null || Request.Action == LoginAction.Retire) return false;

        var cluster = await run.ClusterAsync();
        var superuser = await cluster.ClientAsync(ClusterUse.Admin, run.Cancellation);
        var accounts = new ClusterAccounts(cluster.Secrets.Store, cluster.Secrets.Names, superuser);
        var all = await accounts.ListAsync(run.Cancellation);

        var existing = all.FirstOrDefault(account => account.Name == Request.Name);
        if (existing is null || existing.IsDisabled || existing.BuildTarget != $"{Request.Kind}") return false;
        return !existing.Declared || Request.Action == LoginAction.Rotate;
    }

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        if (!await cluster.HasFormedAsync(run.Cancellation))
            throw new StageException("The cluster has not formed yet.", Advice.Deploy);

        var admin = await cluster.LoginAsync(ClusterUse.Admin, run.Cancellation);
        var outcome = admin is null
            ? Outcome(changed: false, "this cluster has no security: anybody may use any index, without a login")
            : await ManageAsync(run, cluster);

        if (Request is not { Kind: not AccountKind.Reader, Action: LoginAction.Create, Name: { } name }) return outcome;
        return await WriteConnectionGuideAsync(run, cluster, outcome, name, admin?.CaPem);
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Task.FromResult(Preview(Request));

    private async Task<StageOutcome> ManageAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var superuser = await cluster.ClientAsync(ClusterUse.Admin, run.Cancellation);
        if (Request.Name is not { } name) return await ListAsync(run, superuser);

        var accounts = new ClusterAccounts(cluster.Secrets.Store, cluster.Secrets.Names, superuser);
        var all = await accounts.ListAsync(run.Cancellation);
        var existing = all.FirstOrDefault(account => account.Name == name);
        var wanted = DesiredAccount(name).WithKibana(cluster.Infra.Kibana is not null);
        if (existing is not null) RequireManagedByThisCommand(existing, wanted);

        var outcome = Request.Action == LoginAction.Create
            ? await CreateAsync(accounts, wanted, existing, run.Cancellation)
            : await ApplyActionAsync(run, accounts, name, existing);
        if (Request is { Kind: AccountKind.Reader, Action: LoginAction.Create or LoginAction.Rotate })
        {
            var readCommand = ConnectionGuide.CommandToRead(run.Settings, cluster.Infra, cluster.Secrets.Names.Login(name));
            run.Output.Say($"To give the login to a person without AWS permissions, read it with: {readCommand}");
        }

        return accounts.Keys.AddTo(outcome);
    }

    private async Task<StageOutcome> ListAsync(CommandRun run, ElasticsearchClient superuser)
    {
        var users = await superuser.UsersAsync([], run.Cancellation);
        var access = new IndexAccess(await superuser.DefinitionsAsync("/_security/role", run.Cancellation));
        var accounts = ClusterAccounts.Of(users);
        foreach (var account in accounts)
        {
            var keyNote = account.KeySetting is { IsWanted: true } ? ", with an API key" : "";
            var state = account switch
            {
                { IsDisabled: true } => " (disabled)",
                { Declared: true } => " (declared)",
                _ => "",
            };
            Show(account.Name, account.Roles, keyNote + state);
        }

        // Hide all built-in users except "elastic". They belong to Elastic's own products and have dozens of index patterns.
        var unmanagedUsers = users.Where(user => ClusterAccounts.AccountOf(user) is null)
            .Where(user => user.Username == "elastic" || user.Metadata["_reserved"] is null)
            .OrderBy(user => user.Username, StringComparer.Ordinal);
        run.Output.Say("Quorum's own users, and users that were created by hand:");
        foreach (var user in unmanagedUsers) Show(user.Username, user.Roles, user.Enabled ? "" : " (disabled)");

        var outcome = Outcome(changed: false, Words.Count(accounts.Count, "login"));
        return accounts.Count == 0 ? outcome.Advising(Advice.FirstApplication) : outcome;

        void Show(string name, IReadOnlyList<string> roles, string note)
        {
            run.Output.Say($"{name,-20} {Words.List(roles)}{note}");
            run.Output.Say($"{"",-20} {access.Describe(roles)}");
        }
    }

    private Account DesiredAccount(string name)
    {
        var account = Request.Kind switch
        {
            AccountKind.Application => Account.Application(name),
            AccountKind.Shipper => Account.Shipper(name, Request.Indices),
            AccountKind.Monitoring => Account.Monitoring(name),
            _ => Account.Reader(name, Request.Indices),
        };
        return Request.Permissions is { } permissions ? account.WithPermissions(permissions) : account;
    }

    /// <summary>Refuses to change a login that is declared in <c>users.yml</c> or belongs to another kind of account.</summary>
    private void RequireManagedByThisCommand(Account existing, Account wanted)
    {
        var name = existing.Name;
        var changesDeclaration = Request.Indices.Count > 0 || Request.Permissions is not null || Request.KeySetting is not null;
        if (existing.Declared && (Request.Action == LoginAction.Remove || changesDeclaration))
            throw new StageException(
                $"{name} is declared in cluster/users.yml. "
                    + "This command cannot remove that login or change its settings.",
                $"change it there, then run {Advice.Deploy}");

        if (existing.BuildTarget == wanted.BuildTarget) return;

        var owner = existing.BuildTarget switch
        {
            nameof(AccountKind.Application) => "an application",
            nameof(AccountKind.Shipper) => "a shipper",
            nameof(AccountKind.Monitoring) => "a metrics collector",
            _ => "a reader",
        };
        throw new StageException(
            $"A login named {name} exists already. It belongs to {owner}, so the {Name} command cannot use or change it.",
            $"choose another name, or list the existing logins with {Advice.To(existing.BuildTarget)}");
    }

    private async Task<StageOutcome> CreateAsync(
        ClusterAccounts accounts, Account wanted, Account? existing, CancellationToken cancellation)
    {
        var indices = Words.List(wanted.OwnRole!.Indices.Select(permissions => permissions.Pattern));
        if (existing is null && indices.Length == 0) throw MissingIndicesError(wanted);

        var keepsPermissions = existing is not null && (existing.Declared || indices.Length == 0);
        var account = keepsPermissions ? existing! : await accounts.WithCurrentPermissionsAsync(wanted, cancellation);
        account = account with { KeySetting = Request.KeySetting };
        var returns = existing is { IsDisabled: true } || await accounts.IsMarkedAsDisabledAsync(account.Name, cancellation);
        var changed = await accounts.EnsureAsync(account, cancellation);

        var summary = keepsPermissions ? $"{wanted.Name} has a login" : $"{wanted.Name} may {PermissionVerb} {indices}";
        if (returns) summary += $"; the login was disabled, so {account.ReturnNote}";
        var connectCommand = Advice.To(wanted.OwnRole.UsesKibana ? "Kibana" : "Connect");
        var next = Request.Kind == AccountKind.Monitoring ? Advice.Docs("metrics") : connectCommand.With("--connect-as", wanted.Name);
        var outcome = Outcome(changed, summary).Advising(next);

        var changesLifetime = Request.KeySetting is { IsWanted: true }
            && existing?.KeySetting is { IsWanted: true }
            && Request.KeySetting != existing.KeySetting;
        if (changesLifetime)
        {
            var rotate = Request.AdviceTo(LoginAction.Rotate);
            outcome = outcome.Warn($"the new lifetime applies only to the login's next API key; to create that key now, run {rotate}");
        }

        return account.Permissions is { } rights ? outcome.With("Rights", ApplicationRole.ToText(rights)) : outcome;
    }

    private InputException MissingIndicesError(Account wanted)
    {
        var example = Request.Kind == AccountKind.Shipper
            ? "--shipper-indices \"logs-*\""
            : "--reader-indices \"shop-*\"";
        return new([new($"{Request.Kind}Indices", "", $"expected the indices that {wanted.Name} may {PermissionVerb}, e.g. {example}")]);
    }

    private async Task<StageOutcome> ApplyActionAsync(
        CommandRun run, ClusterAccounts accounts, string name, Account? existing)
    {
        var cancellation = run.Cancellation;
        if (existing is null && Request.Action == LoginAction.Remove && run.Work.Resumed is not null)
            return Outcome(changed: false, $"the login {name} was already removed by an earlier, interrupted run");
        if (existing is null)
            throw new StageException($"{name} has no login.", $"to list the existing logins, run {Advice.To(Name)}");
        if (existing.IsDisabled && Request.Action != LoginAction.Remove)
            throw new StageException(
                $"The login {name} is disabled.", $"to enable it, declare it again in cluster/users.yml, then run {Advice.Deploy}");

        switch (Request.Action)
        {
            case LoginAction.Rotate:
                return await RotateAsync(run, accounts, name);
            case LoginAction.Retire:
                var hadPrevious = await accounts.RetireAsync(name, cancellation);
                return Outcome(hadPrevious, $"only the newest credentials of {name} work now; any from before a rotation are deleted");
            default:
                await accounts.RemoveAsync(name, cancellation);
                return Outcome(changed: true, $"{name} can no longer log in; no index was deleted");
        }
    }

    /// <summary>
    /// Rotates the password by adding a second Elasticsearch user, so that the old password works until clients have switched. The old
    /// user's name is saved first, so that a resumed run can tell the two users apart.
    /// </summary>
    private async Task<StageOutcome> RotateAsync(CommandRun run, ClusterAccounts accounts, string name)
    {
        Remedy retireAdvice = $"restart the clients that log in as {name}, then run {Request.AdviceTo(LoginAction.Retire)}";
        if (run.Work.Resumed?.Goal is { } previous)
        {
            await accounts.FinishRotationAsync(name, previous, run.Cancellation);
        }
        else
        {
            var currentUser = await accounts.OnlyUserAsync(name, run.Cancellation);
            if (currentUser is not null) await run.Work.RecordGoalAsync(currentUser);

            if (!await accounts.RotateAsync(name, run.Cancellation))
                throw new StageException(
                    $"No new rotation was started. The last rotation of {name} is not finished: clients may still use the previous login.",
                    retireAdvice);
        }

        return Outcome(changed: true, $"{name} has a new login; the previous login still works").Advising(retireAdvice);
    }

    private async Task<StageOutcome> WriteConnectionGuideAsync(
        CommandRun run, ProvisionedCluster cluster, StageOutcome outcome, string name, string? caPem)
    {
        var endpoint = await cluster.Site.EndpointAsync(run.Cancellation);
        var address = endpoint ?? await FirstNodeAsync(cluster, run.Cancellation);
        address = await EmbeddedNetwork.ReachableUrlAsync(run.Settings, address, run.Cancellation);

        var parameters = await cluster.Secrets.Store.NamesAsync(cluster.Secrets.Names.Login(name), run.Cancellation);
        var guide = new ConnectionGuide(run.Settings, cluster.Infra, name, address, caPem)
        {
            HasKey = parameters.Contains(cluster.Secrets.Names.ApiKey(name)),
            IsApplication = Request.Kind == AccountKind.Application,
        };
        guide.Write();
        foreach (var line in guide.Lines()) run.Output.Say(line);

        outcome = outcome.With([.. guide.Facts.Select(fact => KeyValuePair.Create(fact.Name, fact.Value))]);
        if (endpoint is not null || run.Settings.Cloud == CloudKind.Local) return outcome;
        return outcome.Warn(
            "the cluster has no load balancer, so the address shown is one node's address. "
                + "The security group for clients does not allow connections to nodes. "
                + "To give clients an address that they can reach, set \"loadBalancer\": true in InfraOptions");
    }

    private static async Task<Uri> FirstNodeAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var nodes = await cluster.NodesAsync(cancellation);
        if (nodes.Count == 0) throw new StageException("No slot has an instance.", Advice.Deploy);
        return nodes[0];
    }

    private StageOutcome Outcome(bool changed, string summary) =>
        changed ? StageOutcome.Changed(Name, summary) : StageOutcome.Unchanged(Name, summary);
}
