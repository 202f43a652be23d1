namespace MySqlHa.Tests.Servers.Backups.Undoing;

/// <summary>Draws a schema, and good and bad transactions on it. The good ones write constants by key, each constant once.</summary>
internal sealed class GeneratedDeploy
{
    /// <summary>A bad transaction adds this to a key, so the rest names the row.</summary>
    public const int Moved = 1000;

    private const int Rows = 30;

    private readonly Random _random;
    private readonly string _rule;
    private readonly string _trigger;

    /// <summary>Otherwise a cascade or trigger would refuse nearly every deploy.</summary>
    private readonly bool _onlyUpdates;
    private int _constant = 100;

    public GeneratedDeploy(int seed)
    {
        _random = new Random(seed);
        Name = $"deploy{seed}";
        _rule = Pick("", "", "RESTRICT", "RESTRICT", "CASCADE", "SET NULL");
        _trigger = Pick("", "", "", "", "", "INSERT", "UPDATE", "DELETE");
        _onlyUpdates = MayBeRefused && _random.Next(3) > 0;
        IsApart = _random.Next(4) == 0;
        var key = Pick("PRIMARY KEY (id)", "PRIMARY KEY (id, region)", "UNIQUE (id)");
        var foreign = _rule == "" ? "" : $", FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE {_rule}";
        const string Common = "id INT NOT NULL, region VARCHAR(9) NOT NULL DEFAULT 'süd', seen INT DEFAULT 0,"
            + " at TIMESTAMP(6) NULL ON UPDATE CURRENT_TIMESTAMP(6)";
        var all = Enumerable.Range(1, Rows).ToList();
        Setup =
        [
            $"CREATE DATABASE {Name} CHARSET utf8mb4", $"USE {Name}",
            $"CREATE TABLE customers ({Common}, mail INT UNIQUE, plan VARCHAR(20), score DECIMAL(9, 2), doc JSON,"
                + $" twice INT AS (score * 2) {Pick("STORED", "VIRTUAL")}, {Pick("PRIMARY KEY (id)", "UNIQUE (id)")})",
            $"CREATE TABLE orders ({Common}, customer INT, plan TEXT CHARSET latin1, score DOUBLE, doc JSON, {key}{foreign})",
            "CREATE TABLE audit (id INT, at TIMESTAMP(6))",
            $"INSERT customers (id, mail, plan, score) VALUES {string.Join(", ", all.Select(n => $"({n}, {n}, 'p{n}', {n})"))}",
            $"INSERT orders (id, customer, plan, score) VALUES {string.Join(", ", all.Select(n => $"({n}, {(n + 1) / 2}, 'é{n}', {n})"))}",
            _trigger == "" ? "DO 0" : $"CREATE TRIGGER noted AFTER {_trigger} ON orders FOR EACH ROW"
                + $" INSERT audit VALUES ({(_trigger == "DELETE" ? "OLD" : "NEW")}.id, NOW(6))",
        ];
    }

    public string Name { get; }

    public string[] Setup { get; }

    /// <summary>The good transactions write only a column that the bad ones leave alone, so there is no conflict.</summary>
    public bool IsApart { get; }

    public bool HasForeignKey => _rule != "";

    public bool MayBeRefused => _trigger != "" || _rule is "CASCADE" or "SET NULL";

    public IEnumerable<(bool IsGood, List<(string Sql, string Row)> Statements)> Transactions()
    {
        for (var n = 0; n < 40; n++)
        {
            var isGood = _random.Next(3) > 0;
            yield return (isGood, [.. Enumerable.Range(0, _random.Next(1, isGood ? 3 : 4)).Select(_ => isGood ? Good() : (Bad(), ""))]);
        }
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private (string Sql, string Row) Good()
    {
        var (table, id, value) = (Pick("customers", "orders"), _random.Next(1, Rows + 1), ++_constant);
        var own = table == "orders" ? $"doc = JSON_OBJECT('n', {value})" : $"mail = {value}000";
        var seen = $"seen = {value}";
        var assignment = IsApart ? seen : Pick(seen, $"plan = 'g{value}'", $"score = {value}000, doc = '[{value}]'", own);
        return _random.Next(IsApart ? 8 : 10) switch
        {
            8 => ($"DELETE FROM {table} WHERE id = {id}", $"{table} {id}"),
            9 => ($"INSERT {table} (id, plan) VALUES ({value}, 'new')", $"{table} {value}"),
            _ => ($"UPDATE {table} SET {assignment} WHERE id = {id}", $"{table} {id}"),
        };
    }

    private string Bad()
    {
        var (table, first, value) = (Pick("customers", "orders"), _random.Next(1, Rows + 1), ++_constant);
        var range = $"WHERE id BETWEEN {first} AND {first + Pick(0, 2, 20)}";
        return _random.Next(_onlyUpdates ? 8 : IsApart ? 11 : 12) switch
        {
            0 or 1 => $"UPDATE {table} SET plan = 'free' {range}",
            2 or 3 => $"UPDATE {table} SET score = score + 1, plan = {Pick("plan", "NULL", "UPPER(plan)")} {range}",
            4 => $"UPDATE {table} SET doc = JSON_OBJECT('id', id, 'n', {value}.5) {range}",
            5 => "UPDATE customers SET mail = mail + 1 ORDER BY mail DESC",
            6 => $"UPDATE orders SET customer = {_random.Next(1, Rows + 1)} {range}",
            7 => $"UPDATE {table} SET score = -1, region = 'SÜD'",
            8 => $"INSERT {table} (id, plan) VALUES ({value}, 'wrong'), ({++_constant}, NULL)",
            9 => $"UPDATE {table} SET id = id + {Moved} {range} LIMIT 3",
            10 => $"DELETE FROM {table} {range} LIMIT 3",
            _ => $"REPLACE {table} (id, plan) VALUES ({first}, 'replaced')",
        };
    }
}
