using Amazon.Util;
using Mono.Cecil;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Scenarios;

public sealed class LabTests
{
    private static readonly string[] RealTimeApis =
    [
        "::get_UtcNow()", "DateTime::get_Now()", "DateTimeOffset::get_Now()", "Stopwatch::", "Thread::Sleep", "TimeProvider::get_System",
        "Task::Delay(", "::WaitAsync(System.TimeSpan", "::CancelAfter(", "CancellationTokenSource::.ctor(System.TimeSpan)",
    ];

    [Fact]
    public void InstanceMetadata_IsOffInTheTestsAndInTheProcessesThatTheyStart()
    {
        var start = ProcessRun.Start("dotnet", ProcessRun.Repository, [], environment: null);

        Assert.False(EC2InstanceMetadata.IsIMDSEnabled);
        Assert.Equal("true", start.Environment[EC2InstanceMetadata.AWS_EC2_METADATA_DISABLED]);
    }

    [Fact]
    public async Task SystemClock_WhileALabIsInMemory_IsBarred()
    {
        await using (var lab = await Lab.OpenAsync(Shape.Empty))
        {
            var before = lab.Clock.Now;
            await lab.Clock.Delay(TimeSpan.FromDays(40), CancellationToken.None);

            Assert.Equal(before.AddDays(40), lab.Clock.Now);
            Assert.Throws<InvalidOperationException>(() => SystemClock.Instance.Now);
        }

        Assert.Null(Record.Exception(() => SystemClock.Instance.Now));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Scenarios_ThatCanRunInMemory_CallNothingThatKnowsTheRealTime()
    {
        using var module = ModuleDefinition.ReadModule(typeof(LabTests).Assembly.Location);
        var calls = from type in module.GetTypes()
                    from method in type.Methods.Where(method => method.HasBody)
                    from called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodReference>()
                    where RealTimeApis.Any(called.FullName.Contains)
                    select (Scenario: module.GetType(type.FullName.Split('/')[0]), called.Name);

        Assert.NotEmpty(calls);
        Assert.DoesNotContain(calls, call => !call.Scenario.Namespace.Contains(".EndToEnd") && !NeedsAProcess(call.Scenario));

        static bool NeedsAProcess(TypeDefinition type) =>
            type.CustomAttributes.Any(attribute => attribute.AttributeType.Name == nameof(NeedsProcessAttribute));
    }

    /// <summary>On Windows, such a call completes outside the thread pool, and the virtual clock runs ahead in the meantime.</summary>
    [Theory]
    [InlineData("Scenario.Tests")]
    [InlineData("Quorum.Lab")]
    [InlineData("Quorum.Stages")]
    [InlineData("Quorum.LocalCloud")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Code_ThatCanRunInMemory_UsesFilesSynchronously(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, $"{assembly}.dll"));
        var calls = from type in module.GetTypes()
                    where !type.FullName.Contains(".EndToEnd.") && !type.FullName.Contains(".Containers.")
                    from method in type.Methods.Where(method => method.HasBody)
                    from called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodReference>()
                    where called.DeclaringType.FullName == "System.IO.File"
                    select $"{type.FullName}: {called.Name}";

        Assert.NotEmpty(calls);
        Assert.DoesNotContain(calls, call => call.EndsWith("Async", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Client_WhileTheSecurityIndexIsUnavailable_LogsInWithTheRescueLogin()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        await lab.RemoveSecurityReplicaAsync();
        var client = await lab.ClientAsync();
        var copies = await client.ShardsAsync(lab.Cancellation);

        await lab.LoseVolumesAsync(copies.Single(copy => copy.Index == Lab.SecurityIndex).NodeName!);
        await lab.UntilAsync(status => Lab.Slots(status).All(slot => slot.InCluster));

        var answers = await Task.WhenAll(client.Nodes.Select(node => client.Only(node).HealthAsync(lab.Cancellation)));
        Assert.All(answers, health => Assert.Equal(HealthStatus.Red, health.Status));
    }

    [Fact]
    public async Task Shape_AfterAScenarioThatChangedIt_IsAsItWasSaved()
    {
        await using (var first = await Lab.OpenAsync(Shape.WithBooks))
        {
            await first.SendAsync("DELETE", "/books");
        }

        await using var second = await Lab.OpenAsync(Shape.WithBooks);
        Assert.Equal(Lab.BookCount, (int)(await second.GetAsync("/books/_count"))["count"]!);
    }
}
