namespace Quorum.Tests.Features.Images;

public sealed class JvmOptionsTests : IDisposable
{
    private const string HeapFile = "config/jvm.options.d/heap.options";

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("-Xlog:gc*,gc+age=trace:file=/var/log/elasticsearch/gc.log:utctime:filecount=32", true)]
    [InlineData("9-:-Xlog:gc:/usr/share/elasticsearch/gc/gc.log", true)]
    [InlineData("-Xloggc:/tmp/gc/gc.log", true)]
    [InlineData("-Xlog:gc:file=gclogs/gc.log", true)]
    [InlineData("8:-Xloggc:/var/log/elasticsearch/gc.log", false)]
    [InlineData("-Xlog:gc:file=logs/gc.log", false)]
    [InlineData("-Xlog:gc:file=/usr/share/elasticsearch/logs/gc.log", false)]
    [InlineData("-Xlog:gc:file=/tmp/gc.log", false)]
    [InlineData("-Xlog:all=warning:stderr:utctime", false)]
    public void GcLog_InAFolderThatTheImageLacks_IsWarnedOf(string option, bool warns) =>
        Assert.Equal(warns, _folder.Write(HeapFile, option).Read().Warnings.Any(warning => warning.Contains("writes a log")));

    [Theory]
    [InlineData("-Xms2g -Xmx2g", "line 1: -Xms2g is followed by other text on the same line")]
    [InlineData("-Xms2g\n-Xmx2g # half", "line 2: -Xmx2g is followed by other text on the same line")]
    [InlineData("-Xms31g\n-Xmx31g", "line 2: -Xmx31g does not fit the 7168 MiB that Elasticsearch has on m6i.large")]
    [InlineData("17-:-XX:MaxHeapSize=7168m", "line 1: -XX:MaxHeapSize=7168m does not fit")]
    [InlineData("-Xms1g\n-Xmx2g", "line 2: -Xmx2g differs from -Xms1g")]
    [InlineData("-Xmx2gb", "line 1: -Xmx2gb is not a heap size")]
    [InlineData("-Xmx2048", "line 1: -Xmx2048 is not a heap size")]
    [InlineData("–Xmx2g", "line 1: –Xmx2g is not a JVM option")]
    [InlineData("ES_JAVA_OPTS=-Xmx2g", "line 1: ES_JAVA_OPTS is not a JVM option")]
    public void Options_ThatDoNotStart_AreRefusedWithTheirLine(string text, string expectedText) =>
        Assert.Contains($"{HeapFile} {expectedText}", _folder.Write(HeapFile, text).Refusal());

    [Theory]
    [InlineData("-XMX2G", "-Xmx2g")]
    [InlineData("-xms2g", "-Xms2g")]
    [InlineData("--Xmx2g", "-Xmx2g")]
    [InlineData("-Xss1mb", "-Xss1m")]
    [InlineData("-XLog:gc", "-Xlog:gc")]
    [InlineData("-xx:+UseG1GC", "-XX:+UseG1GC")]
    [InlineData("-XX+UseG1GC", "-XX:+UseG1GC")]
    [InlineData("-XX:UseG1GC", "-XX:+UseG1GC")]
    [InlineData("-XX:+useG1GC", "-XX:+UseG1GC")]
    [InlineData("-XX:UseG1GC=true", "-XX:+UseG1GC")]
    [InlineData("-XX:+UseG1GC=true", "-XX:+UseG1GC")]
    [InlineData("-XX:MaxDirectMemorySize=2gb", "-XX:MaxDirectMemorySize=2g")]
    [InlineData("-dfile.encoding=UTF-8", "-Dfile.encoding=UTF-8")]
    public void Option_ThatJavaDoesNotRecognize_IsRefusedUntilItHasTheAdvisedForm(string wrong, string right)
    {
        Assert.Matches("line 1: Java does not start with .* → .*-Xmx2g", _folder.Write(HeapFile, wrong).Refusal());
        _folder.Write("config/jvm.options", "-Xms2g\n-Xmx2g").Write(HeapFile, right).Read();
        Assert.Contains("Java does not start with", _folder.AppendSteps($"ENV ES_JAVA_OPTS={wrong}").Refusal());
    }

    [Theory]
    [InlineData("-server\n-ea\n-da:org.a...\n-dsa\n-Xshare:auto\n-Xrs\n-Xmn1g\n--add-opens=java.base/java.io=ALL-UNNAMED")]
    [InlineData("-XX:StartFlightRecording\n-XX:FlightRecorderOptions:stackdepth=64")]
    [InlineData("-XX:-OmitStackTraceInFastThrow\n-XX:G1ReservePercent=25")]
    [InlineData("-XMX2G\n-XX:+IgnoreUnrecognizedVMOptions")]
    [InlineData("8:-XMX2G")]
    public void Options_WithWhichJavaStarts_AreAccepted(string text) => Assert.Empty(_folder.Write(HeapFile, text).Read().Warnings);

    [Fact]
    public void HeapInEnv_OfTheCase_IsRefusedAsInAFile() => Assert.Matches(
        @"Dockerfile line \d+: -Xmx16g does not fit the 7168 MiB", _folder.CopyCase("heap-in-env").Refusal());

    [Theory]
    [InlineData("ENV ES_JAVA_OPTS -Xms16g -Xmx16g", "-Xmx16g does not fit")]
    [InlineData("ARG HEAP=16g\nENV ES_JAVA_OPTS=\"-Xms$HEAP -Xmx${HEAP}\"", "-Xmx16g does not fit")]
    [InlineData("ENV ES_JAVA_OPTS=-Xmx16g\nENV ES_JAVA_OPTS=\"$ES_JAVA_OPTS -Da=b\"", "-Xmx16g does not fit")]
    [InlineData("ENV ES_JAVA_OPTS=-Xms16g\\ -Xmx16g", "-Xmx16g does not fit")]
    [InlineData("ENV A=b _JAVA_OPTIONS=-XX:MaxHeapSize=16g", "-XX:MaxHeapSize=16g does not fit")]
    [InlineData("ENV ES_JAVA_OPTS=-Xmx3g", "-Xmx3g differs from -Xms2g")]
    public void Heap_InAVariable_CountsAfterTheFiles(string steps, string expectedText) =>
        Assert.Contains(expectedText, _folder.Write(HeapFile, "-Xms2g\n-Xmx2g").AppendSteps(steps).Refusal());

    [Theory]
    [InlineData("ENV ES_JAVA_OPTS=\"-Xms2g -Xmx2g --add-opens java.base/java.io=ALL-UNNAMED\"", 0)]
    [InlineData("ENV ES_JAVA_OPTS=-Xmx16g\nENV ES_JAVA_OPTS=\"\"", 0)]
    [InlineData("ARG ES_JAVA_OPTS=-Xmx16g", 0)]
    [InlineData("ENV JAVA_OPTS=-Xmx16g", 1)]
    public void Variable_ThatSetsNoWrongHeap_IsAccepted(string steps, int warnings) =>
        Assert.Equal(warnings, _folder.AppendSteps(steps).Read().Warnings.Count);

    [Fact]
    public void Heap_TooLargeForTheMastersOnly_IsRefused()
    {
        _folder.Settings = _folder.Settings.WithInfraOptions("dedicatedMasters=true;masterInstanceType=t3.medium");

        Assert.Contains("t3.medium", _folder.Write(HeapFile, "-Xms4g\n-Xmx4g").Refusal());
    }

    [Fact]
    public void Heap_TooLargeOnlyForAGroupWithItsOwn_IsAccepted()
    {
        const string groups = """{ "data": {}, "master": { "InstanceType": "t3.medium", "Heap": "1g" } }""";
        _folder.Settings = _folder.Settings with { NodeGroups = groups };

        Assert.Empty(_folder.Write(HeapFile, "-Xms4g\n-Xmx4g").Read().Warnings);
    }

    [Fact]
    public void Heap_InTwoFiles_TheLastCounts() =>
        Assert.Empty(_folder.Write("config/jvm.options", "-Xms31g\n-Xmx31g").Write(HeapFile, "-Xms2048m\n-Xmx2G").Read().Warnings);

    [Theory]
    [InlineData("config/jvm.options.d/heap", "does not read")]
    [InlineData("config/jvm.options.d/heap.options.txt", "does not read")]
    [InlineData("config/heap.options", "does not read")]
    public void Options_Doubtful_AreAWarning(string file, string expectedText) =>
        Assert.Matches($"{file}.*{expectedText}", Assert.Single(_folder.Write(file, "-Xmx2g").Read().Warnings));

    [Fact]
    public void Options_WithAMarkAndStraySpaces_AreSentWithout() => Assert.Equal(
        "-Xms2g\n-Xmx2g\n-XX:OnError=kill -9 %p",
        _folder.Write(HeapFile, "\uFEFF-Xms2g \r\n  -Xmx2g\r\n-XX:OnError=kill -9 %p").SentContent(HeapFile));
}
