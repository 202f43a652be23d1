using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Fixtures.Repairs;

/// <summary>Chains of three tables with each action of a foreign key, across two schemas and with odd names.</summary>
internal sealed class RelatedTables
{
    public const string Drop = $"DROP SCHEMA IF EXISTS {Below}; DROP SCHEMA IF EXISTS {Above}";

    private const string Above = "`keys.above`";
    private const string Below = "`keys bé-low`";
    private const int Writers = 6;
    private const int MaxRounds = 20;
    private const int RowIsReferenced = 1451;

    private static readonly string[] Actions =
        ["DELETE CASCADE", "DELETE SET NULL", "DELETE RESTRICT", "UPDATE CASCADE", "UPDATE SET NULL", "UPDATE RESTRICT"];

    private int _rounds;

    public static IReadOnlyList<Chain> Chains { get; } = [.. Actions.Concat(Actions).Select((action, i) => new Chain(action, i))];

    public static string Create => $"CREATE SCHEMA {Above}; CREATE SCHEMA {Below}; {string.Concat(Chains.Select(c => c.Create))}";

    /// <summary>A query whose only value names the chains that have rows without a parent. Empty: there are none.</summary>
    public static string Orphans => $"SELECT CONCAT_WS(', ', {string.Join(", ", Chains.Select(c => c.Orphans))})";

    /// <summary>Changes each parent from several connections at once. The transactions overlap, so appliers run them at once too.</summary>
    public async Task ChangeParentsAsync(Func<Task<DbConnection>> connect)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(_rounds, MaxRounds);
        var first = (_rounds++ * Writers) + 1;
        var writers = await Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => connect()));
        try
        {
            foreach (var chain in Chains)
            {
                // Every other row stays, so that no writer waits for the gap lock of another.
                await Task.WhenAll(writers.Select((writer, i) => ChangeAsync(writer, chain, (first + i) * 10)));
                await Task.WhenAll(writers.Select(writer => writer.ExecuteAsync("COMMIT")));
            }
        }
        finally
        {
            Array.ForEach(writers, writer => writer.Dispose());
        }
    }

    private static async Task ChangeAsync(DbConnection writer, Chain chain, int id)
    {
        try
        {
            await writer.ExecuteAsync($"BEGIN; {chain.Change} WHERE id = {id}");
        }
        catch (DbException e) when (chain.Restricts && MysqlDriver.ErrorNumber(e) == RowIsReferenced)
        {
            // A change that is wrongly accepted leaves an orphan.
        }
    }

    internal sealed record Chain(string Action, int Number)
    {
        public string Parent => $"{Above}.`P``'?/{Number}`";

        public string Child => $"{Below}.`ж;@{Number}`";

        public bool Restricts => Action.EndsWith("RESTRICT", StringComparison.Ordinal);

        public string Change =>
            Action.StartsWith("DELETE", StringComparison.Ordinal) ? $"DELETE FROM {Parent}" : $"UPDATE {Parent} SET id = id + 1";

        public string Create =>
            $"""
            CREATE TABLE {Parent} (id INT PRIMARY KEY);
            CREATE TABLE {Child} (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES {Parent} (id) ON {Action});
            CREATE TABLE {Grandchild} (up INT PRIMARY KEY, FOREIGN KEY (up) REFERENCES {Child} (id) ON DELETE CASCADE);
            INSERT {Parent} SELECT n * 5 FROM {PlantedDifference.Numbers(2 * Writers * MaxRounds)};
            INSERT {Child} SELECT id, id FROM {Parent};
            INSERT {Grandchild} SELECT id FROM {Child};
            """;

        public string Orphans => $"CONCAT('ON {Action}: ', NULLIF({Count(Child, Parent)} + {Count(Grandchild, Child)}, 0))";

        private string Grandchild => $"{Below}.`{Number}`";

        private static string Count(string child, string parent) =>
            $"(SELECT COUNT(*) FROM {child} WHERE up NOT IN (SELECT id FROM {parent}))";
    }
}
