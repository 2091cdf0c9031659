using Quorum.Operations.Restore.Choice;

namespace Quorum.Tests.Operations.Restore;

public sealed class SnapshotGapTests
{
    [Theory]
    [InlineData("web-000002", "web-000001 web-000003", true)]
    [InlineData("web-000002", "shrink-abcd-web-000001", true)]
    [InlineData("web-000002", "web-000001 shrink-abcd-web-000002", false)]
    [InlineData("web-000002", "web-000003 app-000001", false)]
    [InlineData("web-10", "web-9", true)]
    [InlineData("web-9", "web-10", false)]
    [InlineData("logs-2027.01.01", "logs-2026.12.31", true)]
    [InlineData("logs-2026.12.31", "logs-2027.01.01", false)]
    [InlineData(".ds-logs-2027.01.01-000002", ".ds-logs-2026.12.31-000001", true)]
    [InlineData(".fs-logs-2027.01.01-000002", ".ds-logs-2026.12.31-000001", false)]
    [InlineData("orders", "books", true)]
    public void Index_OfThePreviousSnapshot_IsNamedUnlessItIsThereOrTheOldestOfASeries(string index, string brought, bool isNamed) =>
        Assert.Equal(isNamed, SnapshotGap.Find([index], brought.Split(' '), otherwisePresent: []).Contains(index));
}
