namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>
/// The seeded statements of one writer, in schemas of its own. Each step is one commit. A sequence of steps is valid wherever the previous
/// one was interrupted. A write that is lost, repeated or reordered leaves other rows.
/// </summary>
internal sealed class WriterScript(int number, int seed)
{
    public const int Count = 4;

    private readonly Random _random = new(seed);
    private readonly string _db = $"writer{number}";
    private readonly string _extra = $"writer{number}extra";
    private long _id;

    public bool UsesXa => number == 1;

    public IReadOnlyList<string> Schemas => UsesDdl ? [_db, _extra] : [_db];

    public string Creation =>
        $"""
        CREATE DATABASE {_db};
        CREATE TABLE {_db}.chained (id INT PRIMARY KEY, v BIGINT NOT NULL);
        INSERT {_db}.chained VALUES (0, 1), (1, 2), (2, 3);
        CREATE TABLE {_db}.keyless (v BIGINT);
        CREATE TABLE {_db}.parent (id BIGINT PRIMARY KEY);
        CREATE TABLE {_db}.child (id BIGINT PRIMARY KEY, parent BIGINT,
          FOREIGN KEY (parent) REFERENCES {_db}.parent (id) ON DELETE CASCADE ON UPDATE CASCADE)
        """;

    /// <summary>Deletes rows that have been compared, so that the data stays small.</summary>
    public string Trimming => $"BEGIN; DELETE FROM {_db}.keyless; DELETE FROM {_db}.parent; COMMIT";

    private bool UsesDdl => number == 0;

    private string Update => $"UPDATE {_db}.chained SET v = (v * 31 + {_id}) % 1000000007 WHERE id = {_id % 3}";

    private string Insert => $"INSERT {_db}.keyless SELECT SUM(v) FROM {_db}.chained";

    /// <summary>The name of an XA transaction. XA RECOVER shows the id as formatID.</summary>
    public static string Xid(long id) => $"'x{id}', '', {id}";

    /// <param name="maySync">Allows DDL that syncs the redo log. It is rare, so that most cuts take commits from InnoDB.</param>
    public string[] Next(bool maySync)
    {
        _id++;
        return _random.Next(100) switch
        {
            < 3 when UsesDdl && maySync => Definition(),
            < 8 when UsesDdl && maySync => [WithoutEffect()],
            < 25 when UsesXa => Branch(),
            _ => [Write()],
        };
    }

    private string Write() => _random.Next(8) switch
    {
        0 or 1 => Update,
        2 => Insert,
        3 => $"BEGIN; {Update}; {Insert}; COMMIT",
        4 => $"DELETE FROM {_db}.parent ORDER BY id LIMIT 1",
        5 => $"UPDATE {_db}.parent SET id = {_id} ORDER BY id LIMIT 1",
        _ => $"BEGIN; INSERT {_db}.parent VALUES ({_id}); INSERT {_db}.child VALUES ({_id}, {_id}), (-{_id}, {_id}); COMMIT",
    };

    private string[] Branch()
    {
        var xid = Xid(_id);
        var work = $"XA START {xid}; {Update}; {Insert}; XA END {xid}";
        return _random.Next(3) switch
        {
            0 => [$"{work}; XA PREPARE {xid}", $"XA COMMIT {xid}"],
            1 => [$"{work}; XA PREPARE {xid}", $"XA ROLLBACK {xid}"],
            _ => [$"{work}; XA COMMIT {xid} ONE PHASE"],
        };
    }

    private string WithoutEffect() => _random.Next(3) switch
    {
        0 => $"DROP TABLE IF EXISTS {_db}.missing",
        1 => $"CREATE TABLE IF NOT EXISTS {_db}.keyless (v BIGINT)",
        _ => $"CREATE DATABASE IF NOT EXISTS {_db}",
    };

    /// <summary>The second DROP changes nothing, so InnoDB lacks its GTID. To replay it would drop what is created after it.</summary>
    private string[] Definition()
    {
        var dropTable = $"DROP TABLE IF EXISTS {_db}.renewed";
        var dropSchema = $"DROP DATABASE IF EXISTS {_extra}";
        string[] Fill(string table) => [$"CREATE TABLE {table} (id BIGINT PRIMARY KEY)", $"INSERT {table} VALUES ({_id})"];
        return _random.Next(6) switch
        {
            0 => [dropTable, dropTable, .. Fill($"{_db}.renewed")],
            1 => [dropTable, .. Fill($"{_db}.renewed"), $"ALTER TABLE {_db}.renewed ADD v BIGINT DEFAULT {_id}"],
            2 => [$"DROP TABLE IF EXISTS {_db}.copied", $"CREATE TABLE {_db}.copied SELECT * FROM {_db}.chained"],
            3 => [dropSchema, dropSchema, $"CREATE DATABASE {_extra}", .. Fill($"{_extra}.t")],
            4 => [Insert, $"ANALYZE TABLE {_db}.chained"],
            _ => [Insert, $"OPTIMIZE TABLE {_db}.keyless"],
        };
    }
}
