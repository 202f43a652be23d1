using System.Text;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>Plans the statements that name one schema or object, and notes what they overwrite.</summary>
internal sealed class ObjectPlanner(
    Plan plan, SetStatements settings, List<Step> steps, bool isByProgram)
{
    private readonly Inventory _inventory = plan.Inventory;

    /// <summary>The dump's settings. They have no current schema while it does not exist.</summary>
    public DumpSettings Settings =>
        settings.Current is { Schema: { } schema } && !_inventory.Schemas.ContainsKey(schema)
            ? settings.Current with { Schema = null }
            : settings.Current;

    public static Step Dropping(KnownObject dropped, Place place) =>
        Own(place, $"DROP {dropped.Kind} IF EXISTS {Sql.Name(dropped.Name)}") with
        {
            Table = dropped.Kind == "TABLE" ? dropped : null,
        };

    /// <summary>False: the statement's effect is not known.</summary>
    public bool TryPlan(Tokens t)
    {
        if (t[0] is "INSERT" or "REPLACE")
        {
            return Insert(t);
        }

        Collations.Adapt(t, plan);
        HiddenState.OfIndexes(t, plan.Warnings);
        var kind = KindAt(t);
        var at = t.Skip(kind + 1, "IF", "NOT", "EXISTS");
        return (t[0], t[kind]) switch
        {
            ("TRUNCATE", _) => Alter(t, t.Skip(1, "TABLE")),
            (_, "DATABASE" or "SCHEMA") => Schema(t, at),
            ("ALTER", "TABLE") => !t.Has("RENAME") && !t.Has("EXCHANGE") && Alter(t, at),
            (_, "INDEX") => Alter(t, t.Find("ON") + 1),
            ("ALTER", "VIEW" or "EVENT") => AlterCode(t, t[kind], at),
            ("ALTER", _) => false,
            (_, "TABLE" or "VIEW" or "PROCEDURE" or "FUNCTION" or "TRIGGER" or "EVENT") =>
                t[0] == "DROP" ? Drop(t, t[kind], at) : Create(t, t[kind], at),
            _ => false,
        };
    }

    /// <summary>Creates the schema if necessary. False: its statements are left out.</summary>
    public bool Enter(string schema, Place place)
    {
        var isLoaded = NoteSchema(schema, place);
        if (isLoaded && !_inventory.Schemas.ContainsKey(schema))
        {
            _inventory.Schemas.Add(schema, _inventory.DefaultCharacters);
            plan.Adapted.Add(place, $"the schema {Quoted.Of(schema)} is created, with the server's default character set");
            steps.Add(Own(place, $"CREATE SCHEMA IF NOT EXISTS {Sql.Name(schema)}"));
        }

        return isLoaded;
    }

    private static Step Own(Place place, string sql) => new(
        place,
        StepKind.Definition,
        Encoding.UTF8.GetBytes(sql),
        DumpSettings.Default.ForTables());

    private static Step Definition(Tokens t, DumpSettings with) =>
        new(t.Place, StepKind.Definition, t.ToBytes(), with) { Tokens = t };

    /// <summary>Records that the dump uses a schema. False: its statements are left out.</summary>
    private bool NoteSchema(string schema, Place place)
    {
        if (!UserSchemas.Include(schema))
        {
            plan.Adapted.Add(
                place,
                $"left out the schema {schema}; the cluster has its own, and accounts have to be created anew");
            return false;
        }

        var isNew = plan.Schemas.Add(schema);
        if (isNew && plan.Target is { } target && !plan.Schemas.Comparer.Equals(schema, target))
        {
            plan.Obstacles.Add(
                place,
                $"the dump names the schema {Quoted.Of(schema)}; leave out --schema, or make the dump without --databases");
        }

        return true;
    }

    /// <summary>Finds the word that says what is created, and removes a definer before it.</summary>
    private int KindAt(Tokens t)
    {
        var at = Definers.PlaceIn(t);
        if (t[at] == "DEFINER")
        {
            var lengthWithHost = t.Raw(at + 3) == "@" ? 5 : 4; // DEFINER = user @ host, where the last two can be one token
            var end = t[at + 3] == "@" ? at + lengthWithHost : t.Skip(at + 3, "(", ")");
            t.Remove(at, end);
            plan.Adapted.Add(t.PlaceOf(at), $"the definer {Quoted.Of(t.Name(at + 2))} is replaced");
            at = end;
        }

        return t.Skip(at, "SQL", "SECURITY", "DEFINER", "INVOKER");
    }

    /// <summary>Reads an object's name, and moves past it.</summary>
    private TableName NameAt(Tokens t, ref int at)
    {
        var schema = settings.Current.Schema;
        if (t[at + 1] == ".")
        {
            schema = t.Name(at);
            at += 2;
        }

        if (schema is null)
        {
            // With a stand-in, the rest of the dump can still be checked.
            plan.Obstacles.Add(t.Place, "the dump names no schema; pass --schema NAME");
            schema = "NAME";
            settings.Current = settings.Current with { Schema = schema };
        }

        if (!t.IsName(at))
        {
            throw new ImportException(t.Place, "a name is missing; add it");
        }

        return new TableName(schema, t.Name(at++));
    }

    private bool Schema(Tokens t, int at)
    {
        var isNamed = t[at] is not ("DEFAULT" or "CHARACTER" or "CHARSET" or "COLLATE");
        if (t[0] == "ALTER" && isNamed && plan.Target is not null)
        {
            // mysqldump names the old schema around routines, even in a dump that has no schema.
            t.Remove(at, at + 1);
            isNamed = false;
        }

        var name = isNamed ? t.Name(at) : settings.Current.Schema ?? "";
        var isLoaded = t[0] == "ALTER" ? Enter(name, t.Place) : NoteSchema(name, t.Place);
        var exists = _inventory.Schemas.ContainsKey(name);
        var hasEffect = t[0] == "CREATE" ? !exists : exists;
        if (!isLoaded || !hasEffect)
        {
            return true;
        }

        HiddenState.OfSchema(t, name, plan.Warnings);
        steps.Add(Definition(t, Settings with { Schema = isNamed ? null : name, ChecksForeignKeys = false }));
        if (t[0] == "DROP")
        {
            _inventory.In(name).ToList().ForEach(dropped => Forget(dropped, t.Place));
            _ = _inventory.Schemas.Remove(name);
            return true;
        }

        if (_inventory.In(name).Any(o => o.IsOld))
        {
            plan.Overwrites.Add(t.Place, $"the schema {Quoted.Of(name)} is altered");
        }

        var option = Math.Min(t.Find("COLLATE"), Math.Min(t.Find("SET"), t.Find("CHARSET")));
        var keyword = t[option] == "COLLATE" ? "COLLATE" : "CHARSET";
        _inventory.Schemas[name] = option == t.Count
            ? _inventory.DefaultCharacters
            : $"{keyword} {t.Current(t.Skip(option + 1, "="))}";
        return true;
    }

    private bool Drop(Tokens t, string kind, int at)
    {
        DropOne(kind, NameAt(t, ref at), t.Place);
        while (t[at] == ",")
        {
            at++;
            DropOne(kind, NameAt(t, ref at), t.Place);
        }

        if (t.Skip(at, "CASCADE", "RESTRICT", ";") != t.Count)
        {
            throw new ImportException(
                t.Place,
                "more than names follows DROP; end the statement with the current delimiter");
        }

        return true;
    }

    private void DropOne(string kind, TableName name, Place place)
    {
        var found = _inventory.Find(kind, name) is { } known && known.Kind == kind ? known : null;
        var mayExist = found is not null || !_inventory.KnowsObjects;
        var isLoaded = NoteSchema(name.Schema, place);
        if (isLoaded && mayExist)
        {
            found ??= new KnownObject(kind, name);
            Forget(found, place);
            steps.Add(Dropping(found, place));
        }
    }

    /// <summary>Files of different schemas may have tables of the same name, so one file needs consent to drop another's rows.</summary>
    private void NoteLostRows(KnownObject table, Place place)
    {
        if (table.FilledBy is not { } file)
        {
            return;
        }

        var loss = $"{table} loses the rows that {Quoted.Of(file)} has loaded";
        plan.Warnings.Add(
            place,
            $"{loss}; if these are dumps of different schemas, import each with its own --schema");
        if (file != place.File)
        {
            plan.Overwrites.Add(place, loss);
        }
    }

    private void Forget(KnownObject dropped, Place place)
    {
        NoteLostRows(dropped, place);
        _inventory.Remove(dropped);
        if (dropped.IsOld)
        {
            plan.Overwrites.Add(place, $"{dropped} is dropped or replaced");
            if (dropped is { Kind: "TABLE", Rows: 0 } && _inventory.KnowsRows)
            {
                plan.Replaced.Add(dropped);
            }
        }
    }

    private bool Create(Tokens t, string kind, int at)
    {
        var keepsExisting = t[at - 1] == "EXISTS" && !isByProgram;
        var name = NameAt(t, ref at);
        if (kind == "TABLE" && (t[at] != "(" || t[at + 1] == "LIKE" || t.Has("SELECT")))
        {
            return false;
        }

        var isLoaded = Enter(name.Schema, t.Place);
        if (!isLoaded)
        {
            return true;
        }

        plan.Appends |= keepsExisting;
        if (_inventory.Find(kind, name) is { } existing)
        {
            if (keepsExisting)
            {
                plan.Warnings.Add(
                    t.Place,
                    $"{existing} exists, and is kept because of IF NOT EXISTS; drop it first to replace it");
                return _inventory.KnowsObjects;
            }

            if (existing.IsOld || t[1] == "OR")
            {
                Forget(existing, t.Place);
                steps.Add(Dropping(existing, t.Place));
            }
            else if (_inventory.KnowsObjects)
            {
                throw new ImportException(
                    t.Place, $"the dump creates {existing} twice; remove one of the definitions");
            }
        }

        Define(t, kind, name, at);
        return true;
    }

    private void Define(Tokens t, string kind, TableName name, int body)
    {
        if (t[1] == "OR" && kind != "VIEW")
        {
            t.Remove(1, 3); // only MariaDB has it
        }

        KnownObject? owner = null;
        if (kind == "TRIGGER")
        {
            var on = t.Find("ON", body) + 1;
            var table = t.Name(t[on + 1] == "." ? on + 2 : on);
            owner = NoteChange(new TableName(name.Schema, table), t.Place, "gets a trigger");
        }

        var created = _inventory.Add(new KnownObject(kind, name) { Owner = owner });
        var with = BinaryDefinitions.Adapt(t, created, Settings, isByProgram, plan.Obstacles);
        if (kind == "TABLE")
        {
            var definition = new TableDefinition(t, body, name);
            definition.Adapt(plan);
            var step = Definition(t, with.ForTables());
            steps.Add(step with { Table = created, Definition = definition });
            return;
        }

        plan.Events.Adapt(t, with);
        HiddenState.OfCode(t, created, Settings.Mode ?? _inventory.DefaultMode, plan.Warnings);
        var functions = kind == "VIEW" ? ViewNeeds.Check(t, created, plan) : [];
        NameDefiner(t, kind, name);
        steps.Add(Definition(t, with) with { Table = owner, Functions = functions });
    }

    private void NameDefiner(Tokens t, string kind, TableName name) =>
        steps.AddRange(plan.Definers.Name(t, kind, name, Settings.Schema).Select(sql => Own(t.Place, sql)));

    /// <summary>Its other effects are not known.</summary>
    private bool AlterCode(Tokens t, string kind, int at)
    {
        NameDefiner(t, kind, NameAt(t, ref at));
        return false;
    }

    private bool Alter(Tokens t, int at)
    {
        var name = NameAt(t, ref at);
        var isLoaded = Enter(name.Schema, t.Place);
        if (!isLoaded)
        {
            return true;
        }

        var table = NoteChange(name, t.Place, t[0] == "TRUNCATE" ? "is emptied" : "is altered");
        if (t[0] == "TRUNCATE")
        {
            NoteLostRows(table, t.Place);
        }

        var definition = t[0] == "ALTER" ? new TableDefinition(t, at, name) : null;
        definition?.Adapt(plan);
        var mayLoseRows = table.Rows > 0 && (t.Has("TRUNCATE") || t.Has("PARTITION"));
        _inventory.KnowsRows &= !table.IsOld && !mayLoseRows;
        table.Columns = null;
        var step = Definition(t, Settings.ForTables());
        steps.Add(step with { Kind = StepKind.Alteration, Table = table, Definition = definition });
        return true;
    }

    private bool Insert(Tokens t)
    {
        var at = t.Skip(1, "LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "IGNORE", "INTO");
        var name = NameAt(t, ref at);
        var isLoaded = Enter(name.Schema, t.Place);
        if (!isLoaded)
        {
            return true;
        }

        var table = NoteChange(name, t.Place, "gets the dump's rows");
        var afterColumns = t[at] == "(" ? t.Closing(at) + 1 : at;
        var hasRows = t.RowsAt > 0 && afterColumns == t.Count - 1;
        if (hasRows)
        {
            var step = new Step(t.Place, StepKind.Rows, t.Statement.Text, Settings);
            steps.Add(step with { Table = table, Tokens = t });
        }

        return hasRows;
    }

    private KnownObject NoteChange(TableName name, Place place, string how)
    {
        var table = _inventory.Find("TABLE", name);
        if (table is null && _inventory.KnowsObjects)
        {
            throw new ImportException(
                place,
                $"neither the dump nor the cluster has the table {Quoted.Of($"{name}")}; create it first");
        }

        table ??= _inventory.Add(new KnownObject("TABLE", name));
        table.IsChanged = true;
        if (table.IsOld)
        {
            plan.Overwrites.Add(place, $"{table} {how}");
        }

        return table;
    }
}
