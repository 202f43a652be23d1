using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Fixtures.GeneratedRights;

/// <summary>
/// Procedures that name some of <see cref="DrawnAccounts.Schemas"/>, and use the names of others as aliases. Each also runs any statement
/// that it is given. Its definer has rights only in the schemas that it names, so a server that runs the script as it is can judge.
/// </summary>
internal sealed class DrawnCode
{
    public const string Home = "coded";

    private static readonly int[] Denied = [1044, 1142, 1143, 1227, 1370];

    /// <summary>S is a schema that the statement names, and A an alias.</summary>
    private static readonly string[] Forms =
    [
        "DO (SELECT COUNT(A.a) FROM S.t A)", "DO (SELECT COUNT(A.a) AS S FROM own A, `S` . t WHERE A.a LIKE A.a)",
        "DO (SELECT COUNT(S.a) FROM (own A JOIN (S.t AS S) ON (A.a = S.a)) ORDER BY A.a, A.a)", "DO (SELECT COUNT(S.t.a) FROM S.t)",
        "UPDATE own A, S.t SET A.a = REPLACE(A.a, A.a, '') WHERE EXTRACT(DAY FROM A.a) = 0", "CALL S.p()",
        "INSERT S.t (id) SELECT A.a FROM own A ON DUPLICATE KEY UPDATE b = A.a, id = A.a", "DELETE FROM S.t /* FROM A.t */",
        "PREPARE s FROM 'DO (SELECT COUNT(A.a) FROM S.t A)'; EXECUTE s",
    ];

    private readonly List<int> _seeds;

    public DrawnCode(IEnumerable<int> seeds)
    {
        _seeds = [.. seeds];
        foreach (var seed in _seeds)
        {
            var random = new Random(seed);
            var schemas = DrawnAccounts.Schemas.ToArray();
            random.Shuffle(schemas);
            var named = schemas[..random.Next(3)];
            var body = named.Select(schema => Regex.Replace(
                Forms[random.Next(Forms.Length)], @"\b[SA]\b", name => name.Value == "S" ? schema : schemas[^1]));
            Accounts.AddRange(named.Append(Home).Select(s => $"GRANT ALL ON {s}.* TO coder{seed}").Prepend($"CREATE USER coder{seed}"));
            Objects.Add($"CREATE DEFINER = coder{seed} PROCEDURE p{seed}(q TEXT) BEGIN {string.Concat(body.Select(one => $"{one}; "))}"
                + "SET @q = q; PREPARE s FROM @q; EXECUTE s; END");
        }
    }

    public List<string> Accounts { get; } = [];

    public List<string> Objects { get; } = [$"CREATE SCHEMA {Home}", $"USE {Home}", "CREATE TABLE own (a INT PRIMARY KEY)"];

    public string Dump => $"DELIMITER //\n{string.Concat(Objects.Select(statement => $"{statement}//\n"))}";

    /// <summary>What the procedures in this schema may do.</summary>
    public async Task<List<string>> ProbeAsync(DbConnection caller, string schema)
    {
        string[] probes =
        [
            "DO 1", "DELETE FROM own", $"ALTER USER {DrawnAccounts.Sink} ACCOUNT LOCK", "DO (SELECT COUNT(*) FROM mysql.user)",
            .. DrawnAccounts.Schemas.Select(other => $"DELETE FROM {other}.t"),
        ];
        var allowed = new List<string>();
        foreach (var (seed, probe) in _seeds.SelectMany(seed => probes.Select(probe => (seed, probe))))
        {
            try
            {
                await caller.ExecuteAsync($"CALL {schema}.p{seed}('{probe}')");
                allowed.Add($"p{seed}: {probe}");
            }
            catch (DbException e) when (Denied.Contains(MysqlDriver.ErrorNumber(e)) && probe != probes[0])
            {
                // The first probe runs only what the procedure names.
            }
        }

        return allowed;
    }
}
