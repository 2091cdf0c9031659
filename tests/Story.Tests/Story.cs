using System.Reflection;
using Xunit.v3;

namespace Quorum.Stories;

/// <summary>Gives each test of a class a lab of its own: a deployed cluster in memory, unless an attribute says otherwise.</summary>
public abstract class Story : IAsyncLifetime
{
    internal Lab Lab { get; set; } = null!;

    internal virtual Shape Shape => Shape.Deployed;

    public async ValueTask InitializeAsync()
    {
        var test = (IXunitTest)TestContext.Current.Test!;
        var empty = test.TestMethod.Method.GetCustomAttribute<FromNothingAttribute>()
            ?? GetType().GetCustomAttribute<FromNothingAttribute>();
        var place = test.Traits.ContainsKey(NeedsProcessAttribute.Trait) ? Place.Process : Place.Memory;

        Lab = await Lab.OpenAsync(empty?.Shape ?? Shape, place);
    }

    public ValueTask DisposeAsync() => Lab?.DisposeAsync() ?? default;
}

/// <summary>The story begins before the first deployment.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class FromNothingAttribute(int slotsPerZone = 1) : Attribute
{
    public Shape Shape => Shape.Empty.With(("SlotsPerZone", $"{slotsPerZone}"));
}

/// <summary>The story's embedded AWS is a process. That takes real time, so <c>Test</c> leaves the story out.</summary>
/// <param name="reason">What memory cannot show.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NeedsProcessAttribute(string reason, string tier = Tier.Ci) : Attribute, ITraitAttribute
{
    public const string Trait = "Process";

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, reason), new(Tier.Name, tier)];
}
