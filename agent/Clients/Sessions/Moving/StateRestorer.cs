using System.Text;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Gives a new connection the state of a session, and reads it back. A session whose state differs is closed.</summary>
internal sealed class StateRestorer(BackendConnection link, SessionState state)
{
    /// <summary>An assignment can change another variable, which the next correction then sets.</summary>
    private const int MostCorrections = 2;

    private readonly SessionContext _context = state.Context;

    /// <summary>Adds all commands that are usually needed. They can share a round trip with others.</summary>
    /// <param name="holdsLocks">The connection has the session's named locks already.</param>
    public void AddCommands(bool holdsLocks)
    {
        if (_context.WasReset && !holdsLocks)
        {
            link.Add(CommandCode.ResetConnection);
        }

        var present = _context.Inherited;
        var hasPlainRoles = Ascii.IsValid(_context.Roles)
            && !_context.Roles.Contains('"', StringComparison.Ordinal);
        if (!hasPlainRoles)
        {
            present = present
                .With("character_set_client", "utf8mb4")
                .With("sql_mode", "ANSI_QUOTES");
            link.Add("SET character_set_client = utf8mb4, sql_mode = ANSI_QUOTES");
        }

        link.Add($"SET ROLE {_context.Roles}");
        if (_context.Schema.Length > 0)
        {
            _ = SessionContext.AddSchema(link, _context.Schema, present);
        }

        present = AddResultsCollation(present);
        var settings = _context.Settings.AssignmentsFrom(present);
        link.AddSet([.. settings, .. state.Values.Assignments, SessionState.TrackersOn]);
        if (!state.Values.Names.IsEmpty)
        {
            state.Values.AddQuery(link);
        }

        AddCheck();
    }

    /// <param name="results">Those of <see cref="AddCommands"/>.</param>
    public async Task CheckAsync(List<Result> results)
    {
        var hasVariables = !state.Values.Names.IsEmpty;
        if (hasVariables && !state.Values.AreIn(results[0]))
        {
            throw new SessionClosedException(CloseReasons.UserVariable);
        }

        var real = RealState.In(results[hasVariables ? 1 : 0], _context.Settings);
        for (var round = 0; Corrections(real) is { Count: > 0 } corrections; round++)
        {
            // The server's defaults have changed. If the session's own were never read, they may be the old or the new ones.
            if (round == MostCorrections || _context.AssumedSince is not null)
            {
                throw new SessionClosedException(CloseReasons.SystemVariable);
            }

            link.AddSet(corrections);
            AddCheck();
            var corrected = await link.RunAllAsync();
            real = RealState.In(corrected[0], _context.Settings);
        }

        _context.LacksSchema = real.Schema.Length == 0 && _context.Schema.Length > 0;
        var hasSchema = _context.LacksSchema || real.Schema == _context.Schema;
        var hasInsertId = real.InsertId == state.Values.InsertId;
        var hasRoles = Unquoted(real.Roles) == Unquoted(_context.Roles);
        if (!hasSchema || !real.IsTracked || !hasInsertId || !hasRoles)
        {
            throw new SessionClosedException(CloseReasons.UnknownState);
        }

        _context.Confirm(real.Settings, real.Schema, real.Roles);

        // This comes last, because a change of the session's isolation level would undo SET TRANSACTION.
        await BeginTransactionAsync(state.Beginning);
    }

    public async Task BeginTransactionAsync(string[] statements)
    {
        foreach (var statement in statements)
        {
            link.Add(statement);
            state.Last.Replace(keepsFoundRows: true);
        }

        _ = await link.RunAllAsync();
    }

    private static string Quoted(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";

    private static string Unquoted(string roles) => string.Concat(roles.Split('`', '"'));

    /// <summary>Returns the settings from which the other assignments have to start.</summary>
    private SessionSettings AddResultsCollation(SessionSettings present)
    {
        if (_context.ResultsCollation is not { } collation)
        {
            return present;
        }

        if (collation.Split('_') is not [var characterSet, _, ..])
        {
            // An assignment selects the default collation, also if the login has the same character set.
            return present.Without([SystemVariables.Results]);
        }

        link.Add($"SET NAMES {Quoted(characterSet)} COLLATE {Quoted(collation)}");
        return present
            .With("character_set_client", characterSet)
            .With(SystemVariables.Results, characterSet)
            .With(SystemVariables.Collation, collation);
    }

    private void AddCheck()
    {
        state.Last.Replace();
        link.Add(RealState.Query(_context.Settings));
        _ = state.Last.AddRestoring(link);
    }

    private List<string> Corrections(RealState real)
    {
        var wanted = _context.Settings;
        var collation = real.Settings.Values[SystemVariables.Collation];
        var characterSet = collation.Split('_')[0];
        var namesOnlyCharacterSet = wanted.Values[SystemVariables.Collation] == characterSet;
        if (namesOnlyCharacterSet)
        {
            wanted = wanted.With(SystemVariables.Collation, collation);
        }

        return wanted.AssignmentsFrom(real.Settings);
    }
}
