using System.Xml.Linq;
using Quorum.Workshop;

namespace Build.Tests.Bootstrap;

public sealed class SkippedTestTests
{
    [Fact]
    public void Summary_OfSkippedTests_HasEachReasonOnceAndTheCommonestFirst()
    {
        var results = XElement.Parse("""
            <assembly>
              <collection>
                <test type="A.ShellTests" result="Skip"><reason><![CDATA[fish is not on PATH.]]></reason></test>
                <test type="A.ShellTests" result="Pass" />
                <test type="A.ShellTests" result="Fail" />
                <test type="A.SlowTests" result="NotRun" />
              </collection>
              <collection>
                <test type="B.EcsTests" result="Skip"><reason>no botocore</reason></test>
                <test type="B.EcsTests" result="Skip"><reason>no botocore</reason></test>
                <test type="B.EcrTests" result="Skip"><reason>no botocore</reason></test>
              </collection>
            </assembly>
            """);

        Assert.Equal(
            [
                "Skipped 3 tests: no botocore",
                "  in EcrTests, EcsTests",
                "Skipped 1 test: fish is not on PATH.",
                "  in ShellTests",
                "Skipped 1 test: it runs only when it is asked for by name",
                "  in SlowTests",
            ],
            SkippedTest.Summary(SkippedTest.In(results)));
    }

    [Fact]
    public void Summary_WhenAllTestsRan_IsEmpty()
    {
        var results = XElement.Parse("""<assembly><test type="A.ShellTests" result="Pass" /></assembly>""");

        Assert.Empty(SkippedTest.Summary(SkippedTest.In(results)));
    }
}
