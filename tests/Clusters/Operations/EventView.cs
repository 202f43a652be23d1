using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>The states of a server's events, and their effects: every second, each one leaves its mark if it is missing.</summary>
/// <param name="States">Each event's name, whether it is on, and its start in UTC.</param>
/// <param name="Marks">The names of those that have run since their marks were removed.</param>
internal sealed record EventView(List<string> States, List<string> Marks)
{
    public const string Schema = "jobs";

    /// <summary>An event that is wrongly on leaves its mark within this time.</summary>
    private static readonly TimeSpan TwoRuns = TimeSpan.FromSeconds(2);

    /// <summary>For a new leader to enable its events, and for them to run.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public List<string> Names => States.ConvertAll(state => state.Split(' ')[0]);

    public List<string> Off => [.. States.Select(state => state.Split(' ')).Where(words => words[1] == "off").Select(words => words[0])];

    public static async Task<EventView> ReadAsync(DbConnection connection) => new(
        await Region.QueryAsync(
            connection,
            "SELECT EVENT_NAME, IF(STATUS = 'ENABLED', 'on', 'off'), CONCAT(CONVERT_TZ(STARTS, TIME_ZONE, '+00:00'))"
                + $" FROM information_schema.EVENTS WHERE EVENT_SCHEMA = '{Schema}' ORDER BY 1"),
        await Region.QueryAsync(connection, $"SELECT name FROM {Schema}.marks ORDER BY 1"));

    /// <summary>Reads when each event that is on has run.</summary>
    public static Task<EventView> AfterRunsAsync(DbConnection connection) => Eventually.ReadAsync(
        "the judge's events run", () => ReadAsync(connection), view => !view.Names.Except(view.Off).Except(view.Marks).Any(),
        every: TimeSpan.FromMilliseconds(100));

    /// <summary>The statement that removes all marks but those of these events.</summary>
    public static string RemoveMarks(IEnumerable<string> except) =>
        $"DELETE FROM {Schema}.marks WHERE name NOT IN ({string.Join(", ", except.Append("").Select(Sql.Quoted))})";

    /// <summary>Reports how the product's events differ from these.</summary>
    /// <param name="removed">The <see cref="Stopwatch"/>'s time at which the product's marks were removed.</param>
    public async Task CompareAsync(Year year, string where, DbConnection product, long removed)
    {
        var found = this;
        var effects = $"events that have run {where}";
        var patience = year.Findings.ContainsKey(effects) ? TimeSpan.Zero : Patience;
        _ = await Eventually.HoldsInTimeAsync(IsSettledAsync, patience.TotalSeconds, every: TimeSpan.FromMilliseconds(200));
        year.Compare($"events' states {where}", States, found.States);
        year.Compare(effects, Marks, found.Marks);

        async Task<bool> IsSettledAsync()
        {
            var hadTime = Stopwatch.GetElapsedTime(removed) > TwoRuns;
            found = await ReadAsync(product);
            return hadTime && !Marks.Except(found.Marks).Any();
        }
    }
}
