using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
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

/// <summary>What the judge had at a time when nobody wrote.</summary>
/// <param name="Situation">Which region was the primary, and what the other one did.</param>
internal sealed record Moment(DateTimeOffset Time, string Situation, List<string> Contents);

/// <summary>Two regions, their judge, and what an operator knows about them. It records each command.</summary>
internal sealed partial class Year(Action<string> say) : IAsyncDisposable
{
    private const int Refused = 4;

    public static readonly ClientAccount Writer = new("writer", "Writes-all-year-1");

    private readonly TemporaryDirectory _home = new();
    private int _lastNumber;

    public Region Primary { get; private set; } = new("127.0.6.11");

    public Region Other { get; private set; } = new("127.0.6.21");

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

    public void ExchangeRoles() => (Primary, Other) = (Other, Primary);

    public async Task BeginAsync(int nodes)
    {
        await DownAsync();
        _ = Directory.CreateDirectory(Backups);
        await UpAsync(Primary, nodes, "--backup");
        Named = Primary;
        Application = Primary.Account;
        Logins.Add(Application);
        await Judge.StartAsync(Application);
        _ = await RunAsync(Primary, "backup", "now", "--queue");
    }

    public async Task UpAsync(Region region, int nodes, string placeOption)
    {
        var place = Directory.CreateSymbolicLink(PathToBackups(region), Backups).FullName;
        _ = await RunAsync(
            region, "up", "--nodes", $"{nodes}", "--timing", Region.Timing, "--mysqld", Programs.Mysql840!, placeOption, place);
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
        say($"FOUND {check}: {what}");
        _ = Findings.TryAdd(check, what);
    }

    public void Compare(string check, List<string> expected, List<string> found)
    {
        if (!expected.SequenceEqual(found))
        {
            Found(check, $"only the judge has: {Few(expected.Except(found))}; only the product has: {Few(found.Except(expected))}");
        }

        static string Few(IEnumerable<string> lines) => string.Join(" | ", lines.Take(5));
    }

    /// <summary>Runs statements on the primary and on the judge.</summary>
    public async Task SqlAsync(string sql)
    {
        Note($"{sql};");
        await Primary.DoAsync(sql);
        await JudgeSqlAsync(sql);
    }

    public async Task JudgeSqlAsync(string sql)
    {
        await using var judge = await PlainJudge.ConnectAsync(Application);
        await judge.ExecuteAsync(sql);
    }

    public Task<(int Exit, string Output, string Errors)> TryAsync(Region region, params string[] words)
    {
        Note($"./sandbox {string.Join(' ', words)} --base-ip {region.Place.BaseIp}");
        return region.TryAsync(words);
    }

    /// <summary>Runs a command as an operator would: after a refusal, runs the commands that it advises, and tries again.</summary>
    public async Task<string> RunAsync(Region region, params string[] words)
    {
        const int Attempts = 12;
        for (var attempt = 1; ; attempt++)
        {
            var (exit, output, errors) = await TryAsync(region, words);
            if (exit == 0)
            {
                return output;
            }

            var said = $"./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}";
            say($"  {said.TrimEnd()}");
            Assert.True(exit == Refused && attempt < Attempts, said);
            await FollowAdviceAsync(output + errors);
        }
    }

    private async Task FollowAdviceAsync(string text)
    {
        foreach (var advice in Advice().Matches(text).DistinctBy(match => match.Value))
        {
            var region = advice.Groups["side"].Value == "primary" ? Primary : Other;
            var (exit, output, errors) = await TryAsync(region, advice.Groups["command"].Value.Split(' '));
            say($"  ended with {exit}: {output}{errors}".TrimEnd());
        }

        await Task.Delay(TimeSpan.FromSeconds(5));
    }

    /// <summary>Returns when the standby has all that the primary has committed until now.</summary>
    public async Task UntilStandbyHasAllAsync()
    {
        var now = DateTimeOffset.UtcNow;
        await Other.UntilViewAsync(
            "the standby has the commits",
            view => view.Standby is { Phase: StandbyPhase.Following, Standbys: [var own] } && own.Until > now);
    }

    public async ValueTask DisposeAsync()
    {
        await (Writers?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Judge.DisposeAsync();
        await DownAsync();
        _home.Dispose();
    }

    private async Task DownAsync() =>
        await Task.WhenAll(new[] { Primary, Other }.Where(region => region.Nodes.Count > 0).Select(region => region.RunAsync("down")));

    [GeneratedRegex("'(?:mysqlha|\\S*sandbox) (?<command>(?:backup|standby recopy|restart-mysqld)[^']*)' on the (?<side>primary|standby)")]
    private static partial Regex Advice();
}
