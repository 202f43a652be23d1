using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>Adapts a CREATE TABLE or ALTER TABLE to InnoDB in MySQL 8.4.</summary>
/// <param name="body">The first token after the table's name.</param>
internal sealed class TableDefinition(Tokens t, int body, TableName table)
{
    public bool Creates => t[0] == "CREATE";

    private int Options => Creates ? t.Closing(body) + 1 : body;

    private IEnumerable<(int From, int To)> Items =>
        Creates ? t.Items(body + 1, Options - 1) : t.Items(body, t.Count);

    public void Adapt(Plan plan)
    {
        foreach (var (from, to) in Items)
        {
            var at = t.Skip(from, "ADD", "MODIFY", "CHANGE", "COLUMN");
            var isIndex = t[at] is "KEY" or "INDEX" or "UNIQUE" or "FULLTEXT" or "SPATIAL";
            if (t[at] == "CONSTRAINT")
            {
                AdaptConstraint(at + 1, plan);
            }
            else if ((Creates || at > from) && !isIndex && t[at] != "CHECK")
            {
                AdaptColumn(at + (t[from] == "CHANGE" ? 2 : 1), to, plan);
            }
        }

        for (var at = Options; at < t.Count; at++)
        {
            // Elsewhere such a word is the name of a column.
            var isOption = Creates ? t.Depth(at) == 0 || t[at + 1] is "=" or "DIRECTORY"
                : t.Depth(at) == 0 && (at == body || t[at + 1] == "=");
            if (isOption && t[at] is not ("'" or "\""))
            {
                AdaptOption(at, plan);
            }
        }
    }

    /// <summary>Returns the statement for a temporary table, without what such a table cannot have. It changes the tokens.</summary>
    /// <param name="characters">The option for the default character set of the table's schema.</param>
    public byte[] ForTrial(string name, string characters)
    {
        t.Remove(0, body);
        t.Replace(0, Creates ? $"CREATE TEMPORARY TABLE {name} " : $"ALTER TABLE {name} ");
        foreach (var (from, to) in Items)
        {
            var at = t.Skip(from, "ADD", "CONSTRAINT");
            var kind = t[at + 1] == "FOREIGN" ? at + 1 : at;
            if (t[kind] == "FOREIGN")
            {
                // The index that the foreign key would get.
                t.Remove(t.Skip(from, "ADD"), t.Find("(", kind));
                t.Replace(kind, "KEY");
                t.Remove(t.Find("REFERENCES", kind), to);
            }
            else if (t[kind] == "FULLTEXT")
            {
                t.Remove(from, to);
                t.Replace(from, Creates ? "CHECK (TRUE)" : "COMMENT ''");
            }
        }

        for (var at = Options; at < t.Count; at++)
        {
            var value = t.Skip(at + 1, "=");
            var isCompressed = t[at] == "ROW_FORMAT" && t[value] == "COMPRESSED";
            if (t[at] is "KEY_BLOCK_SIZE" or "COMPRESSION" || isCompressed)
            {
                RemoveOption(at, value);
            }
        }

        t.Remove(t.Find("PARTITION", Options, 0), t.Count);
        var namesCharacters = Array.Exists(
            ["CHARSET", "CHARACTER", "COLLATE"], word => t.Find(word, Options) != t.Count);
        if (Creates && !namesCharacters)
        {
            t.Replace(Options - 1, $") {characters} ");
        }

        return t.ToBytes();
    }

    private void AdaptConstraint(int name, Plan plan)
    {
        if (t[name + 1] is not ("CHECK" or "FOREIGN"))
        {
            return;
        }

        var key = (table.Schema, t[name + 1], t.Lower(name));
        var owners = plan.Inventory.Constraints;
        _ = owners.TryAdd(key, table);
        if (owners[key] != table)
        {
            t.Remove(name, name + 1);
            plan.Adapted.Add(
                t.PlaceOf(name),
                $"the constraint {Quoted.Of(t.Name(name))} gets a new name, because another table has it");
        }
    }

    private void AdaptColumn(int type, int to, Plan plan)
    {
        var text = t[type] switch
        {
            "UUID" => "CHAR(36)",
            "INET6" => "VARCHAR(45)",
            "INET4" => "VARCHAR(15)",
            _ => null,
        };
        if (text is not null)
        {
            t.Replace(type, text);
            plan.Adapted.Add(t.PlaceOf(type), $"MariaDB's type {t[type]} becomes {text}");
            plan.Differences.Add(t.PlaceOf(type), $"MySQL lacks the type {t[type]}, so its values sort and compare as text");
        }

        for (var value = type + 2; value < to; value++)
        {
            var isDefault = t[value - 1] == "DEFAULT" && t.Depth(value) == t.Depth(type);
            if (isDefault && NeedsBrackets(t[type], value))
            {
                var last = t[value + 1] == "(" ? t.Closing(value + 1) : t.Skip(value + 1, "'") - 1;
                t.Replace(value, "(" + t.Current(value));
                t.Replace(last, t.Current(last) + ")");
                plan.Adapted.Add(
                    t.PlaceOf(value), "a column's default is put in brackets, as MySQL needs it");
            }
        }
    }

    private bool NeedsBrackets(string type, int value) => t[value] switch
    {
        "(" or "NULL" or "-" => false,
        "CURRENT_TIMESTAMP" or "NOW" or "LOCALTIME" or "LOCALTIMESTAMP" =>
            type is not ("TIMESTAMP" or "DATETIME"),
        "`" or "CURRENT_DATE" or "CURRENT_TIME" => true,
        _ =>
            t[value + 1] == "("
            || type is "JSON" or [.., 'T', 'E', 'X', 'T'] or [.., 'B', 'L', 'O', 'B'],
    };

    private void AdaptOption(int at, Plan plan)
    {
        var value = t.Skip(at + 1, "DIRECTORY", "=");
        switch (t.Lower(at), t.Lower(value))
        {
            case ("engine", "innodb"):
                break;
            case ("engine" or "type", "innodb" or "myisam" or "aria" or "memory" or "heap" or "archive" or "csv" or "tokudb" or "rocksdb"):
                t.Replace(at, "ENGINE");
                t.Replace(value, "InnoDB");
                plan.Adapted.Add(t.PlaceOf(at), $"the engine {t.Name(value)} becomes InnoDB");
                break;
            case ("engine", var engine):
                t.Replace(value, "InnoDB"); // so that the rest is still checked
                var remedy = engine is "merge" or "mrg_myisam"
                    ? "replace it by a view with UNION ALL"
                    : "convert it to InnoDB on the old server";
                plan.Obstacles.Add(
                    t.PlaceOf(at),
                    $"the table {Quoted.Of($"{table}")} has the engine {Quoted.Of(t.Name(value))}, whose rows a dump may lack; "
                    + $"{remedy}, or leave it out with mysqldump --ignore-table");
                break;
            case ("encryption", "y") or ("encrypted", "yes"):
                RemoveOption(at, value);
                plan.Obstacles.Add(
                    t.PlaceOf(at),
                    "the cluster does not encrypt single tables; encrypt its disks, and remove the option");
                break;
            case ("key_block_size", var size) when t.Depth(at) == 0 && !Compresses(size):
            case ("row_format", "fixed" or "page"):
            case ("transactional" or "page_checksum" or "page_compressed" or "page_compression_level" or "tablespace", _):
            case ("data" or "index", _) when t[at + 1] == "DIRECTORY":
                RemoveOption(at, value);
                plan.Adapted.Add(
                    t.PlaceOf(at),
                    $"left out the storage option {t.Name(at)} {Quoted.Of(t.Name(value))}");
                break;
        }
    }

    /// <summary>InnoDB refuses any other KEY_BLOCK_SIZE. Older servers ignored it, and other engines have other sizes.</summary>
    private bool Compresses(string keyBlockSize)
    {
        var format = t[t.Skip(t.Find("ROW_FORMAT", Options, 0) + 1, "=")];
        return keyBlockSize == "0" || (keyBlockSize is "1" or "2" or "4" or "8" or "16" && format is "" or "DEFAULT" or "COMPRESSED");
    }

    /// <summary>A harmless option takes its place, so that the commas around it stay valid.</summary>
    private void RemoveOption(int at, int value)
    {
        t.Remove(at, value + 1);
        t.Replace(at, t[at - 1] == "," || t[value + 1] == "," ? " MIN_ROWS=0 " : " ");
    }
}
