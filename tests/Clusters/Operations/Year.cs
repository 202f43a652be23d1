using System.Diagnostics;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>The role of the region that is not the primary.</summary>
internal enum OtherRegion
{
    Absent,
    Follows,
    Lost,
}

/// <summary>Two regions, their judge, and what an operator knows about them. It records each command.</summary>
internal sealed partial class Year(Action<string> say) : IAsyncDisposable
{
    private const int Refused = 4;

    public static readonly ClientAccount Writer = new("writer", "Writes-all-year-1");

    /// <summary>For a command that is refused until something has happened, such as a comparison or a base copy.</summary>
    private static readonly TimeSpan RefusalsLast = TimeSpan.FromMinutes(2);

    private readonly TemporaryDirectory _home = new();
    private int _lastNumber;
    private int _machines;

    public Region Primary { get; private set; } = new("127.0.6.11");

    public Region Other { get; private set; } = new("127.0.6.21");

    /// <summary>Exists only while a restore is checked.</summary>
    public Region Restore { get; } = new("127.0.6.31");

    /// <summary>The machine at each address of a node.</summary>
    public Dictionary<string, Machine> Machines { get; } = [];

    /// <summary>The region to which the application's name points.</summary>
    public Region? Named { get; set; }

    public OtherRegion OtherRole { get; set; }

    public PlainJudge Judge { get; } = new();

    /// <summary>Null: the application's schema does not exist yet.</summary>
    public PooledWriters? Writers { get; private set; }

    /// <summary>The application's account, as the judge has it.</summary>
    public ClientAccount Application { get; set; } = new("", "");

    /// <summary>Each password that an account has ever had.</summary>
    public List<ClientAccount> Logins { get; } = [];

    public bool RotationIsOpen { get; set; }

    /// <summary>The settings that were set, each with the judge's value before.</summary>
    public SortedDictionary<string, string> Defaults { get; } = new(StringComparer.Ordinal);

    public HashSet<Region> Upgraded { get; } = [];

    public List<Moment> Moments { get; } = [];

    /// <summary>The events that were off at the last comparison.</summary>
    public List<string> EventsOff { get; set; } = [];

    /// <summary>When the rows of a table were numbered.</summary>
    public Dictionary<string, DateTimeOffset> Numbered { get; } = [];

    /// <summary>A situation whose moment was restored, and the primary at the time of the restore.</summary>
    public HashSet<(string Situation, Region Primary)> Restored { get; } = [];

    /// <summary>The product has reported the commits after this time as lost; null: none since the last comparison.</summary>
    public DateTimeOffset? LostAfter { get; set; }

    public List<string> Commands { get; } = [];

    /// <summary>The first failure of each check.</summary>
    public Dictionary<string, string> Findings { get; } = [];

    public string Backups => _home.File("backups");

    /// <summary>The regions that run.</summary>
    public Region[] Running => OtherRole == OtherRegion.Follows ? [Primary, Other] : [Primary];

    public string NewName(string prefix) => $"{prefix}{++_lastNumber}";

    public string NewPath(string prefix) => _home.File(NewName(prefix));

    /// <summary>Each region reaches the backups by a symbolic link of its own, which can be removed.</summary>
    public string PathToBackups(Region region) => _home.File(region.Place.BaseIp);

    /// <summary>Creates that link, and returns it.</summary>
    public string ReachBackups(Region region) => Directory.CreateSymbolicLink(PathToBackups(region), Backups).FullName;

    public Machine NewMachine() => Machine.All[_machines++ % Machine.All.Count];

    public Machine MachineOf(string host) => Machines.TryGetValue(host, out var known) ? known : Machines[host] = NewMachine();

    public void ExchangeRoles() => (Primary, Other) = (Other, Primary);

    /// <summary>Starts the nodes one by one, because 'up' would give them the same environment, and write agent.yaml anew.</summary>
    public async Task BeginAsync(int nodes)
    {
        await SandboxProgram.BuildAsync();
        await DownAsync();
        _ = Directory.CreateDirectory(Backups);
        Note($"{Primary} gets {nodes} nodes with backups, and {string.Join(' ', PlainJudge.FileSettings)} in agent.yaml");
        Primary.Place.Prepare(new SandboxSettings(nodes, Region.Timing, Programs.Mysql840!, Backup: ReachBackups(Primary)));
        var settings = PlainJudge.FileSettings.Select(setting => $"  {setting.Replace("=", ": ", StringComparison.Ordinal)}");
        foreach (var node in Primary.Nodes)
        {
            await File.AppendAllLinesAsync(node.ConfigFile, settings.Prepend("settings:"));
        }

        await StartAsync(Primary);
        await Primary.UntilWholeAsync();
        _ = await RunAsync(Primary, "wait");
        await Primary.UntilAsync("the application has its account", () => Task.FromResult(Primary.Account.User != ""));
        Named = Primary;
        Application = Primary.Account;
        Logins.Add(Application);
        await using var leader = await Primary.ConnectAsync();
        var founder = await Machine.WithZoneOfAsync(leader, [.. Machines.Values]);
        Note($"the cluster has begun in {founder.Zone}");
        await Judge.StartAsync(Application, founder);
        _ = await RunAsync(Primary, "backup", "now", "--queue");
    }

    public async Task StartAsync(Region region)
    {
        foreach (var node in region.Nodes)
        {
            await StartAsync(region, node);
        }
    }

    public Task StartAsync(Region region, ClusterNode node) => RunOnAsync(MachineOf(node.Host), region, "start", node.Name, "--no-wait");

    /// <summary>Restarts the servers if they have settings that need it.</summary>
    public async Task RestartIfPendingAsync(Region region)
    {
        var view = await region.ViewAsync();
        if (view.Configuration?.Members.Any(member => !member.PendingRestart.IsEmpty) == true)
        {
            string[] how = region.Nodes.Count > 1 ? ["--rolling"] : ["1", "--interrupt-writes", "--yes"];
            _ = await RunAsync(region, ["restart-mysqld", .. how]);
            await region.UntilWholeAsync();
        }
    }

    public void OpenApplication()
    {
        Logins.Add(Writer);
        Writers = new PooledWriters(() => Named!);
    }

    public void Note(string command)
    {
        Commands.Add(command);
        say($"  {command}");
    }

    public void Found(string check, string what)
    {
        if (Findings.TryAdd(check, what))
        {
            say($"FOUND {check}: {what}");
        }
    }

    public void Compare(string check, List<string> expected, List<string> found)
    {
        if (!expected.SequenceEqual(found))
        {
            Found(check, $"only the judge has: {Few(expected.Except(found))}; only the product has: {Few(found.Except(expected))}");
        }

        static string Few(IEnumerable<string> lines) => string.Join(" | ", lines.Take(5));
    }

    /// <summary>Runs statements on the judge, and then on the primary. It returns as soon as they are acknowledged there.</summary>
    public async Task SqlAsync(string sql, int port = ClusterNode.LeaderPort)
    {
        Note(port == ClusterNode.LeaderPort ? $"{sql};" : $"on port {port}: {sql};");
        await JudgeSqlAsync(sql);
        await using var connection = await Primary.ConnectAsync(Primary.Nodes[0], port);
        _ = await SqlClient.DoAsync(connection, sql, within: 300);
    }

    public async Task JudgeSqlAsync(string sql)
    {
        await using var judge = await PlainJudge.ConnectAsync(Application);
        await judge.ExecuteAsync(sql);
    }

    public Task<(int Exit, string Output, string Errors)> TryAsync(Region region, params string[] words) =>
        TryOnAsync(Machine.OfOperator, region, words);

    /// <summary>The agents that the command starts run on the same machine.</summary>
    public async Task<(int Exit, string Output, string Errors)> TryOnAsync(Machine machine, Region region, params string[] words)
    {
        Note($"{(machine == Machine.OfOperator ? "" : $"{machine} ")}./sandbox {string.Join(' ', words)} --base-ip {region.Place.BaseIp}");

        // Otherwise the script would sort the sources in each locale, take them for changed, and build again.
        var variables = new Dictionary<string, string>(machine.Variables) { [TestedAgent.Variable] = TestedAgent.OfSandbox };
        var (exit, output, errors) = await SandboxProgram.TryAtAsync(region.Place.BaseIp, words, region.CommandSeconds, variables);
        return (exit, output, MissingLocale().Replace(errors, ""));
    }

    public Task<string> RunAsync(Region region, params string[] words) => RunAsync(Machine.OfOperator, region, words, heed: null);

    /// <param name="heed">Gets each refusal, for advice that is no command.</param>
    public Task<string> RunAsync(Region region, string[] words, Func<string, Task> heed) =>
        RunAsync(Machine.OfOperator, region, words, heed);

    public Task RunOnAsync(Machine machine, Region region, params string[] words) => RunAsync(machine, region, words, heed: null);

    /// <summary>Runs a command as an operator would: after a refusal, runs the commands that it advises, and tries again.</summary>
    private async Task<string> RunAsync(Machine machine, Region region, string[] words, Func<string, Task>? heed)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var (exit, output, errors) = await TryOnAsync(machine, region, words);
            if (exit == 0)
            {
                return output;
            }

            var said = $"./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}";
            say($"  {said.TrimEnd()}");
            Assert.True(exit == Refused && clock.Elapsed < RefusalsLast, said);
            await (heed?.Invoke(output + errors) ?? Task.CompletedTask);
            clock.Stop();
            await FollowAdviceAsync(region, output + errors);
            clock.Start();
            await Task.Delay(TimeSpan.FromSeconds(3));
        }
    }

    /// <param name="asked">Gets the commands that name no side.</param>
    private async Task FollowAdviceAsync(Region asked, string text)
    {
        foreach (var advice in Advice().Matches(text).DistinctBy(match => match.Value))
        {
            var region = advice.Groups["side"].Value switch { "primary" => Primary, "standby" => Other, _ => asked };
            string[] words = [.. advice.Groups["word"].Captures.Select(word => word.Value.Replace("'", "", StringComparison.Ordinal))];
            if (words[0] == "restart-mysqld")
            {
                await RestartIfPendingAsync(region);
                continue;
            }

            var (exit, output, errors) = await TryAsync(region, words);
            say($"  ended with {exit}: {output}{errors}".TrimEnd());
            if (words[0] == "config" && output.Contains("restart-mysqld", StringComparison.Ordinal))
            {
                await RestartIfPendingAsync(region);
            }
        }
    }

    /// <summary>Returns when the standby has all that the primary has committed until now.</summary>
    public async Task UntilStandbyHasAllAsync()
    {
        var now = DateTimeOffset.UtcNow;
        await Other.UntilAsync("the standby has the commits", async () =>
            (await Other.ViewAsync()).Standby is { Phase: StandbyPhase.Following, Standbys: [var own] } && own.Until > now);
    }

    public async ValueTask DisposeAsync()
    {
        await (Writers?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Judge.DisposeAsync();
        await DownAsync();
        _home.Dispose();
    }

    private async Task DownAsync() => await Task.WhenAll(
        new[] { Primary, Other, Restore }.Where(region => region.Nodes.Count > 0).Select(region => region.RunAsync("down", "--yes")));

    [GeneratedRegex(@".*warning: setlocale.*\n")]
    private static partial Regex MissingLocale();

    /// <summary>A command in quotes. A setting in it, or its value, may have quotes of its own.</summary>
    [GeneratedRegex(
        @"'(?:mysqlha|\S*sandbox)(?= (?:backup|standby recopy|restart-mysqld|config set '?\w+=))"
        + @"(?: (?<word>'\w+=[^']*'|\w+='[^']*'|[^ ']+))+'(?: on the (?<side>primary|standby))?")]
    private static partial Regex Advice();
}
