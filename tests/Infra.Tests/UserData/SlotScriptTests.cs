using System.Diagnostics;
using System.Runtime.Versioning;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;

namespace Infra.Tests.UserDataScript;

/// <summary>Runs the start-up script under bash, below a folder of its own, with stubs that play the instance and write down every
/// call.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class SlotScriptTests : IDisposable
{
    private const string Self = "in-use i-0self", Free = "available None";
    private const long VolumeBytes = 1L << 30;
    private readonly string root;
    private InfraConfig _config = Configs.Small;
    private int _partSeconds = 45;

    public SlotScriptTests()
    {
        LinuxOnly.ForInstances();
        root = Folders.RealPath(Directory.CreateTempSubdirectory("quorum-slot-"));
        Directory.CreateDirectory(At("bin"));
        Directory.CreateDirectory(At("dev/disk/by-id"));
        File.WriteAllText(Device, "");
        string[] quiet = ["sysctl", "swapoff", "systemctl", "mkfs.xfs", "mount", "xfs_growfs", "chown", "chmod", "dnf", "sleep"];
        foreach (var name in quiet.Concat(["sync", "udevadm", "findmnt"])) Stub(name, "exit 0");
        Stub("blockdev", $"echo {VolumeBytes}");
        Stub("mountpoint", "exit 1");
        Stub("blkid", "echo xfs");
        Stub("curl", "case $* in *api/token*) echo token ;; *instance-id*) echo i-0self ;; *local-ipv4*) echo 10.0.0.7 ;; esac");
        Hold(Free);
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Run_FreshVolume_MakesAFileSystemMountsAndStartsTheAgentLast()
    {
        Stub("blkid", "exit 2");
        Run();
        var calls = Calls;
        string[] order =
        [
            "systemctl daemon-reload", "systemctl enable quorum-slot.service", "systemctl start --no-block quorum-slot.service",
            "sysctl -q -w vm.max_map_count=1048576 vm.swappiness=1", "swapoff -a", "aws ec2 attach-volume",
            "blkid -p", "mkfs.xfs -f -L quorum", "mount -t xfs -o noatime,nodev,nosuid", "chown 1000:0", "chmod 2770",
            "aws route53 change-resource-record-sets", "systemctl start --no-block ecs.service",
        ];
        var positions = order.Select(call => calls.FindIndex(line => line.StartsWith(call))).ToArray();
        Assert.DoesNotContain(-1, positions);
        Assert.Equal(positions.Order(), positions);
        Assert.Equal("systemctl start --no-block ecs.service", calls[^1]);
        Assert.Contains(calls, call => call.Contains("es-a1.quorum-test.internal") && call.Contains("10.0.0.7"));
        Assert.Superset(
            new HashSet<string>
            {
                "ECS_CLUSTER=quorum-test", "ECS_INSTANCE_ATTRIBUTES={\"quorum.slot\":\"es-a1\"}", "ECS_CONTAINER_STOP_TIMEOUT=5m",
                "ECS_ENABLE_TASK_IAM_ROLE_NETWORK_HOST=true",
            },
            File.ReadAllLines(At("etc/ecs/ecs.config")).ToHashSet());
    }

    /// <summary>blkid finds nothing on these volumes. Each has one header left, or comes from a snapshot.</summary>
    [Theory]
    [InlineData(0, "XFSB", "its file system is damaged")]
    [InlineData(512, "XAGF", "its file system is damaged")]
    [InlineData(4096, "XAGF", "its file system is damaged")]
    [InlineData(VolumeBytes / 16, "XFSB", "its file system is damaged")]
    [InlineData(VolumeBytes / 4, "XFSB", "its file system is damaged")]
    [InlineData(0, "", "it comes from snap-1, but has no file system")]
    public void Run_VolumeThatIsNotProvedNew_IsNotFormattedAndStatusCanSayWhy(long offset, string header, string why)
    {
        using (var volume = File.OpenWrite(Device))
        {
            volume.SetLength(VolumeBytes);
            volume.Position = offset;
            volume.Write(System.Text.Encoding.ASCII.GetBytes(header));
        }

        Stub("blkid", "exit 2");
        Hold(Self, origin: header == "" ? "snap-1" : "");

        var (code, output) = Boot();

        Assert.NotEqual(0, code);
        Assert.False(Called("mkfs") || Called("mount "));
        Assert.Equal($"volume vol-0abc does not mount: {why}", Quorum.Features.Status.MachineReader.BootFailureIn(output));
    }

    [Fact]
    public void Run_NewVolumeThatReadsAsNoise_IsFormattedAgainOnlyUntilMkfsHasEnded()
    {
        var noise = new byte[1 << 20];
        new Random(1).NextBytes(noise);
        File.WriteAllBytes(Device, noise);
        Stub("blkid", "exit 2");
        Stub("mkfs.xfs", "exit 1");
        Assert.NotEqual(0, Boot().Code);

        Stub("blkid", "echo xfs");
        Stub("mkfs.xfs", "exit 0");
        Stub("mount", "exit 32");
        Assert.NotEqual(0, Start("bash", At("usr/local/sbin/quorum-slot"), "prepare").Code);
        Assert.Contains("XFS refuses it", Start("bash", At("usr/local/sbin/quorum-slot"), "prepare").Output);

        Assert.Equal(2, Calls.Count(call => call.StartsWith("mkfs", StringComparison.Ordinal)));
    }

    [Fact]
    public void Run_ExistingVolume_NeverFormats()
    {
        Run();
        Assert.False(Called("mkfs"));
        Assert.True(Called("mount -t xfs"));
    }

    /// <param name="stub">Name and script of a program that answers otherwise than on a good day.</param>
    [Theory]
    [InlineData("ended with 4", "blkid", "exit 4")]
    [InlineData("holds ext4", "blkid", "echo ext4")]
    [InlineData("no file system", "blkid", "exit 0")]
    [InlineData("gave up waiting for the data volume", "aws", "echo ''")]
    [InlineData("2 volumes carry this slot's tag: vol-1 vol-2", "aws", "[[ $* != *'Volumes[].'* ]] || printf 'vol-1\\nvol-2\\n'")]
    [InlineData("gave up waiting for volume vol-0abc", "aws",
        "case $* in *'Volumes[].'*) echo vol-0abc ;; *'Volumes[0].'*) echo in-use i-0old ;; *attach*) > $ROOT/attached ;; esac")]
    [InlineData("gave up waiting for the device of vol-0abc", "readlink", "exit 0")]
    public void Run_AnythingUnexpected_NeitherFormatsNorStartsTheAgent(string reason, string stub, string body)
    {
        Stub(stub, body);
        var (code, output) = Boot();
        Assert.NotEqual(0, code);
        Assert.Contains(reason, output);
        Assert.Contains("the ECS agent stays down", output);
        Assert.False(Called("systemctl start --no-block ecs.service") || Called("mkfs") || File.Exists(At("attached")));
        Assert.Contains("Restart=on-failure", File.ReadAllText(At("etc/systemd/system/quorum-slot.service")));
        var condition = File.ReadAllLines(At("etc/systemd/system/ecs.service.d/quorum.conf"))[^1];
        Assert.Equal($"ConditionPathExists={At("run/quorum-ready")}", condition);
        Assert.False(File.Exists(At("run/quorum-ready")));
    }

    [Fact]
    public void Run_VolumeHeldByTheInstanceBefore_WaitsUntilItLetsGo()
    {
        // The third look finds it free.
        Hold($"$(echo >>{At("looks")}; if (($(wc -l <{At("looks")}) < 3)); then echo 'in-use i-0old'; else echo '{Free}'; fi)");
        Run();
        Assert.Single(Calls, call => call.StartsWith("aws ec2 attach-volume"));
        Assert.Equal(3, File.ReadAllLines(At("looks")).Length);
    }

    [Fact]
    public void Run_AtReboot_AsksAwsNothing()
    {
        Run();
        var config = File.ReadAllText(At("etc/ecs/ecs.config"));
        File.Delete(At("calls"));
        Hold(Self);
        Run(At("usr/local/sbin/quorum-slot"), "prepare");
        Assert.False(Called("mkfs") || Called("aws") || Called("curl"));
        Assert.True(Called("mount -t xfs") && Called("systemctl start --no-block ecs.service"));
        Assert.Equal(config, File.ReadAllText(At("etc/ecs/ecs.config")));
    }

    [Theory]
    [InlineData("None None")]
    [InlineData("True /dev/sdf")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Run_AfterARobotCopiedTheInstancesTagsToItsVolumes_MountsTheDataVolume(string attachment)
    {
        var volumes = $@"vol-0root\tFalse\t/dev/xvda\nvol-0abc {attachment}\nvol-0logs\tTrue\t/dev/xvdb\n";
        Stub("aws", $"case $* in *'Volumes[].'*) printf '{volumes}' ;; *'Volumes[0].'*) echo {Self} ;; esac");

        Run();

        Assert.True(Called($"mount -t xfs -o noatime,nodev,nosuid {Device}"));
    }

    [Fact]
    public void Run_OnAnAmiThatConfiguresTheAgent_KeepsItsOtherSettingsAtEveryBoot()
    {
        Directory.CreateDirectory(At("etc/ecs"));
        var file = At("etc/ecs/ecs.config");
        File.WriteAllText(file, "ECS_CLUSTER=default\nHTTP_PROXY=proxy.example.org:3128");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        Run();
        Run(At("usr/local/sbin/quorum-slot"), "prepare");

        var lines = File.ReadAllLines(file).Where(line => line.Split('=')[0] is "ECS_CLUSTER" or "HTTP_PROXY");
        Assert.Equal(["ECS_CLUSTER=quorum-test", "HTTP_PROXY=proxy.example.org:3128"], lines);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void BootCommands_OfASlot_RunAsWrittenBeforeAnyCallUntilTheyHaveSucceeded()
    {
        string[] commands = ["""agent 'it is $5' "@SLOT@'s" """, $"echo http://proxy.example.org:3128 >{At("etc/quorum-proxy")}"];
        _config = _config with { BootCommands = commands };
        Stub("agent", "exit 1");
        Assert.Contains("a boot command failed; the ECS agent stays down", Boot().Output);
        Assert.False(Called("aws"));

        Stub("agent", "exit 0");
        Hold($"$(echo $https_proxy $no_proxy >{At("proxy")}){Self}");
        Run(At("usr/local/sbin/quorum-slot"), "prepare");
        Run(At("usr/local/sbin/quorum-slot"), "prepare");

        Assert.Equal(2, Calls.Count(call => call == "agent it is $5 @SLOT@'s"));
        Assert.Equal("http://proxy.example.org:3128 es-a1.quorum-test.internal\n", File.ReadAllText(At("proxy")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void BootCommands_ThatAlwaysReboot_RunTwiceAndTheSlotComesUp()
    {
        _config = _config with { BootCommands = ["reboot"] };
        Stub("reboot", "exit 143");
        Stub("systemctl", "echo stopping");

        Assert.NotEqual(0, Boot().Code);
        Assert.NotEqual(0, Start("bash", At("usr/local/sbin/quorum-slot"), "prepare").Code);
        Run(At("usr/local/sbin/quorum-slot"), "prepare");

        Assert.Equal(2, Calls.Count(call => call.StartsWith("reboot", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task BootCommands_OfTheBastion_RunFirst()
    {
        Stub("agent", "exit 0");
        var graph = await (_config with { BootCommands = ["agent 'it is $5'"] }).GraphAsync();
        File.WriteAllBytes(At("bastion"), Convert.FromBase64String(graph.Named("bastion-template")!.Text("userData")!));

        Run(At("bastion"));

        Assert.Equal("agent it is $5", Calls[0]);
    }

    [Fact]
    public void Run_MountedAlready_DoesNotMountTwice()
    {
        Hold(Self);
        Stub("mountpoint", "exit 0");
        Run();
        Assert.False(Called("mount "));
    }

    /// <summary>An image may lack the AWS CLI, and the network may come late.</summary>
    [Fact]
    public async Task Bastion_WithoutTheAwsCli_TakesNoCommandBeforeItIsInstalled()
    {
        File.Delete(At("bin/aws"));
        Stub("dnf", $"if [[ -e {At("tried")} ]]; then /bin/mv {At("bin/dnf")} {At("bin/aws")}; else : >{At("tried")}; exit 1; fi");
        var template = (await Configs.Small.GraphAsync()).Resources.Single(resource => resource.Name == "bastion-template");
        var script = At("bastion");
        File.WriteAllBytes(script, Convert.FromBase64String(template.Text("userData")!));
        Run("-c", $"PATH={At("bin")}; . {script}");
        Assert.Equal(
            [
                "systemctl mask --now --no-block ecs", "systemctl stop amazon-ssm-agent",
                "dnf install -y -q awscli-2", "sleep 5", "dnf install -y -q awscli-2", "systemctl start amazon-ssm-agent",
            ],
            Calls);
    }

    /// <param name="master">The elected master's slot.</param>
    [Theory]
    [InlineData(
        "es-a1",
        new[]
        {
            "ClusterStatus 1 None", "UnassignedShards 2 Count", "MasterChanges 1 Count", "ShardsPerNode 14 Count", "WriteBlocks 1 Count",
            "SnapshotAgeHours 3 None", "SnapshotAgeMinutes 180 None", "BackupAgeMinutes 180 None",
        })]
    [InlineData("es-b1", new string[0])]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Report_OfARunningNode_SaysWhatTheAlarmsWatch(string master, string[] ofTheCluster)
    {
        Run();
        File.Delete(At("calls"));
        Stub("mountpoint", "exit 0");
        Stub("dd", "exit 0");
        Stub("df", "echo Use%; case $* in *used*-B1*/data) echo 45097156608 ;; */data) echo ' 42%' ;; *) echo ' 17%' ;; esac");
        Stub("docker", "printf 'one\\ntwo\\n'");
        Stub("date", "case $* in *2026-01-01*) echo 3600 ;; *2026-04-10*) echo 8654400 ;; *) echo 14400 ;; esac");
        Stub("aws",
            "case $* in *head-object*) echo 2026-01-01 ;; *users/metrics*) echo quorum-metrics-a ;; *get-par*) echo secret ;; esac");
        Stub("curl", $$"""
            case $* in
              *_local/stats*) echo '{{Stats(10, 20)}}' ;;
              *state/blocks*) echo '{"indices":{"a":{"12":{"description":"disk"} },"12":{"8":{"description":"index write (api)"} } } }' ;;
              *_ssl*) echo '[{"expiry":"2031-01-01T00:00:00.000Z"},{"expiry" : "2026-04-10T00:00:00.000Z"}]' ;;
              *_cat/master*) echo '{{master}} ' ;;
              *_cat/health*) echo 'yellow 2 40 3' ;;
              *_snapshot*) echo '{"snapshots":[{"include_global_state":true,"state":"SUCCESS","end_time_in_millis":3600000}]}' ;;
            esac
            """);
        Run(Report);

        string[] ofTheSlot =
        [
            "DiskUsedPercent 42 Percent", "TaskStarts 0 Count", "HeapUsedPercent 61 Percent", "RejectedRequests 0 Count",
            "CertificateDays 100 None", "RootDiskUsedPercent 17 Percent", "DiskUsedBytes 45097156608 Bytes", "QueuedRequests 7 Count",
            "OldGenerationPercent 25 Percent", "VolumeFaults 0 Count",
        ];
        Assert.Contains($"xfs_growfs {At("var/lib/quorum/data")}", Calls);
        Assert.Equal(
            ofTheSlot.Select(metric => $"{metric} Cluster=quorum-test,Slot=es-a1")
                .Concat(ofTheCluster.Select(metric => $"{metric} Cluster=quorum-test"))
                .Order(StringComparer.Ordinal),
            Reported().Order(StringComparer.Ordinal));
        Assert.DoesNotContain(Calls, call => call.Contains("secret", StringComparison.Ordinal));

        // Counters are told as what was added since the last time.
        File.Delete(At("calls"));
        Stub("docker", "printf 'one\\ntwo\\nthree\\nfour\\n'");
        Stub("curl", $$"""
            case $* in
              *_local/stats*) echo '{{Stats(10, 20, rejectedWrites: 9)}}' ;;
              *_cat/health*) echo 'yellow 2 40 3' ;;
              *state/blocks*) echo '{}' ;;
              *_ssl*) echo '[{"expiry":"2026-04-10"}]' ;;
              *_cat/master*) echo {{master}} ;;
            esac
            """);
        Run(Report);
        Assert.Contains("TaskStarts 2 Count Cluster=quorum-test,Slot=es-a1", Reported());
        Assert.Contains("RejectedRequests 5 Count Cluster=quorum-test,Slot=es-a1", Reported());
        Assert.DoesNotContain("MasterChanges 1 Count Cluster=quorum-test", Reported());
    }

    /// <param name="snapshots">Each with its state, whether it has the global state, and the hour that it ended.</param>
    [Theory]
    [InlineData("PARTIAL true 99, SUCCESS false 98, IN_PROGRESS true 0, SUCCESS true 70, SUCCESS true 40", "30", "1800")]
    [InlineData("PARTIAL true 99, FAILED true 98", null, "99999")]
    [InlineData("403", "99", null)]
    [InlineData("404", null, null)]
    [InlineData("500", null, "99999")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Report_OfTheSnapshotAge_CountsOnlyWholeSnapshots(string snapshots, string? hours, string? minutesOfTheBackup)
    {
        Run();
        Stub("docker", "exit 0");
        Stub("date", "case $* in *2026*) echo 3600 ;; *) echo 360000 ;; esac");
        Stub("aws", "case $* in *head-object*) echo 2026-01-01 ;; esac");
        var answer = int.TryParse(snapshots, out var status)
            ? $"echo 'curl: (22) The requested URL returned error: {status}' >&2; exit 22"
            : $$"""echo '{"snapshots":[{{string.Join(',', snapshots.Split(", ").Select(Listed))}}]}'""";
        Stub("curl", $$"""
            case $* in
              *_snapshot*) {{answer}} ;;
              *_local/stats*) echo '{{Stats(10, 20)}}' ;;
              *_ssl*) echo '"expiry":"2026"' ;;
              *_cat/master*) echo es-a1 ;;
              *_cat/health*) echo 'green 0 40 3' ;;
              *state/blocks*) echo '{}' ;;
            esac
            """);

        var run = Start("bash", Report);

        var age = Reported().Find(metric => metric.StartsWith("SnapshotAgeHours", StringComparison.Ordinal));
        Assert.Equal(hours, age?.Split(' ')[1]);
        var ofTheBackup = Reported().Find(metric => metric.StartsWith("BackupAgeMinutes", StringComparison.Ordinal));
        Assert.Equal(minutesOfTheBackup, ofTheBackup?.Split(' ')[1]);
        Assert.Equal(status is 404 or 500, run.Code != 0);

        static string Listed(string snapshot)
        {
            var words = snapshot.Split(' ');
            var ended = long.Parse(words[2], System.Globalization.CultureInfo.InvariantCulture) * 3_600_000;
            return $$"""{"include_global_state":{{words[1]}},"state":"{{words[0]}}","end_time_in_millis":{{ended}}}""";
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Report_OfSearchesAndWrites_TellsWhatWasAddedAndSurvivesARestart()
    {
        Run();
        Stub("docker", "exit 0");
        Stub("date", "echo 0");
        Assert.Empty(Work(5_000_000_000, 9_000));
        Assert.Equal(
            [
                "SearchTime SampleCount=200,Sum=500,Minimum=2,Maximum=3 Milliseconds Cluster=quorum-test",
                "IndexingTime SampleCount=400,Sum=1500,Minimum=3,Maximum=4 Milliseconds Cluster=quorum-test",
            ],
            Work(5_000_000_200, 9_500));
        // Idle, then restarted.
        Assert.Empty(Work(5_000_000_200, 9_500));
        Assert.Empty(Work(30, 10));
        Assert.StartsWith("SearchTime SampleCount=10,Sum=5,Minimum=0,Maximum=1 ", Work(40, 15)[0]);

        List<string> Work(long searches, long milliseconds)
        {
            File.Delete(At("calls"));
            Stub("curl", $"case $* in *_local/stats*) echo '{Stats(searches, milliseconds)}' ;; *) echo '\"expiry\":\"2026\"' ;; esac");
            Run(Report);
            return Reported().FindAll(metric => metric.Contains("Milliseconds", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Report_OfANodeThatDoesNotAnswer_TellsTheRestAndFails()
    {
        Run();
        Stub("mountpoint", "exit 0");
        Stub("docker", "exit 0");
        Stub("curl", "exit 7");
        Assert.NotEqual(0, Start("bash", Report).Code);
        Assert.Contains("TaskStarts 0 Count Cluster=quorum-test,Slot=es-a1", Reported());
        Assert.DoesNotContain(Reported(), metric => metric.StartsWith("HeapUsedPercent", StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public void Report_WhileSsmFailsAndTheNodeAndTheVolumeHang_EndsAndTellsOfTheCluster()
    {
        Run();
        Stub("docker", "exit 0");
        Stub("mountpoint", "exit 0");
        Stub("dd", "exec /bin/sleep 5 >/dev/null 2>&1");
        Stub("aws", "[[ $1 != ssm ]]");
        Stub("curl", """
            case $* in *_local/stats*) exec /bin/sleep 600 ;; *_cat/master*) echo es-a1 ;; *_cat/health*) echo 'green 0 40 3' ;; esac
            """);
        _partSeconds = 6;

        var (code, output) = Start("bash", Report);

        Assert.NotEqual(0, code);
        Assert.Contains("these parts failed or took too long: login node", output);
        Assert.Contains("ClusterStatus 0 None Cluster=quorum-test", Reported());
        Assert.Contains("VolumeFaults 1 Count Cluster=quorum-test,Slot=es-a1", Reported());
    }

    [Fact]
    public void Script_LongestNames_FitsInUserData()
    {
        var config = Configs.LongestNames with { NodeGroups = Configs.Tiered.NodeGroups, BootCommands = [new('x', BootScript.MaxBytes)] };
        Assert.All(config.Slots, slot => UserData.Script(config, slot, "Z0123456789ABCDEFGHIJ"));
    }

    [Fact]
    public void Script_AsEc2GetsIt_HasNoComment() =>
        Assert.DoesNotMatch(@"(?m)^\s*# ", UserData.Script(_config, _config.Slots[0], "Z0123456789"));

    [Fact]
    public void Console_OfAnyText_GivesNoReasonOrAPrintableOne()
    {
        string[] words = ["quorum-slot: ", "es-a1", ": ", "; the ECS agent stays down", "\n", "\r", "\u001b[2J", ";", " "];
        var chance = new Random(1);
        for (var round = 0; round < 5000; round++)
        {
            var console = string.Concat(chance.GetItems(words, chance.Next(12)));
            Assert.DoesNotMatch(@"\p{Cc}", Quorum.Features.Status.MachineReader.BootFailureIn(console) ?? "");
        }
    }

    [Fact]
    public void Script_ValueThatCouldEndItsQuotes_IsRefused() =>
        Assert.Throws<InvalidOperationException>(() => UserData.Script(Configs.Small, Configs.Small.Slots[0], "Z1'; reboot; '"));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Script_Shellcheck_FindsNothing()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        Assert.SkipUnless(folders.Any(folder => File.Exists(Path.Combine(folder, "shellcheck"))), "shellcheck is not installed");
        Run();
        var (code, output) = Start("shellcheck", "--severity=style", WriteScript(), Report);
        Assert.True(code == 0, output);
    }

    /// <summary>A node's filtered statistics. It has indexed twice as often as it has searched, in three times the time.</summary>
    private static string Stats(long searches, long milliseconds, int rejectedWrites = 4) => $$"""
        {"nodes":{"id":{"indices":{"indexing":{"index_total":{{searches * 2}},"index_time_in_millis":{{milliseconds * 3}} },
        "search":{"query_total":{{searches}},"query_time_in_millis":{{milliseconds}} } },
        "jvm":{"mem":{"heap_used_percent":61,"pools":{"old":{"used_in_bytes":2147483648,"max_in_bytes":8589934592,"peak_used_in_bytes":7,
        "peak_max_in_bytes":8589934592} } } },
        "thread_pool":{"search":{"queue":3,"rejected":3},"write":{"queue":4,"rejected":{{rejectedWrites}} } } } } }
        """;

    private string Device => At("dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol0abc");

    private string Report => At("usr/local/sbin/quorum-report");

    private List<string> Calls => [.. File.ReadAllLines(At("calls"))];

    /// <summary>Metric, value, unit, dimensions.</summary>
    private List<string> Reported() =>
    [
        .. Calls.Where(call => call.StartsWith("aws cloudwatch put-metric-data", StringComparison.Ordinal))
            .Select(call => string.Join(' ', call.Split(' ').Where((_, index) => index is 8 or 10 or 12 or 14))),
    ];

    private string At(string path) => Path.Combine(root, path);

    private bool Called(string command) => Calls.Exists(call => call.StartsWith(command));

    /// <param name="holder">State of the slot's volume, and the instance that has it.</param>
    /// <param name="origin">The snapshot that it was made from.</param>
    private void Hold(string holder, string origin = "") => Stub("aws", $"""
        case $* in
          *SnapshotId*) echo {origin} ;;
          *'Volumes[].'*) echo vol-0abc ;;
          *'Volumes[0].'*) echo "{holder}" ;;
          *) echo ok ;;
        esac
        """);

    private void Stub(string name, string body)
    {
        File.WriteAllText(At($"bin/{name}"), $"#!/bin/bash\necho \"{name} $*\" >>{At("calls")}\nROOT={root}\n{body}\n");
        File.SetUnixFileMode(At($"bin/{name}"), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private string WriteScript()
    {
        File.WriteAllText(At("user-data.sh"), UserData.Script(_config, _config.Slots[0], "Z0123456789"));
        return At("user-data.sh");
    }

    /// <summary>The script as user data, then what systemd runs for its unit.</summary>
    private (int Code, string Output) Boot()
    {
        var (code, output) = Start("bash", WriteScript());
        return code == 0 ? Start("bash", At("usr/local/sbin/quorum-slot"), "prepare") : (code, output);
    }

    /// <summary>A first boot, or a script; it must succeed.</summary>
    private void Run(params string[] script)
    {
        var (code, output) = script is [] ? Boot() : Start("bash", script);
        Assert.True(code == 0, output);
    }

    private (int Code, string Output) Start(string program, params string[] args)
    {
        var start = new ProcessStartInfo(program, args) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["PATH"] = $"{At("bin")}:{Environment.GetEnvironmentVariable("PATH")}";
        start.Environment["QUORUM_ROOT"] = root;
        start.Environment["QUORUM_TRIES"] = "3";
        start.Environment["QUORUM_PAUSE"] = "0";
        start.Environment["QUORUM_PART_SECONDS"] = $"{_partSeconds}";
        using var process = Process.Start(start)!;
        var error = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output + error.Result);
    }
}
