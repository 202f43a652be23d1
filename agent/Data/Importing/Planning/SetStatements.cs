using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>Follows the SET statements of one file without a server.</summary>
internal sealed class SetStatements(Plan plan, EndMarks marks, bool wasUtf16, string defaultMode)
{
    /// <summary>Bound the stack and the memory for nested expressions. All modes together have fewer than 500 characters.</summary>
    private const int MaxDepth = 20;
    private const int MaxModeLength = 1000;

    private static readonly string[] Modes =
    [
        "ALLOW_INVALID_DATES", "ANSI", "ANSI_QUOTES", "ERROR_FOR_DIVISION_BY_ZERO", "HIGH_NOT_PRECEDENCE", "IGNORE_SPACE",
        "NO_AUTO_VALUE_ON_ZERO", "NO_BACKSLASH_ESCAPES", "NO_DIR_IN_CREATE", "NO_ENGINE_SUBSTITUTION", "NO_UNSIGNED_SUBTRACTION",
        "NO_ZERO_DATE", "NO_ZERO_IN_DATE", "ONLY_FULL_GROUP_BY", "PAD_CHAR_TO_FULL_LENGTH", "PIPES_AS_CONCAT", "REAL_AS_FLOAT",
        "STRICT_ALL_TABLES", "STRICT_TRANS_TABLES", "TIME_TRUNCATE_FRACTIONAL", "TRADITIONAL",
    ];

    /// <summary>MariaDB's modes without which the same statement gives another result.</summary>
    private static readonly string[] ModesWithMeaning = ["EMPTY_STRING_IS_NULL", "ORACLE", "SIMULTANEOUS_ASSIGNMENT"];

    private static readonly string[] ClusterSettings =
    [
        "sql_log_bin", "gtid_next", "default_storage_engine", "storage_engine",
        "innodb_strict_mode", "sql_require_primary_key", "wsrep_on",
    ];

    private readonly Dictionary<string, string?> _saved = [];

    public DumpSettings Current { get; set; } = DumpSettings.Default;

    /// <summary>Returns the part of the statement that only a server can run; null: there is none.</summary>
    public byte[]? Apply(Tokens t)
    {
        var kept = 0;
        foreach (var (from, to) in t.Items(1, t.Count))
        {
            var isHandled = t[from] == "@" ? Save(t, from, to) : Assign(t, from, to);
            if (isHandled)
            {
                t.Remove(from, to + 1);
            }
            else
            {
                kept = to;
            }
        }

        t.Remove(kept, kept + 1); // a comma
        RefuseSaved(t);
        return kept > 0 ? t.ToBytes() : null;
    }

    /// <summary>Variables that hold a setting exist only here, so the server would take them for NULL.</summary>
    public void RefuseSaved(Tokens t)
    {
        for (var at = t.Find("@"); at < t.Count; at = t.Find("@", at + 1))
        {
            if (t.Current(at) == t.Raw(at) && _saved.ContainsKey(t.Lower(at)[1..]))
            {
                throw new ImportException(
                    t.Place,
                    $"{Quoted.Of(t.Name(at))} can only restore a setting; write its value as a constant");
            }
        }
    }

    private bool Save(Tokens t, int from, int to)
    {
        var name = t.Lower(from)[1..];
        _ = _saved.Remove(name);
        var readsSetting = t[from + 2] == "@@"
            && t.Skip(from + 3, "SESSION", "GLOBAL", ".") == to - 1;
        if (!readsSetting || _saved.Count >= Findings.Limit)
        {
            return false;
        }

        marks.Setting(name, isSaved: true);
        _saved[name] = t.Lower(to - 1) switch
        {
            "sql_mode" => Current.Mode,
            "time_zone" => Current.TimeZone,
            "character_set_client" => Current.CharacterSet,
            "collation_connection" or "character_set_connection" => Current.Collation,
            "foreign_key_checks" => Current.ChecksForeignKeys ? "1" : "0",
            _ => null,
        };
        return true;
    }

    private bool Assign(Tokens t, int from, int to)
    {
        var scope = t.Skip(from, "@@");
        var at = t.Skip(scope, "SESSION", "LOCAL", "GLOBAL", "PERSIST", "PERSIST_ONLY", ".");
        var name = t.Lower(at);
        var isGlobal = t[scope] is "GLOBAL" or "PERSIST" or "PERSIST_ONLY";
        if (isGlobal || ClusterSettings.Contains(name))
        {
            plan.Adapted.Add(t.Place, $"left out the setting {Quoted.Of(name)}, which is the cluster's");
            return true;
        }

        string? Value() => ValueOf(t, at + 2, to);
        string? Mode() => ModeOf(t, at + 2, to) is { } mode ? Known(mode, t.Place) : null;
        bool IsOn() => Value()?.ToUpperInvariant() is not ("0" or "OFF" or "FALSE");
        string Characters(string? text) =>
            wasUtf16 || text is null ? "utf8mb4" : text.ToLowerInvariant();
        string Collation(string? text) =>
            Collations.Adapt(text?.ToLowerInvariant() ?? "utf8mb4", t.Place, plan);
        var first = t.Skip(at + 1, "SET");
        var changed = name switch
        {
            "names" or "charset" or "character" => Current with
            {
                CharacterSet = Characters(ValueOf(t, first, first + 1)),
                Collation = Collation(ValueOf(t, to - 1, to)),
            },
            "sql_mode" => Current with { Mode = Mode() },
            "time_zone" => Current with { TimeZone = Value() },
            "character_set_client" => Current with { CharacterSet = Characters(Value()) },
            "collation_connection" or "character_set_connection" =>
                Current with { Collation = Collation(Value()) },
            "foreign_key_checks" => Current with { ChecksForeignKeys = IsOn() },
            "character_set_results" or "unique_checks" or "sql_notes" or "note_verbosity" or "autocommit" or "transaction"
                or "restrict_fk_on_non_standard_key" => Current,
            _ => null,
        };
        if (changed is null && t[at + 2] == "@" && _saved.ContainsKey(t.Lower(at + 2)[1..]))
        {
            t.Replace(at + 2, "DEFAULT");
        }

        Current = changed ?? Current;
        return changed is not null;
    }

    /// <summary>Also computes the expressions with which scripts add or remove a mode.</summary>
    private string? ModeOf(Tokens t, int from, int to)
    {
        var isSetting = t[from] == "@@" && t.Skip(from + 1, "SESSION", "GLOBAL", ".") == to - 1;
        if (isSetting && t[to - 1] == "SQL_MODE")
        {
            return t[from + 1] == "GLOBAL" ? null : Current.Mode;
        }

        var open = t.Skip(from, "SYS", ".", "LIST_ADD", "LIST_DROP", "CONCAT", "REPLACE");
        if (t[open] != "(" || t.Closing(open) != to - 1 || t.Depth(open) > MaxDepth)
        {
            return ValueOf(t, from, to);
        }

        var values = t.Items(t.Skip(open + 1, "SELECT"), to - 1)
            .Select(item => ModeOf(t, item.From, item.To) ?? defaultMode)
            .ToList();
        return (open == from ? "" : t[open - 1], values) switch
        {
            ("", [var value]) => value,
            ("CONCAT", _) => string.Concat(values),
            ("LIST_ADD", [var list, var mode]) => $"{list},{mode}",
            ("LIST_DROP", [var list, var mode]) => string.Join(',', list.Split(',').Except([mode])),
            ("REPLACE", [var list, { Length: > 0 } old, { } mode]) when list.Length + mode.Length < MaxModeLength =>
                list.Replace(old, mode, StringComparison.Ordinal),
            _ => ValueOf(t, from, to),
        };
    }

    private string? ValueOf(Tokens t, int from, int to)
    {
        var variable = t[from] is "IF" or "IFNULL" ? from + 2 : from; // as HeidiSQL restores settings
        if (t[variable] == "@" && _saved.TryGetValue(t.Lower(variable)[1..], out var saved))
        {
            marks.Setting(t.Lower(variable)[1..], isSaved: false);
            return saved;
        }

        var text = t.Name(from);
        var isOneWord = to == from + 1 && t.IsName(from);
        var needsNoEscapes = Ascii.IsValid(text) && !text.AsSpan().ContainsAny('\'', '\\');
        if (!isOneWord || !needsNoEscapes)
        {
            throw new ImportException(
                t.Place,
                $"the value of this setting is unknown: {Quoted.Of(text)}; write it as a constant");
        }

        return t[from] == "DEFAULT" ? null : text;
    }

    private string Known(string mode, Place place)
    {
        var all = mode.ToUpperInvariant()
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (all.Intersect(ModesWithMeaning).FirstOrDefault() is { } needed)
        {
            throw new ImportException(
                place,
                $"the SQL mode {Quoted.Of(needed)} changes results, and MySQL does not have it; adapt the statements, and remove the mode");
        }

        foreach (var unknown in all.Except(Modes))
        {
            plan.Adapted.Add(
                place,
                $"left out the SQL mode {Quoted.Of(unknown)}, which this MySQL does not have");
        }

        return string.Join(',', all.Intersect(Modes));
    }
}
