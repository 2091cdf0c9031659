using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Scenarios;

/// <summary>A lab with the objects that a test needs to call a guard directly.</summary>
public abstract class GuardScenario : LabScenario, IAsyncLifetime
{
    private readonly List<StageContext> _contexts = [];

    internal StageContext Context => field ??= ContextOf(Lab.Settings);

    internal SecretStore Secrets => new(Context.Aws.Ssm, new Redaction());

    internal SecretNames Names => new(Context.Settings.ParameterPath, Lab.ClusterName);

    internal StageContext ContextOf(QuorumSettings settings)
    {
        _contexts.Add(new(settings, Lab.Clock) { Say = _ => { } });
        return _contexts[^1];
    }

    /// <summary>The lab's settings with consent from the command line.</summary>
    internal QuorumSettings SettingsAllowing(params string[] names) =>
        Context.Settings with { Origin = null, Provision = new() { Allow = names } };

    internal CommandRun NewRun() => new(Context, new(), new NoOutput(), Lab.Cancellation);

    ValueTask IAsyncDisposable.DisposeAsync()
    {
        foreach (var context in _contexts) context.Dispose();
        return DisposeAsync();
    }
}
