using System.Security.Cryptography;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>
/// The locked account as which loaded stored code runs. It has rights only in the schemas that the code names, so its name is a hash of
/// those, and code that names the same ones shares it.
/// </summary>
public sealed class CodeDefiner
{
    /// <summary>MySQL's answer to the first of <see cref="Statements"/> if the account is a definer already. It is no failure.</summary>
    public const int IsInUse = 4006;

    private const int NameBytes = 10;
    private const int LongestSchema = 64;

    /// <summary>One row, with 1 if this session can create such accounts and name them. Otherwise it has few rights itself.</summary>
    public static readonly string IsPossible =
        $"SELECT COUNT(*) = {Rights.OnData.Length + 2} AS possible FROM information_schema.USER_PRIVILEGES WHERE {AccountStatements.Mine}"
        + " AND (PRIVILEGE_TYPE IN ('CREATE USER', 'SET_ANY_DEFINER')"
        + $" OR (IS_GRANTABLE = 'YES' AND PRIVILEGE_TYPE IN ({string.Join(", ", Rights.OnData.Select(Sql.Quoted))})))";

    private readonly bool _needsMore;

    /// <param name="kind">The object's keyword, in any case.</param>
    /// <param name="homes">The schemas in which its names without one are looked up.</param>
    public CodeDefiner(SqlTokens code, string kind, params IEnumerable<string> homes)
    {
        var named = NamedSchemas.In(code, isTrigger: kind.Equals("TRIGGER", StringComparison.OrdinalIgnoreCase)).Concat(homes)
            .Where(schema => schema.Length <= LongestSchema && !schema.EndsWith(' '))
            .Select(schema => UserSchemas.Include(schema.ToLowerInvariant()) ? schema : schema.ToLowerInvariant())
            .ToHashSet();
        _needsMore = named.Contains("mysql") || code.Has("PREPARE");

        // The views of sys run with their caller's rights.
        named.UnionWith(named.Contains("sys") ? ["performance_schema"] : []);
        Schemas = [.. named.Except(["mysql", "mysqlha", "information_schema"]).Order(StringComparer.Ordinal)];
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', Schemas)));
        Account = $"`code_{Convert.ToHexStringLower(hash, 0, NameBytes)}`@`localhost`";
    }

    /// <summary>Quoted, and in ASCII.</summary>
    public string Account { get; }

    public IReadOnlyList<string> Schemas { get; }

    /// <summary>They may be repeated, in any sql_mode.</summary>
    public IEnumerable<string> Statements =>
        Schemas.Select(Grant).Prepend($"CREATE USER IF NOT EXISTS {Account} ACCOUNT LOCK");

    public string Summary => $"stored code runs as the locked account {Account}, with rights only in {NewNames.List(Schemas)}";

    /// <summary>For code that prepares statements or reads the schema mysql; null: it does neither.</summary>
    public string? Warning(string what) =>
        _needsMore ? $"{what} may need rights outside of {NewNames.List(Schemas)}; if so, run GRANT … TO {Account}" : null;

    private string Grant(string schema) => UserSchemas.Include(schema)
        ? Rights.Schema(Account, schema)
        : $"GRANT SELECT{(schema == "performance_schema" ? "" : ", EXECUTE")} ON {Sql.Name(schema)}.* TO {Account}";
}
