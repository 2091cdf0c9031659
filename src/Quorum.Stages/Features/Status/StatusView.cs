using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running.Display;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Quorum.Features.Status;

/// <summary>Prints the output of Status: the cluster's health, a table of the slots in each zone, and any problems.</summary>
internal static class StatusView
{
    private const int DigestLength = 12, ShortDigestLength = 8, ShardsShown = 8, AlarmsShown = 8;

    /// <summary>The minimum terminal width at which the cluster's UUID is shown.</summary>
    private const int WideLayoutWidth = 110;
    private const double DiskWarnPercent = 80;
    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>Returns the cluster status as JSON, without a final line break.</summary>
    public static string Json(ClusterStatus status)
    {
        var json = JsonSerializer.SerializeToNode(status, JsonOptions)!;
        if (!status.CopiesAreUnknown) return json.ToJsonString(JsonOptions);
        (json["shards"], json["unassignedShards"]) = (null, null);
        foreach (var slot in json["zones"]!.AsArray().SelectMany(zone => zone!["slots"]!.AsArray())) slot!["copies"] = null;
        return json.ToJsonString(JsonOptions);
    }

    /// <summary>Updates the display in place until cancelled. Without a terminal, prints it once as text.</summary>
    /// <param name="read">Reads the cluster anew.</param>
    public static async Task WatchAsync(
        IAnsiConsole console, Func<Task<ClusterStatus>> read, TimeSpan every, IClock clock, CancellationToken cancellation)
    {
        var status = await read();
        if (!Terminal.DrawsInPlace(console))
        {
            Write(console, status);
            return;
        }

        var screen = new LiveScreen(console);
        try
        {
            while (true)
            {
                // Show the problems at the top, because lines that do not fit the terminal are cut off at the bottom.
                var body = ProblemLines(status).Select(line => console.Message(line)).Concat(Parts(console, status));
                var footer = $"as of {Durations.Clock(status.At)} UTC, every {every.TotalSeconds:0} s, Ctrl+C to quit";
                if (Terminal.DrawsInPlace(console)) screen.Draw(body, footer);

                await clock.Delay(every, cancellation);
                status = await read();
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The user pressed Ctrl+C. Leave the last status on the screen.
        }
    }

    public static void Write(IAnsiConsole console, ClusterStatus status)
    {
        foreach (var part in Parts(console, status)) console.Write(part);
        foreach (var line in ProblemLines(status)) console.Say(line);
    }

    private static List<string> ProblemLines(ClusterStatus status)
    {
        List<string> lines = status.Problem is { } problem
            ? [$"problem: {problem.What}", $"why: {problem.Why}", .. problem.Remedy.Select(FormatStep)]
            : [.. status.Room.SelectMany(tier => tier.Lines)];
        foreach (var other in status.OtherProblems)
        {
            lines.Add($"also: {other}");
            lines.AddRange([.. other.Next.Select(FormatStep).Except(lines)]);
        }

        foreach (var due in status.Endings.Where(ending => ending.IsDue(status.At)))
        {
            lines.Add($"due: {due.Describe(status.At)}");

            // Show how to renew the expiring item only if the cluster has no problem, because a renewal needs a working cluster.
            if (status.Problem is null) lines.AddRange(due.Renewal.Select(FormatStep));
        }

        if (status.OnSpot.Count > 0)
        {
            lines.Add($"warning: {SpotSlots.Warning(status.OnSpot)}");
            if (status.Problem is null) lines.AddRange(SpotSlots.NextStep.Select(FormatStep));
        }

        foreach (var warning in status.IlmProblems.Concat(status.ServiceEdits))
        {
            lines.Add($"warning: {warning.What}");
            if (status.Problem is null) lines.AddRange(warning.Remedy.Select(FormatStep));
        }

        if (status.Move is { } move)
        {
            // An arrow marks a recommended next step. The commands that abandon the migration are optional, so they get no arrow.
            lines.Add($"move under way: {move}; in this cluster, these indices refuse writes until the migration has finished");
            lines.Add($"  to abandon the migration and delete the copied indices: {UnfinishedMove.DeleteAdvice([])}");
            lines.Add($"  to use the data copied so far: {UnfinishedMove.KeepAdvice([])}");
        }

        return lines;

        static string FormatStep(string text) => $"  → {text}";
    }

    private static IEnumerable<IRenderable> Parts(IAnsiConsole console, ClusterStatus status)
    {
        var screen = console.Profile;
        var wide = screen.Width >= WideLayoutWidth;
        var colour = status.Health switch { HealthStatus.Green => Color.Green, HealthStatus.Yellow => Color.Yellow, _ => Color.Red };
        var copies = status.CopiesAreUnknown ? "copies unknown" : $"{status.Shards} copies, {status.UnassignedShards} unassigned";
        yield return new Paragraph($"{status.ClusterName}  ")
            .Append(status.Health.ToString().ToLowerInvariant(), new Style(colour))
            .Append(
                $"  master {OrDefault(status.Master, "none")}  {copies}"
                    + $"{(wide ? $"  uuid {OrDefault(status.ClusterUuid, "unknown")}" : "")}\n");
        yield return FittingTable(status, screen);
        if (status.WithoutPrimary is { Count: > 0 } missing)
        {
            var shards = Words.List(missing, ShardsShown);
            yield return console.Message($"shards without a primary: {shards}: see {Advice.Docs("red")}", Color.Red);
        }
        var alarms = status.Alarms.Take(AlarmsShown).ToList();
        if (status.Alarms.Count > AlarmsShown) alarms.Add($"{status.Alarms.Count - AlarmsShown} more: {Advice.Docs("alarms")}");
        (string What, IReadOnlyList<string> Lines, Color Colour)[] lists =
        [
            ("alarm", alarms, Color.Red),
            ("deployment under way", status.Deployments, Color.Yellow),
            (status.IsBeingChanged ? "being reshaped" : "at the next Deploy", status.Reshaping, Color.Yellow),
            ("task", status.Remarks, Color.Yellow),
            (status.IsBeingChanged ? "temporary" : "left over", status.Leftovers, Color.Yellow),
            ("could not be read", status.Errors, Color.Red),
        ];
        foreach (var list in lists)
            foreach (var line in list.Lines)
                yield return console.Message($"{list.What}: {line}", list.Colour);
        if (status.KeptVolumes.Count > 0)
            yield return console.Message($"volumes of removed slots: {string.Join(", ", status.KeptVolumes)}");
        foreach (var age in status.Snapshots)
            yield return console.Message($"snapshots: {age.Describe(status.At)}", age.IsInTime ? Color.Default : Color.Yellow);
        if (status.Kibana is { } kibana) yield return console.Message($"Kibana: {kibana}");
        if (status.Endings.FirstOrDefault(ending => !ending.IsDue(status.At)) is { } next)
            yield return console.Message($"next deadline: {next.Describe(status.At)}");
        if (status.Deployed is { } deployed) yield return console.Message($"deployed: {deployed}");
        if (status.LastRoll.Length > 0) yield return console.Message($"last roll: {status.LastRoll}");
    }

    /// <summary>Returns the most detailed slot table that fits the terminal's width. A wider table would wrap its cells.</summary>
    private static Table FittingTable(ClusterStatus status, Profile screen)
    {
        string[] optionalColumns = ["Zone", "Digest", "Rev", "Heap", "Copies", "Roles", "Up", "Version"];
        var options = new RenderOptions(screen.Capabilities, new Size(screen.Width, screen.Height));
        var tables =
            from hiddenColumns in Enumerable.Range(0, optionalColumns.Length + 1)
            from wide in (bool[])[true, false]
            where wide ? hiddenColumns <= 1 : hiddenColumns >= 1
            select Slots(status, wide, optionalColumns[..hiddenColumns], screen.Capabilities.Unicode);
        return tables.FirstOrDefault(table => ((IRenderable)table).Measure(options, short.MaxValue).Max <= screen.Width) ?? tables.Last();
    }

    /// <param name="wide">False for a compact table, with shorter values and no frame.</param>
    /// <param name="hiddenColumns">The columns to omit. If the Zone column is omitted, each zone's name is shown as a heading row.</param>
    private static Table Slots(ClusterStatus status, bool wide, string[] hiddenColumns, bool unicode)
    {
        var table = new Table().Border((wide, unicode) switch
        {
            (true, true) => TableBorder.Rounded,
            (true, false) => TableBorder.Ascii,
            (false, true) => TableBorder.Simple,
            _ => TableBorder.Ascii2,
        });
        var marksVoters = !hiddenColumns.Contains("Roles") && status.Zones.SelectMany(zone => zone.Slots).Any(slot => slot.Votes);
        if (marksVoters && !wide) table.Caption("* this node votes in master elections");

        var roles = wide ? "Roles (*voter)" : "Roles";
        string[] columns = ["Zone", "Slot", "State", roles, "Version", "Digest", "Rev", "Disk", "Heap", "Copies", "Up"];
        foreach (var column in columns.Except(hiddenColumns))
            table.AddColumn(new TableColumn(column) { Padding = new Padding(wide ? 1 : 0, 0) }.NoWrap());
        foreach (var zone in status.Zones)
        {
            if (hiddenColumns.Contains("Zone")) table.AddRow(new Text(zone.Name, new Style(decoration: Decoration.Bold)));
            foreach (var (index, slot) in zone.Slots.Index())
                table.AddRow(new[] { new Text(index == 0 ? zone.Name : "") }.Concat(Cells(slot, wide, status.CopiesAreUnknown))
                    .Where((_, column) => !hiddenColumns.Contains(columns[column])));
        }
        return table;
    }

    private static Text[] Cells(SlotStatus slot, bool wide, bool copiesAreUnknown)
    {
        var digest = slot.Digest.Split(':')[^1];
        var up = slot.Uptime is { } time ? Durations.Text(time) : "";
        return
        [
            new(wide ? slot.Name : $" {slot.Name}"),
            slot switch
            {
                { InCluster: false } => new(OrDefault(slot.TaskStatus.ToLowerInvariant(), "absent"), new Style(Color.Red)),
                { IsMaster: true } => new("master", new Style(Color.Green)),
                _ => new("joined", new Style(Color.Green)),
            },
            new(Roles(slot) + (slot.Votes ? "*" : "")),
            new(slot.Version),
            new(digest[..Math.Min(digest.Length, wide ? DigestLength : ShortDigestLength)]),
            // Show only the task definition's revision number, because its family name repeats the slot's name.
            new(slot.Revision.Split(':')[^1]),
            new(
                slot.DiskUsedPercent is { } disk ? string.Create(CultureInfo.InvariantCulture, $"{disk:0} %") : "",
                new Style(slot.DiskUsedPercent >= DiskWarnPercent ? Color.Yellow : Color.Default)),
            new(slot.HeapUsedPercent is { } heap ? $"{heap} %" : ""),
            new(copiesAreUnknown ? "?" : $"{slot.Copies}"),
            new(wide ? up : up.Replace(" ", "", StringComparison.Ordinal)),
        ];
    }

    /// <summary>Returns a node's main roles, such as "master+hot". Secondary roles, such as ingest on a data node, are omitted.</summary>
    private static string Roles(SlotStatus slot)
    {
        var tiers = slot.Roles.Contains("data") ? ["data"] : slot.Roles.Where(role => role.StartsWith("data_", StringComparison.Ordinal));
        string[] main = [.. slot.Roles.Where(role => role == "master"), .. tiers.Select(tier => tier.Split('_')[^1])];
        if (main.Length == 0 && slot.InCluster) main = [slot.Roles.FirstOrDefault("coordinating")];
        return string.Join('+', main);
    }

    private static string OrDefault(string text, string otherwise) => text.Length > 0 ? text : otherwise;
}
