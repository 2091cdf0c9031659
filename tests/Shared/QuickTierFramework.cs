using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(QuickTierFramework))]

namespace Quorum.Testing;

/// <summary>
/// Limits a run of a whole project to the tier Test, because the other tiers take hours. A narrower selection runs unchanged.
/// A filter in the project file could not do this: it would also hide a longer test that is selected by name.
/// </summary>
internal sealed class QuickTierFramework(string? configFile) : XunitTestFramework(configFile)
{
    private readonly string? _configFile = configFile;

    public QuickTierFramework()
        : this(null)
    {
    }

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, _configFile, version: assembly.GetName().Version, assemblyName: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> tests,
            IMessageSink messages,
            ITestFrameworkExecutionOptions options,
            CancellationToken cancellation)
        {
            var runsAllTiers = Environment.GetEnvironmentVariable(Tier.AllTiersVariable) == "1";
            if (!runsAllTiers && IsWholeProject(tests)) tests = [.. tests.Where(IsQuick)];

            return base.RunTestCases(tests, messages, options, cancellation);
        }

        private static bool IsQuick(IXunitTestCase test) => !test.Traits.TryGetValue(Tier.Name, out var tiers) || tiers.Contains(Tier.Test);

        // An IDE may name each test even for "run all", so the absence of a filter would not tell.
        private bool IsWholeProject(IEnumerable<IXunitTestCase> tests)
        {
            var selected = tests.Select(test => test.TestMethod.Method.MetadataToken).ToHashSet();
            return TestAssembly.Assembly.GetExportedTypes()
                .SelectMany(type => type.GetMethods())
                .Where(method => method.GetCustomAttribute<FactAttribute>() is { Explicit: false })
                .All(method => selected.Contains(method.MetadataToken));
        }
    }
}
