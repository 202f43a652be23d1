using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>
/// The report of a benchmark: tests/Clusters/Benchmarks/report.md with its braces filled from the raw numbers. <c>{gap-table}</c> is a
/// table, <c>{gap ours-lan mysqld killed}</c> one median. Lines between <c>{if flush}</c> and <c>{end}</c> are left out if no such number
/// was measured.
/// </summary>
internal static partial class BenchmarkReport
{
    public const string GapPlot = "gaps.svg";
    public const string ReturnPlot = "returns.svg";
    public const string WritesPlot = "writes.svg";
    public const string ProxyPlot = "proxies.svg";

    /// <summary>Latencies that differ by less count as equal.</summary>
    private const double AsFast = 0.97;

    private static readonly string[] Faults = [.. Fault.All.Select(f => f.Name)];
    private static readonly string[] Writers = ["1", "8", "32"];
    private static readonly string[] Connections = [.. ProxyRace.Connections.Select(ProxyRace.Of)];
    private static readonly string[] AtRest = ["no client", "1000 clients at rest"];

    private static readonly string[] Processes =
    [
        "agent of leader", "agent of follower", "guard of leader", "guard of follower", "session proxy of leader",
        "session proxy of follower", "mysqld of leader", "mysqld of follower", "client",
    ];

    /// <summary>Writes the plots into the folder, and the report beside it: FOLDER.md.</summary>
    /// <param name="folder">Without a separator at its end.</param>
    public static void Write(string folder, IReadOnlyList<(string Name, string Value)> machine, IReadOnlyList<RawNumber> raw)
    {
        void Save(string file, string text) => File.WriteAllText(Path.Combine(folder, file), text);
        Save(GapPlot, Plot(raw, "gap", "Seconds without an acknowledged write", " s", Faults, logarithmic: true));
        Save(ReturnPlot, Plot(raw, "return", "Seconds until the old leader follows again", " s", Faults, logarithmic: true));
        Save(WritesPlot, Plot(raw, "writes", "Acknowledged inserts per second, one row a transaction", "", Writers, logarithmic: false));
        var ways = Plot(
            raw, "queries", "Queries per second, one row by its primary key", "", Connections, logarithmic: false, whose: Contender.Routes);
        Save(ProxyPlot, ways);
        var name = Path.GetFileName(folder);
        string Section(string part) => Path.Combine(folder, part) is var own && File.Exists(Path.Combine(own, RawNumbers.FileName))
            ? Fill(Template($"{part}.md"), $"{name}/{part}", MachineFacts.LoadOrDetect(own), new RawNumbers(own).All).TrimEnd()
            : "Not measured.";
        Save($"../{name}.md", Fill(Template("report.md"), name, machine, raw, Section));
    }

    public static string Template(string name) => File.ReadAllText(Path.Combine(Repository.Root, "tests/Clusters/Benchmarks", name));

    /// <summary>Throws <see cref="FormatException"/> for an unknown placeholder.</summary>
    public static string Fill(
        string template, string folder, IReadOnlyList<(string Name, string Value)> machine, IReadOnlyList<RawNumber> raw,
        Func<string, string>? section = null) =>
        Brace().Replace(Prune(template, raw), match => match.Groups[1].Value switch
        {
            "folder" => folder,
            "date" => machine.FirstOrDefault(f => f.Name == "date").Value ?? "",
            "runs" => $"{raw.Select(n => n.Run).DefaultIfEmpty(0).Max()}",
            "tuning" => string.Join('\n', Contender.GroupTuning.Select(line => "    " + line["loose_".Length..])),
            "machine-table" => Table(["", ""], machine.Select(f => (f.Name, (IEnumerable<string>)[f.Value]))),
            "comparison-table" => Comparisons(raw, Comparison.OfClusters),
            "backup-table" => Comparisons(raw, Comparison.OfBackups),
            "sizing-table" => Comparisons(raw, Comparison.OfSizing),
            "floor-table" => Table(
                ["", ""],
                Floor.Figures.Where(f => !f.In(raw).Empty).Select(f => (f.Name, (IEnumerable<string>)[f.In(raw) + f.Unit]))),
            "gap-table" => Contenders(raw, "gap", Faults, fault => fault),
            "switchover-table" => Switchovers(raw),
            "lag-table" => Lags(raw),
            "return-table" => Contenders(raw, "return", Faults, fault => fault),
            "stall-table" => Contenders(raw, "stall", Faults, fault => fault),
            "writes-table" => Contenders(raw, "writes", Writers, writers => writers == "1" ? "1 writer" : $"{writers} writers"),
            "rest-table" => Costs(raw, "rest"),
            "load-table" => Costs(raw, "load"),
            "queries-table" => Contenders(raw, "queries", Connections, of => of, Contender.Routes),
            "half-table" => Contenders(raw, "half", Connections, of => of, Contender.Routes),
            "most-table" => Contenders(raw, "most", Connections, of => of, Contender.Routes),
            "queue-table" => Contenders(raw, "queue", Connections, of => of, Contender.Routes),
            "calm-half-table" => Contenders(raw, "calm-half", Connections, of => of, Contender.Routes),
            "calm-most-table" => Contenders(raw, "calm-most", Connections, of => of, Contender.Routes),
            "effort-table" => Contenders(raw, "effort", Connections, of => of, Contender.Routes),
            "proxy-memory-table" => Contenders(raw, "memory", AtRest, of => of, Contender.Routes),
            "beside-haproxy" => BesideHaproxy(raw),
            "paced-beside-haproxy" => CompareP99(raw, "calm-most"),
            var part when BenchmarkPlan.Parts.Contains(part) => section?.Invoke(part) ?? "",
            "aws-aims-table" => Table([.. Comparison.Heads, "result"], AwsTables.Aims(raw)),
            "aws-delivered-table" =>
                Table(["", ""], Delivered.Columns.Select(of => (of, (IEnumerable<string>)[$"{Of(raw, Floor.Id, Delivered.Kind, of)}"]))),
            "aws-rate-table" or "aws-median-table" or "aws-tail-table" or "aws-behind-table" or "aws-idle-table" =>
                Contenders(raw, match.Value.Split('-')[1], [.. CommitLoads.All.Select(load => load.Name)], of => of),
            "warm-table" => Table(
                ["", "seconds until 90 %", "reads per second before", "percent of that in 5 s", "pages from the disk in 5 s", "aim"],
                AwsTables.Warm(raw)),
            "session-aims-table" => Table(SessionAims.Heads, SessionAims.Rows(raw)),
            "session-queries-table" => Contenders(raw, SessionRace.Kind, SessionRace.Loads, of => of, Contender.TlsRoutes),
            "session-effort-table" => Contenders(raw, "effort", SessionRace.Loads, of => of, Contender.TlsRoutes),
            "session-memory-table" => Contenders(raw, SessionRace.Kind, SessionRace.Memory, of => of, Contender.TlsRoutes),
            "session-switchover-table" => Table(SessionSwitchover.Heads, SessionSwitchover.Rows(raw)),
            "lost" => Lost(raw),
            "failures" => Failures(raw),
            var words => Median(raw, words),
        });

    public static Sample Of(IReadOnlyList<RawNumber> raw, string system, string kind, string of) =>
        new(raw.Where(n => n.System == system && n.Kind == kind && n.Of == of && n.Value is not null).Select(n => n.Value!.Value));

    /// <summary>Removes the template's sections about numbers that were not measured.</summary>
    private static string Prune(string template, IReadOnlyList<RawNumber> raw) => Part().Replace(
        template, part => raw.Any(n => n.Kind == part.Groups[1].Value && n.Value is not null) ? part.Groups[2].Value : "");

    private static string Plot(
        IReadOnlyList<RawNumber> raw, string kind, string title, string unit, IEnumerable<string> panels, bool logarithmic,
        IReadOnlyList<Contender>? whose = null)
    {
        var plot = new DotPlot(title, unit, logarithmic);
        foreach (var of in panels)
        {
            var name = kind != "writes" ? of : of == "1" ? "1 writer" : $"{of} writers";
            plot.Add(name, (whose ?? Contender.All).Select(c => (c, Of(raw, c.Id, kind, of))));
        }

        return plot.Draw();
    }

    /// <summary>The proxy's share of HAProxy's queries per second, and where its 99th percentile is higher.</summary>
    private static string BesideHaproxy(IReadOnlyList<RawNumber> raw)
    {
        var shares = Connections.Select(of => (Of: of, Share: Of(raw, Contender.LanPlain.Id, "proxy", of)))
            .Where(s => !s.Share.Empty).ToList();
        var listed = string.Join(", ", shares.Select(s => FormattableString.Invariant($"{100 * s.Share.Median:0} % with {s.Of}")));
        var longer = CompareP99(raw, "most");
        var queries = shares.Count == 0 ? "The agent's proxy and HAProxy were not measured side by side."
            : $"Throughput of the agent's proxy in percent of HAProxy's: {listed}.";
        return longer.Length == 0 ? queries : $"{queries}\n{longer}";
    }

    /// <summary>Where the proxy's 99th percentile is higher than HAProxy's.</summary>
    private static string CompareP99(IReadOnlyList<RawNumber> raw, string kind)
    {
        var pairs = Connections
            .Select(of => (Of: of, Own: Of(raw, Contender.OwnProxy.Id, kind, of), Other: Of(raw, Contender.Haproxy.Id, kind, of)))
            .Where(p => !p.Own.Empty && !p.Other.Empty).ToList();
        var longer = pairs.Where(p => p.Own.Median * AsFast > p.Other.Median)
            .Select(p => $"with {p.Of} ({Sample.Text(p.Own.Median)} ms, HAProxy {Sample.Text(p.Other.Median)} ms)").ToList();
        return pairs.Count == 0 ? ""
            : longer.Count == 0 ? "The proxy's 99th percentile is not higher than HAProxy's."
            : $"The proxy's 99th percentile is higher than HAProxy's {string.Join(", ", longer)}.";
    }

    private static string Comparisons(IReadOnlyList<RawNumber> raw, IEnumerable<Comparison> all) => Table(
        Comparison.Heads,
        all.Select(c => (c.Name, Cells: c.Cells(raw))).Where(line => line.Cells is not null)
            .Select(line => (line.Name, line.Cells!.AsEnumerable())));

    private static string Contenders(
        IReadOnlyList<RawNumber> raw, string kind, string[] columns, Func<string, string> name, IReadOnlyList<Contender>? whose = null) =>
        Table(
            columns.Select(name).Prepend(""),
            (whose ?? Contender.All).Select(c => (c.Name, Cells: columns.Select(of => Of(raw, c.Id, kind, of)).ToList()))
                .Where(line => line.Cells.Any(cell => !cell.Empty))
                .Select(line => (line.Name, line.Cells.Select(cell => cell.ToString()))));

    private static string Switchovers(IReadOnlyList<RawNumber> raw)
    {
        string[] kinds = ["gap", Pauses.Change, Pauses.Before, Pauses.Window];
        return Table(
            ["", "longest pause", "pause at the change", "longest pause before", "time watched"],
            from fault in Fault.All
            from contender in Contender.All
            where fault.Planned && !Of(raw, contender.Id, Pauses.Change, fault.Name).Empty
            select ($"{fault.Name}: {contender.Name}", kinds.Select(kind => Of(raw, contender.Id, kind, fault.Name).ToString())));
    }

    /// <summary>The table for a leader that was lost while its followers were behind.</summary>
    private static string Lags(IReadOnlyList<RawNumber> raw)
    {
        var kinds = new[] { "lag", "gap", "return" };
        return Table(
            ["", "lag of the best follower", "no write acknowledged", "until the old leader is back"],
            Contender.All.Select(c => (c.Name, Cells: kinds.Select(kind => Of(raw, c.Id, kind, Fault.MysqldKilledWithLag.Name)).ToList()))
                .Where(line => line.Cells.Any(cell => !cell.Empty))
                .Select(line => (line.Name, line.Cells.Select(cell => cell.ToString()))));
    }

    /// <summary>The CPU (percent of a core) and memory (MiB) of each kind of process.</summary>
    private static string Costs(IReadOnlyList<RawNumber> raw, string when)
    {
        string Cell(Contender contender, string process)
        {
            var (cpu, memory) = (Of(raw, contender.Id, "cpu", $"{when}, {process}"), Of(raw, contender.Id, "memory", $"{when}, {process}"));
            return cpu.Empty ? "–" : $"{Sample.Text(Math.Round(cpu.Median, 1))} %, {Sample.Text(Math.Round(memory.Median))} MiB";
        }

        bool Measured(Contender contender) =>
            raw.Any(n => n.System == contender.Id && n.Value is not null && n.Of.StartsWith(when, StringComparison.Ordinal));
        var measured = Contender.All.Where(Measured).ToList();
        return Table(
            measured.Select(c => c.Name).Prepend("CPU in percent of one core, resident memory"),
            Processes.Select(process => (process, Cells: measured.Select(c => Cell(c, process)).ToList()))
                .Where(line => line.Cells.Any(cell => cell != "–"))
                .Select(line => (line.process, line.Cells.AsEnumerable())));
    }

    private static string Lost(IReadOnlyList<RawNumber> raw)
    {
        var all = raw.Where(n => n is { Kind: "lost", Value: not null }).ToList();
        var lost = all.Where(n => n.Value > 0).ToList();
        return lost.Count == 0
            ? $"In none of {all.Count} events did the new leader lack an acknowledged row."
            : "Acknowledged rows that the new leader did not have: "
                + string.Join("; ", lost.Select(n => $"{n.System}, {n.Of}, run {n.Run}: {n.Value}")) + ".";
    }

    /// <summary>Lists the measurements that failed and did not succeed on a retry.</summary>
    private static string Failures(IReadOnlyList<RawNumber> raw)
    {
        var measured = raw.Where(n => n.Value is not null).Select(n => n with { Value = null, Note = "" }).ToHashSet();
        var failed = raw.Where(n => n.Value is null && !measured.Contains(n with { Note = "" })).ToList();
        return failed.Count == 0
            ? "All measurements were completed."
            : "Some measurements failed: "
                + string.Join("; ", failed.Select(n => $"{n.System}, {n.Kind} {n.Of}, run {n.Run}: {n.Note}")) + ".";
    }

    private static string Median(IReadOnlyList<RawNumber> raw, string words)
    {
        var parts = words.Split(' ', 3);
        if (parts.Length != 3 || !Contender.All.Concat(Contender.Routes).Select(c => c.Id).Append(WarmLeader.Id).Contains(parts[1]))
        {
            throw new FormatException($"{{{words}}} names nothing that is measured");
        }

        var sample = Of(raw, parts[1], parts[0], parts[2]);
        return sample.Empty ? "–" : Sample.Text(sample.Median);
    }

    private static string Table(IEnumerable<string> heads, IEnumerable<(string Name, IEnumerable<string> Cells)> lines)
    {
        var columns = heads.ToList();
        var text = new StringBuilder($"| {string.Join(" | ", columns)} |\n|{string.Concat(columns.Select(_ => " --- |"))}");
        foreach (var (name, cells) in lines)
        {
            _ = text.Append($"\n| {name} | {string.Join(" | ", cells)} |");
        }

        return text.ToString();
    }

    [GeneratedRegex(@"^\{if ([a-z ]+)\}\n(.*?)^\{end\}\n", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Part();

    [GeneratedRegex(@"\{([a-z][^{}\n]*)\}")]
    private static partial Regex Brace();
}
