using System.Reflection;
using Xunit.v3;

namespace Quorum.Scenarios;

/// <summary>Gives each test its own environment. By default, the environment has a deployed cluster that is simulated in memory.</summary>
public abstract class LabScenario : IAsyncLifetime
{
    internal Lab Lab { get; set; } = null!;

    internal virtual Shape Shape => Shape.Deployed;

    public async ValueTask InitializeAsync()
    {
        var test = (IXunitTest)TestContext.Current.Test!;
        var fromNothing = test.TestMethod.Method.GetCustomAttribute<FromNothingAttribute>()
            ?? GetType().GetCustomAttribute<FromNothingAttribute>();
        var mode = test.Traits.ContainsKey(NeedsProcessAttribute.Trait) ? LabMode.Process : LabMode.Memory;

        Lab = await Lab.OpenAsync(fromNothing?.Shape ?? Shape, mode);
    }

    public virtual ValueTask DisposeAsync() => Lab?.DisposeAsync() ?? default;
}

/// <summary>Marks a scenario that begins before the first deployment.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class FromNothingAttribute(int slotsPerZone = 1) : Attribute
{
    public Shape Shape => Shape.Empty.With(("SlotsPerZone", $"{slotsPerZone}"));
}

/// <summary>
/// Runs the scenario's embedded AWS as a separate process. Such a scenario runs in real time, so the <c>Test</c> target skips it by
/// default.
/// </summary>
/// <param name="reason">What the scenario needs that the in-memory simulation lacks.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NeedsProcessAttribute(string reason, string tier = Tier.Ci) : Attribute, ITraitAttribute
{
    public const string Trait = "Process";

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, reason), new(Tier.Name, tier)];
}
