using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;
using Quorum.Infra.Sessions;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// Connects to the cluster's hosts through the bastion, with one Session Manager tunnel for each host. A tunnel is opened on first use, and
/// reopened if it breaks. Reopening a tunnel never resends a request.
/// </summary>
/// <param name="plugin">The Session Manager plugin, or null when this machine has none.</param>
internal sealed class SessionTunnels(
    IAmazonSimpleSystemsManagement ssm,
    BastionLookup bastion,
    SessionPlugin? plugin,
    string clusterName,
    IClock clock) : IDisposable
{
    /// <summary>
    /// The minimum age at which a possibly broken tunnel is replaced. Otherwise every retry against a stopped node would open a new
    /// session.
    /// </summary>
    internal static readonly TimeSpan SuspectTunnelLifetime = TimeSpan.FromSeconds(10);

    /// <summary>AWS lets an account start this many sessions in a second.</summary>
    private const int StartsPerSecond = 3;

    /// <summary>
    /// How long a session start counts against the quota. This is slightly more than a second, because a timer can fire early.
    /// </summary>
    private static readonly TimeSpan StartRateWindow = TimeSpan.FromSeconds(1.1);

    private const int MaxInstancesToTry = 3;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Tracks the bastion's availability for tunnels, separately from RunCommand. A tunnel can fail because of a proxy or a missing
    /// permission while RunCommand can still use the same bastion.
    /// </summary>
    private readonly BastionLookup _lookup = bastion.Separate();

    private readonly Dictionary<string, (Task<SessionTunnel> Tunnel, DateTimeOffset Since)> _tunnelsByHost = [];
    private readonly List<SessionTunnel> _startedTunnels = [];
    private readonly SemaphoreSlim _startPermits = new(StartsPerSecond);
    private readonly SemaphoreSlim _probeLock = new(1);
    private readonly CancellationTokenSource _shutdown = new();
    private bool _isProbed;
    private string? _whyUnavailable;

    public TimeSpan OpenTimeout { get; init; } = TimeSpan.FromSeconds(30);

    public TunnelOutages Outages { get; } = new(clock);

    /// <summary>True once a tunnel has been opened successfully.</summary>
    public bool AreAvailable { get; private set; }

    /// <summary>Lists the process ids of the plugins that are running.</summary>
    internal IReadOnlyList<int> ProcessIds =>
        [.. StartedTunnels().Where(tunnel => !tunnel.HasExited).Select(tunnel => tunnel.ProcessId)];

    /// <summary>Tests whether tunnels work by opening the first one. If no instance is reachable, the next call tests again.</summary>
    /// <param name="reportUnavailable">Called once with the reason if tunnels do not work.</param>
    public async Task ProbeAvailabilityAsync(string host, Action<string> reportUnavailable, CancellationToken cancellation)
    {
        await _probeLock.WaitAsync(cancellation);
        try
        {
            if (_isProbed) return;

            await EnsureOpenAsync(host, cancellation);
            AreAvailable = true;
            _isProbed = true;
        }
        catch (NoTunnelException why)
        {
            _isProbed = true;
            _whyUnavailable = why.Message.ReplaceLineEndings(" ");
            reportUnavailable(
                $"Requests to the cluster use SSM RunCommand, which is slower than a tunnel. No tunnel could be opened: {_whyUnavailable}");
        }
        catch (HttpRequestException)
        {
            // Ignore the error here. The first Elasticsearch request will report that no instance is reachable.
        }
        finally
        {
            _probeLock.Release();
        }
    }

    /// <summary>
    /// Returns why tunnels are unavailable, without opening one. The result is based on the installed plugin and on what
    /// <see cref="ProbeAvailabilityAsync"/> has found.
    /// </summary>
    /// <returns>Null if no problem is known.</returns>
    public async Task<string?> WhyUnavailableAsync(CancellationToken cancellation) =>
        _whyUnavailable ?? await WhyPluginUnusableAsync(cancellation);

    /// <summary>Opens the tunnel to a host ahead of its first connection.</summary>
    /// <inheritdoc cref="ConnectAsync"/>
    public async Task EnsureOpenAsync(string host, CancellationToken cancellation)
    {
        var refusal = await WhyPluginUnusableAsync(cancellation);
        if (refusal is not null) throw new NoTunnelException(refusal);

        await GetOrOpenTunnelAsync(host, broken: null).WaitAsync(cancellation);
    }

    /// <param name="host">A name in the cluster's private zone, or the address of Kibana's task.</param>
    /// <exception cref="NoTunnelException">No tunnel could be opened.</exception>
    /// <exception cref="HttpRequestException">No instance is reachable.</exception>
    public async ValueTask<Stream> ConnectAsync(string host, CancellationToken cancellation)
    {
        var tunnel = await GetOrOpenTunnelAsync(host, broken: null).WaitAsync(cancellation);
        var connection = await tunnel.ConnectAsync(cancellation);
        if (connection is not null) return connection;

        var reopened = await GetOrOpenTunnelAsync(host, broken: tunnel).WaitAsync(cancellation);
        connection = await reopened.ConnectAsync(cancellation);
        return connection ?? throw new NoTunnelException($"{SessionPlugin.Name} closed its port");
    }

    /// <summary>Terminates all sessions, and waits until their plugins have exited.</summary>
    public void Dispose()
    {
        // If there are no tunnels to close, stay on this thread. The in-memory tests must run on a single thread.
        var ending = _tunnelsByHost.Count == 0 ? EndAllAsync() : Task.Run(EndAllAsync);
        ending.GetAwaiter().GetResult();
    }

    private async Task EndAllAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        await _shutdown.CancelAsync();

        Task opening;
        lock (_tunnelsByHost) opening = Task.WhenAll(_tunnelsByHost.Values.Select(host => host.Tunnel));
        await opening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        await Task.WhenAll(StartedTunnels().Select(tunnel => tunnel.EndAsync()));
    }

    private async Task<string?> WhyPluginUnusableAsync(CancellationToken cancellation)
    {
        if (plugin is null) return $"{SessionPlugin.Name} ({SessionPlugin.MinSupportedVersion} or newer) is not installed";

        return await plugin.WhyUnusableAsync(cancellation);
    }

    // Also clean up on process exit, because a second Ctrl+C or SIGTERM skips finally blocks.
    private void OnExit(object? sender, EventArgs e) => Dispose();

    private List<SessionTunnel> StartedTunnels()
    {
        lock (_startedTunnels) return [.. _startedTunnels];
    }

    // The tunnel continues to open even if the caller cancels, because the next caller needs the same tunnel.
    private Task<SessionTunnel> GetOrOpenTunnelAsync(string host, SessionTunnel? broken)
    {
        lock (_tunnelsByHost)
        {
            if (_shutdown.IsCancellationRequested) throw new NoTunnelException("the tunnels are closed, because the command has finished");
            if (_tunnelsByHost.Count == 0) AppDomain.CurrentDomain.ProcessExit += OnExit;

            var (existingTunnel, openedAt) = _tunnelsByHost.GetValueOrDefault(host);
            if (existingTunnel is { IsCompleted: false }) return existingTunnel;
            if (existingTunnel is { IsCompletedSuccessfully: true })
            {
                var tunnel = existingTunnel.Result;
                if (tunnel != broken && IsUsable(tunnel, openedAt)) return existingTunnel;

                tunnel.Retire();
            }

            Outages.Begin(host);
            var opening = Task.Run(() => OpenAsync(host));
            _tunnelsByHost[host] = (opening, clock.Now);
            return opening;
        }
    }

    private bool IsUsable(SessionTunnel tunnel, DateTimeOffset openedAt)
    {
        if (tunnel.HasExited) return false;

        return !tunnel.MayBeBroken || clock.Now - openedAt < SuspectTunnelLifetime;
    }

    private async Task<SessionTunnel> OpenAsync(string host)
    {
        for (var attempt = 1; ; attempt++)
        {
            var instance = TunnelDocument.IsBalancer(host)
                ? await _lookup.FindBastionAsync(_shutdown.Token)
                : await _lookup.FindAsync(_shutdown.Token);
            try
            {
                var tunnel = await OpenAsync(instance, host);
                Outages.End(host);
                return tunnel;
            }
            catch (TargetNotConnectedException) when (attempt < MaxInstancesToTry)
            {
                _lookup.IsSilent(instance);
            }
            catch (TimeoutException)
            {
                _lookup.IsSilent(instance);
                var limit = Durations.Text(OpenTimeout);
                throw await CreateOpenErrorAsync($"the session with {instance} did not open within {limit}");
            }
            catch (NoTunnelException failure)
            {
                throw await CreateOpenErrorAsync(failure.Message);
            }
            catch (Exception e) when (e is AmazonServiceException or AmazonClientException)
            {
                throw new NoTunnelException(Explain(e, TunnelDocument.NameFor(clusterName, host)));
            }
        }
    }

    private async Task<NoTunnelException> CreateOpenErrorAsync(string reason)
    {
        var requirements = await plugin!.TroubleshootingHintsAsync(_shutdown.Token);
        return new($"{reason}; {requirements}");
    }

    private static string Explain(Exception failure, string document) => failure switch
    {
        InvalidDocumentException =>
            $"the SSM document {document} is missing; an administrator can create it with {Advice.ProvisionInfra}",
        AmazonServiceException { ErrorCode: "AccessDeniedException" } =>
            $"the current IAM role may not call ssm:StartSession with the SSM document {document}; "
                + $"ask an administrator to grant that permission. The GitHub workflows' roles get it from {Advice.ProvisionInfra}",
        _ => $"Session Manager did not start a session: {failure.Message}",
    };

    private async Task<SessionTunnel> OpenAsync(string instance, string host)
    {
        var session = await StartAsync(new()
        {
            Target = instance,
            DocumentName = TunnelDocument.NameFor(clusterName, host),
            Reason = "quorum",
            Parameters = new() { [TunnelDocument.HostParameter] = [host] },
        });

        SessionTunnel? tunnel = null;
        try
        {
            tunnel = new(plugin!.Start(instance, session), () => TerminateAsync(session.SessionId));
            lock (_startedTunnels)
            {
                _startedTunnels.RemoveAll(each => each.HasEnded);
                _startedTunnels.Add(tunnel);
            }

            await tunnel.Opened.WaitAsync(OpenTimeout, _shutdown.Token);
            return tunnel;
        }
        catch
        {
            if (tunnel is null) await TerminateAsync(session.SessionId);
            else await tunnel.EndAsync();

            throw;
        }
    }

    // Each call holds the semaphore until a second after its response, which keeps the calls within AWS's rate limit.
    private async Task<StartSessionResponse> StartAsync(StartSessionRequest request)
    {
        await _startPermits.WaitAsync(_shutdown.Token);
        try
        {
            // Never cancel this call: without the session ID from its response, the session could not be closed.
            return await ssm.StartSessionAsync(request, CancellationToken.None).WaitAsync(OpenTimeout);
        }
        finally
        {
            var rateWindow = clock.Delay(StartRateWindow, CancellationToken.None);
            _ = rateWindow.ContinueWith(_ => _startPermits.Release(), TaskScheduler.Default);
        }
    }

    private async Task TerminateAsync(string sessionId)
    {
        using var limit = new CancellationTokenSource(CloseTimeout);
        try
        {
            await ssm.TerminateSessionAsync(new TerminateSessionRequest { SessionId = sessionId }, limit.Token);
        }
        catch (Exception e) when (e is AmazonServiceException or AmazonClientException or HttpRequestException
            or IOException or OperationCanceledException)
        {
            // Ignore a failed TerminateSession call. The tunnel closes when the plugin exits, and AWS terminates an idle session itself.
        }
    }
}
