using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>Turns the statements of one file into steps, without a server. Throws <see cref="ImportException"/> at an obstacle.</summary>
internal sealed class Planner
{
    private readonly Plan _plan;
    private readonly DumpFile _file;
    private readonly SetStatements _settings;
    private readonly ObjectPlanner _objects;
    private readonly EndMarks _marks = new();
    private readonly List<Step> _steps = [];

    public Planner(Plan plan, DumpFile file, bool wasUtf16)
    {
        _plan = plan;
        _file = file;
        _settings = new SetStatements(plan, _marks, wasUtf16, plan.Inventory.DefaultMode)
        {
            Current = file.Settings with
            {
                Schema = file.Schema ?? plan.Target,
                HasAllKeys = file.Settings.HasAllKeys || plan.KeepsZeroKeys,
            },
        };
        _objects = new ObjectPlanner(plan, _settings, _steps, isByProgram: file.Schema is not null);
        if (wasUtf16)
        {
            plan.Warnings.Add(
                new Place(file.Name),
                "it is UTF-16. If PowerShell's '>' wrote it, binary values and accents may be damaged; use mysqldump --result-file");
        }
    }

    public DumpSettings Settings => _settings.Current;

    /// <summary>Steps with rows have to pass <see cref="Scan"/>.</summary>
    public Step[] Read(Statement statement)
    {
        _steps.Clear();
        if (statement.IsComment)
        {
            _marks.See(statement);
        }
        else
        {
            Route(new Tokens(statement, Settings.Dialect));
        }

        return [.. _steps];
    }

    /// <summary>Completes a step with rows, once the columns of its table are known.</summary>
    public Step Scan(Step step)
    {
        var table = step.Table!;
        var rows = new RowScanner(step);
        var scanned = rows.Scan();
        if (scanned is null)
        {
            return Other(new Tokens(step.Tokens!.Statement, Settings.Dialect, withRows: true));
        }

        if (_file.Schema is not null && Array.Find(rows.Omitted, c => c.IsVisible) is { } lost)
        {
            _plan.Obstacles.Add(
                step.Place,
                $"mydumper left out the values of {Quoted.Of(lost.Name)} in {table}; use a newer mydumper, or mysqldump");
        }

        if (rows.HasGeneratedValues)
        {
            _plan.Adapted.Add(step.Place, $"the generated columns of {table} are computed again");
        }

        if (rows.NumbersZero)
        {
            _plan.Warnings.Add(
                step.Place,
                $"a key of 0 in {table} gets the next number; to keep it, pass --keep-zero-keys,"
                    + " or add NO_AUTO_VALUE_ON_ZERO to an sql_mode that the dump sets");
        }

        _plan.Appends |= table.IsOld;
        table.FilledBy ??= step.Place.File;
        table.Rows += rows.Count;
        table.MergesRows |= rows.Merges;
        _plan.Inventory.KnowsRows &= !table.HasTriggers && table.Kind == "TABLE";
        table.OwesKeyChecks = table.OwesKeyChecks != false && !table.IsOld && Settings.ChecksForeignKeys && _file.Schema is null;
        var checksForeignKeys = table.IsOld && Settings.ChecksForeignKeys;
        return scanned with { Settings = step.Settings.ForRows(rows.IsStrict, checksForeignKeys) };
    }

    public void Finish(Place end)
    {
        _marks.RequireAll(end);
        if (!_marks.AreKnown && _file.Schema is null)
        {
            _plan.Warnings.Add(
                new Place(end.File),
                "it has no end mark, so a cut between statements would not show; check the row counts");
        }
    }

    private void Route(Tokens t)
    {
        switch (t[0], t[t.Skip(1, "OR", "REPLACE")])
        {
            case ("ANALYZE", "TABLE") when t.Has("HISTOGRAM"):
                AddHistogram(t);
                break;
            case ("" or ";" or "SHOW" or "FLUSH" or "ANALYZE" or "OPTIMIZE", _):
            case ("SELECT", _) when !t.Has("(") && !t.Has("@"):
            case ("ALTER", "TABLE") when t[t.Count - 1] == "KEYS" && !t.Has(","):
                break; // no effect on the data
            case ("LOCK" or "UNLOCK", _):
                _marks.Expect("an UNLOCK TABLES", t[0] == "LOCK");
                break;
            case ("BEGIN", "" or "WORK") or ("COMMIT", _) or ("START", "TRANSACTION"):
                _marks.Expect("a COMMIT", t[0] != "COMMIT");
                break;
            case ("CHANGE" or "START" or "STOP" or "RESET", "MASTER" or "SLAVE" or "REPLICA" or "REPLICATION" or "ALL"):
                _plan.Adapted.Add(
                    t.Place, "left out a statement about the old server's replication");
                break;
            case ("GRANT" or "REVOKE", _):
            case ("CREATE" or "ALTER" or "DROP" or "RENAME" or "SET", "USER" or "ROLE" or "PASSWORD" or "DEFAULT"):
                _plan.Adapted.Add(
                    t.Place,
                    "left out accounts and their rights; create them as docs/applications/accounts.md says");
                break;
            case ("CREATE" or "ALTER" or "DROP", "TABLESPACE" or "LOGFILE"):
                _plan.Adapted.Add(t.Place, "left out a tablespace; each table gets its own file");
                break;
            case ("SET", _):
                Set(t);
                break;
            case ("USE", _) when t.Skip(2, ";") == t.Count:
                _settings.Current = Settings with { Schema = t.Name(1) };
                break;
            case ("CREATE" or "ALTER" or "DROP" or "INSERT" or "REPLACE" or "TRUNCATE", _):
                var isPlanned = _objects.TryPlan(t);
                if (!isPlanned)
                {
                    AddOther(t);
                }

                break;
            case ("UPDATE" or "DELETE" or "RENAME" or "CALL" or "DO" or "SELECT" or "WITH", _):
            case ("PREPARE" or "EXECUTE" or "DEALLOCATE", _):
                AddOther(t);
                break;
            default:
                throw new ImportException(t.Place, Refusal(t));
        }
    }

    private static string Refusal(Tokens t) => t[0] switch
    {
        "USE" => "USE takes one name; put it in backticks, and end the line with ';'",
        "SOURCE" or "\\" or "SYSTEM" =>
            "of the mysql client's commands only 'source FILE' is run; remove the line",
        "LOAD" => "the rows are in another file; make a dump with INSERT statements",
        "ROLLBACK" or "SAVEPOINT" or "XA" =>
            $"{t[0]} has no effect, because each statement is committed; run this script with mysql",
        "MYSQLDUMP" or "MARIADB" or "WARNING" or "ENTER" =>
            "a message of the dump's program is in the file; read it, and remove its line",
        _ when t.Name(0).Contains('\u00a0') =>
            "it has no-break spaces between its words; replace them by ordinary ones",
        _ =>
            $"no statement of a dump begins with {Quoted.Of(string.Concat(t.Name(0).Take(30)))}; remove it, or pass a dump in SQL",
    };

    /// <summary>Creates the current schema if necessary. False: its statements are left out.</summary>
    private bool EnterSchema(Place place) =>
        Settings.Schema is null || _objects.Enter(Settings.Schema, place);

    /// <summary>It waits for the rows of its table.</summary>
    private void AddHistogram(Tokens t)
    {
        var name = t[3] == "." ? new TableName(t.Name(2), t.Name(4)) : new TableName(Settings.Schema ?? "", t.Name(2));
        if (_plan.Inventory.Find("TABLE", name) is { } table)
        {
            _steps.Add(new Step(t.Place, StepKind.Definition, t.ToBytes(), _objects.Settings) { Table = table });
            _plan.Warnings.Add(t.Place, "MySQL gives followers no histograms; run this statement again after each change of leader");
        }
        else if (UserSchemas.Include(name.Schema))
        {
            _plan.Warnings.Add(t.Place, "left out a histogram of an unknown table; run this statement after the import");
        }
    }

    private void AddOther(Tokens t)
    {
        var isLoaded = EnterSchema(t.Place);
        if (isLoaded)
        {
            _plan.Events.Adapt(t, Settings);
            var all = t.RowsAt > 0 ? new Tokens(t.Statement, Settings.Dialect, withRows: true) : t;
            _steps.Add(Other(all));
        }
    }

    private void Set(Tokens t)
    {
        var rest = _settings.Apply(t);
        if (rest is null)
        {
            return;
        }

        HiddenState.OfSettings(t, _plan.Warnings);
        var isLoaded = EnterSchema(t.Place);
        if (isLoaded)
        {
            var step = t.Has("(")
                ? Other(t)
                : new Step(t.Place, StepKind.Other, rest, Settings) { Tokens = t };
            _steps.Add(step with { BindsSession = true });
        }
    }

    /// <summary>A statement that no dump program writes. It may change anything in the schemas that it names.</summary>
    private Step Other(Tokens t)
    {
        _settings.RefuseSaved(t);
        var inventory = _plan.Inventory;
        var qualifiers = Enumerable.Range(0, t.Count).Where(at => t[at + 1] == ".").Select(t.Name);
        var named = t[0] is "EXECUTE" or "CALL"
            ? inventory.Schemas.Keys
            : qualifiers.Append(Settings.Schema ?? "");
        var existing = named.Where(inventory.Schemas.ContainsKey).Distinct();
        foreach (var schema in existing.Where(name => inventory.In(name).Any(o => o.IsOld)))
        {
            _plan.Overwrites.Add(
                t.Place, $"{t[0]} may change what the schema {Quoted.Of(schema)} has");
        }

        inventory.KnowsRows = false;
        if (t[0] is "CREATE" or "ALTER" or "DROP" or "RENAME" or "CALL" or "EXECUTE")
        {
            inventory.KnowsObjects = false;
            foreach (var known in inventory.All)
            {
                known.Columns = null;
            }
        }

        _plan.ReadsResults |= t.Has("LAST_INSERT_ID");
        return new Step(t.Place, StepKind.Other, t.ToBytes(), _objects.Settings)
        {
            Tokens = t, BindsSession = t.Has("@") || t[0] is "PREPARE" or "CALL" || t[1] == "TEMPORARY",
        };
    }
}
