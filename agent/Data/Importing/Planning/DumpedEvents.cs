using System.Text;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>Keeps a dump's scheduled events disabled while it is loaded, because they would work on half of the rows.</summary>
internal sealed class DumpedEvents(Findings warnings)
{
    private readonly OrderedDictionary<TableName, (Place Place, DumpSettings Settings)> _held = [];

    /// <summary>Changes the state in a statement about an event. Other statements stay as they are.</summary>
    public void Adapt(Tokens t, DumpSettings settings)
    {
        if (EventStatement.Read(settings.Schema ?? "", t) is not { State: not EventState.Dropped } said)
        {
            return;
        }

        var wasHeld = _held.Remove(Key(said.Event));
        var name = said.NewName ?? said.Event;
        if (said.State == EventState.DisabledOnReplica)
        {
            t.Remove(said.StateAt + 1, said.StateAt + 3);
            warnings.Add(
                t.Place,
                $"the event {Quoted.Of($"{name}")} stays disabled: a dump of a replica does not say whether it ran;"
                + " run ALTER EVENT … ENABLE if you need it");
        }
        else if (said.State == EventState.Enabled)
        {
            // The state comes right before the comment, or else the body.
            var isStated = said.StateAt > 0;
            var at = isStated ? said.StateAt : said.BodyAt - (t[said.BodyAt - 2] == "COMMENT" ? 2 : 0);
            t.Replace(at, isStated ? "DISABLE" : $" DISABLE {t.Current(at)}");
            warnings.Add(t.Place, $"the event {Quoted.Of($"{name}")} runs as soon as the import has succeeded");
        }

        if (said.State == EventState.Enabled || (wasHeld && said.State == EventState.Unchanged))
        {
            _held[Key(name)] = (t.Place, settings);
        }
    }

    /// <summary>Enables the held events. MySQL itself disables or drops one whose schedule was over at its creation.</summary>
    public async Task EnableAsync(LeaderSession session, Plan plan)
    {
        foreach (var (name, (place, settings)) in _held)
        {
            var due = await session.AskAsync(
                "SELECT DEFINER FROM information_schema.EVENTS"
                + $" WHERE EVENT_SCHEMA = {LeaderSession.Literal(name.Schema)} AND EVENT_NAME = {LeaderSession.Literal(name.Name)}"
                + " AND COALESCE(CONVERT_TZ(COALESCE(EXECUTE_AT, ENDS), TIME_ZONE, @@session.time_zone) >= LAST_ALTERED, TRUE)");
            if (due.Rows.Count > 0)
            {
                // The event gets the character sets of the session that alters it.
                var sql = $"ALTER DEFINER = {AccountStatements.Definer(due.Text(0))} EVENT {Sql.Name(name)} ENABLE";
                var with = Ascii.IsValid(sql) || settings.IsUtf8 ? settings : settings with { CharacterSet = "utf8mb4" };
                var step = new Step(place, StepKind.Definition, Encoding.UTF8.GetBytes(sql), with with { Schema = null });
                await new StepRun(step, plan).RunAsync(session);
            }
        }
    }

    private TableName Key(TableName name) =>
        _held.Keys.FirstOrDefault(held => held.Schema == name.Schema && held.Name.Equals(name.Name, StringComparison.OrdinalIgnoreCase))
        ?? name;
}
