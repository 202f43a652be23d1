using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>The result of setting or checking variables.</summary>
/// <param name="AtStartOnly">Settings that take full effect only when mysqld starts.</param>
/// <param name="NotTaken">By name: why the value was refused.</param>
public sealed record SettingsOutcome(ImmutableArray<string> AtStartOnly, ImmutableSortedDictionary<string, string> NotTaken);

/// <summary>Global variables of a running server.</summary>
public static partial class Settings
{
    private const int UnknownVariable = 1193;
    private const int WrongType = 1232;
    private const int ReadOnlyVariable = 1238;

    // A variable that users cannot set. At the end of a SET statement, a value of the wrong type for it is refused if everything before it
    // is correct, because MySQL checks all parts of a SET before it changes anything.
    private const string Sentinel = "sync_binlog";

    // Values out of range are refused instead of being adjusted.
    private const string Strictly = "SET SESSION sql_mode = 'STRICT_TRANS_TABLES,STRICT_ALL_TABLES'";

    /// <summary>
    /// New sessions get these at once, but a running applier keeps its values, and would build other full-text indexes than the leader.
    /// </summary>
    private static readonly string[] KeptByAppliers = ["innodb_ft_enable_stopword", "innodb_ft_user_stopword_table"];

    /// <param name="values">Null: the variable's compiled default.</param>
    public static async Task<SettingsOutcome> ApplyAsync(DbConnection connection, IReadOnlyDictionary<string, string?> values)
    {
        await connection.ExecuteAsync(Strictly);
        var atStart = ImmutableArray.CreateBuilder<string>();
        var notTaken = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in values)
        {
            switch (await SetAsync(connection, name, value, ""))
            {
                case (0, _) when KeptByAppliers.Contains(name):
                    atStart.Add(name);
                    break;
                case (0, _):
                    break;
                case (ReadOnlyVariable, _):
                    atStart.Add(name);
                    break;
                case var (_, why):
                    notTaken[name] = why;
                    break;
            }
        }

        return new SettingsOutcome(atStart.ToImmutable(), notTaken.ToImmutable());
    }

    /// <summary>Changes nothing.</summary>
    public static async Task<SettingsOutcome> CheckAsync(DbConnection connection, IReadOnlyDictionary<string, string> values)
    {
        await connection.ExecuteAsync(Strictly);
        var atStart = ImmutableArray.CreateBuilder<string>();
        var notTaken = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in values)
        {
            switch (await SetAsync(connection, name, value, $", GLOBAL {Sentinel} = 'mysqlha'"))
            {
                case (WrongType, var why) when Names(why, Sentinel):
                    break;
                case (ReadOnlyVariable, _):
                    atStart.Add(name);
                    break;
                case (UnknownVariable, _):
                    notTaken[name] = "mysqld knows no such variable";
                    break;
                case var (_, why):
                    notTaken[name] = why + await AllowedAsync(connection, name);
                    break;
            }
        }

        return new SettingsOutcome(atStart.ToImmutable(), notTaken.ToImmutable());
    }

    /// <summary>Tries values that look like numbers as numbers first, because only the server knows the type of a variable.</summary>
    private static async Task<(int Error, string Why)> SetAsync(DbConnection connection, string name, string? value, string suffix)
    {
        if (name == "mysql_native_password")
        {
            return (ReadOnlyVariable, ""); // an option without a variable
        }

        // The option and the variable have different names.
        name = name == "default_time_zone" ? "time_zone" : name;

        // For these, DEFAULT means the value with which the server was started.
        value ??= name switch
        {
            "lc_time_names" or "lc_messages" => "en_US",
            "time_zone" => "SYSTEM",
            _ => null,
        };
        var set = $"SET GLOBAL {Sql.Name(name)} = ";
        var literal = value is null ? "DEFAULT" : Literal(value);
        var (error, why) = await TryAsync(connection, set + literal + suffix);
        var hasWrongType = error == WrongType && Names(why, name);
        if (hasWrongType && value is not null && !literal.StartsWith('\''))
        {
            return await TryAsync(connection, set + Sql.Quoted(value) + suffix);
        }

        return (error, why);
    }

    private static bool Names(string message, string variable) =>
        message.Contains($"'{variable}'", StringComparison.Ordinal);

    private static async Task<(int Error, string Why)> TryAsync(DbConnection connection, string sql)
    {
        try
        {
            await connection.ExecuteAsync(sql);
            return (0, "");
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return (MysqlDriver.ErrorNumber(e), e.Message);
        }
    }

    /// <summary>Returns a number, also for 2G, or else a string literal.</summary>
    internal static string Literal(string value)
    {
        if (Decimal().IsMatch(value))
        {
            return value;
        }

        if (Sized().Match(value) is not { Success: true } sized)
        {
            return Sql.Quoted(value);
        }

        var unit = char.ToUpperInvariant(sized.Groups["unit"].Value[0]);
        var power = "KMGTPE".IndexOf(unit, StringComparison.Ordinal) + 1;
        var number = UInt128.Parse(sized.Groups["number"].Value, CultureInfo.InvariantCulture);
        var bytes = number << (10 * power);
        var fits = bytes <= ulong.MaxValue;
        return fits ? bytes.ToString(CultureInfo.InvariantCulture) : Sql.Quoted(value);
    }

    private static async Task<string> AllowedAsync(DbConnection connection, string name)
    {
        try
        {
            var rows = await connection.QueryAsync(
                "SELECT MIN_VALUE AS least, MAX_VALUE AS most FROM performance_schema.variables_info"
                + $" WHERE VARIABLE_NAME = {Sql.Quoted(name)}");
            return rows is [var row] && row.Text("most") is { Length: > 0 } most && most != "0"
                ? $"; allowed: {row.Text("least")} to {most}"
                : "";
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return ""; // a later server may have no such table
        }
    }

    [GeneratedRegex(@"\A-?[0-9]{1,20}(\.[0-9]{1,10})?\z")]
    private static partial Regex Decimal();

    [GeneratedRegex(@"\A(?<number>[0-9]{1,18})(?<unit>[KMGTPEkmgtpe])\z")]
    private static partial Regex Sized();
}
