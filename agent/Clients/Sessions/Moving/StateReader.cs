using System.Globalization;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>A session's state as its server has it.</summary>
internal sealed record RealState(
    long FoundRows,
    string InsertId,
    string Schema,
    string Roles,
    bool IsTracked,
    SessionSettings Settings)
{
    /// <param name="known">Names the variables.</param>
    public static string Query(SessionSettings known) => BackendConnection.Select(
        "FOUND_ROWS()",
        "LAST_INSERT_ID()",
        "DATABASE()",
        "CURRENT_ROLE()",
        "@@session_track_system_variables",
        known.Expression);

    public static RealState In(Result result, SessionSettings known) => new(
        long.Parse(result.Text(0), CultureInfo.InvariantCulture),
        result.Text(1),
        result.Text(2),
        result.Text(3),
        result.Text(4) == "*",
        known.WithSelected(result.Text(5)));
}

/// <summary>Replaces what the proxy believes of a session by what its server says.</summary>
internal static class StateReader
{
    /// <summary>False: the server has refused, so the state stays as unknown as it was.</summary>
    public static async Task<bool> ConfirmAsync(
        BackendConnection link, SessionState state, bool withVariables = false)
    {
        var context = state.Context;
        var values = state.Values;
        try
        {
            link.Add(RealState.Query(context.Settings));
            if (withVariables && values is { VariablesChanged: true, CannotMove: false })
            {
                values.AddQuery(link);
            }

            var results = await link.RunAllAsync();
            var real = RealState.In(results[0], context.Settings);
            state.Last.SaveFoundRows(real.FoundRows);
            values.SaveInsertId(real.InsertId);
            if (results is [_, var variables])
            {
                values.Save(variables);
            }

            if (context.HasTemporaryValue)
            {
                context.HasTemporaryValue = await HasTemporaryValueAsync(link);
            }

            context.Confirm(real.Settings, real.Schema, real.Roles);
            context.TrackersChanged |= !real.IsTracked;
            return true;
        }
        catch (RefusedException)
        {
            return false;
        }
        finally
        {
            state.Last.Replace();
        }
    }

    /// <summary>A fixed timestamp is the same in two statements.</summary>
    private static async Task<bool> HasTemporaryValueAsync(BackendConnection link)
    {
        var query = BackendConnection.Select("@@timestamp", "@@insert_id");
        var results = await link.Add(query).Add(query).RunAllAsync();
        var hasFixedTimestamp = results[0].Text(0) == results[1].Text(0);
        var hasInsertId = results[1].Text(1) != "0";
        return hasFixedTimestamp || hasInsertId;
    }
}
