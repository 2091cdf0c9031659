using Amazon.ECS.Model;
using Amazon.Runtime;
using Quorum.Base.Running;
using Quorum.Foundation;
using static Quorum.Testing.GuaranteeViolatedException;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Scenarios.Base.Cluster;

/// <summary>
/// A deployment that is suspended after its safety checks, just before it stops the first node. This class is also the run's clock, so the
/// heartbeats and the write proof are suspended too.
/// </summary>
internal sealed class SuspendedRunner : IClock
{
    private readonly TaskCompletionSource<string> _suspendedAtSlot =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DateTimeOffset Now => SystemClock.Instance.Now;

    /// <summary>Lets a second run take over, and resumes the first run while the second has stopped a different master.</summary>
    public static async Task ResumeDuringAnotherRunAsync(Lab lab)
    {
        lab.SetNodeSetting("indices.recovery.max_bytes_per_sec: 73mb");
        var suspended = new SuspendedRunner();
        var suspendingHooks = new RunHooks { Clock = suspended, BeforeRoll = context => OnUpdateService(context, suspended.Suspend) };
        var first = Task.Run(() => lab.RunAsync(["Deploy"], suspendingHooks));
        await Task.WhenAny(first, suspended._suspendedAtSlot.Task);
        Require(!first.IsCompleted, "the first run stopped no slot");

        var slot = await suspended._suspendedAtSlot.Task;
        int? desiredCount = null;
        var second = await lab.RunAsync(["Deploy"], new() { BeforeRoll = context => OnUpdateService(context, Resume) });
        suspended._resumed.TrySetResult();

        var resumed = await first;
        Require(desiredCount == 1, $"the run that woke has stopped {slot} beside another master");
        Require(!resumed.Succeeded && HasPrinted(resumed, "superseded"), "the run that woke does not say that it is superseded");
        Require(!HasPrinted(resumed, "never red") && HasPrinted(resumed, "HEALTH UNKNOWN"), "the run reports health that it did not see");
        Require(second.Succeeded && HasPrinted(second, "none lost"), "the second run did not finish the roll");

        void Resume(UpdateServiceRequest update)
        {
            if (update.DesiredCount != 1 || update.Service == slot || !suspended._resumed.TrySetResult()) return;

            first.GetAwaiter().GetResult();
            desiredCount = DesiredCountAsync(lab, slot).GetAwaiter().GetResult();
        }
    }

    public async Task Delay(TimeSpan time, CancellationToken cancellation)
    {
        await SystemClock.Instance.Delay(time, cancellation);
        if (_suspendedAtSlot.Task.IsCompleted) await _resumed.Task;
    }

    private static bool HasPrinted(LabRun run, string phrase) => run.Output.Contains(phrase, StringComparison.Ordinal);

    private static void OnUpdateService(StageContext context, Action<UpdateServiceRequest> callback) =>
        ((AmazonServiceClient)context.Aws.Ecs).BeforeRequestEvent += (_, call) =>
        {
            if (call is WebServiceRequestEventArgs { Request: UpdateServiceRequest update }) callback(update);
        };

    private static async Task<int?> DesiredCountAsync(Lab lab, string slot)
    {
        using var context = new StageContext(lab.Settings, SystemClock.Instance);
        var services = await context.EcsCluster.ServicesAsync([slot], lab.Cancellation);
        return services[0].DesiredCount;
    }

    private void Suspend(UpdateServiceRequest update)
    {
        if (update.DesiredCount == 0 && _suspendedAtSlot.TrySetResult(update.Service)) _resumed.Task.Wait();
    }
}
