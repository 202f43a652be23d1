namespace MySqlHa.Tests.Simulator;

/// <summary>An XA transaction in a script: one session begins it, any may end it.</summary>
internal sealed class ScriptedBranch
{
    private readonly Script _script;
    private readonly SimNode _on;
    private readonly long _row;

    public ScriptedBranch(Script script, SimNode on)
    {
        (_script, _on, _row) = (script, on, script.World.NextContent());
        script.Demand("Answered", on.Mysqld.Branches.Begin(Name, _row), $"n{on.Number} refuses the XA transaction");
    }

    public string Name => $"x{_row}";

    /// <summary>Prepares a transaction on the leader, and waits until all nodes have it.</summary>
    public static ScriptedBranch PreparedOn(Script script, SimNode leader)
    {
        var branch = new ScriptedBranch(script, leader);
        var told = branch.Prepare();
        script.Until("it is prepared everywhere",
            () => told() == true && script.World.Nodes.All(n => n.Mysqld.Branches.Prepared.ContainsKey(branch.Name)));
        return branch;
    }

    /// <summary>XA PREPARE in the original session. The returned function gives the result, or null while it is pending.</summary>
    public Func<bool?> Prepare()
    {
        bool? told = null;
        _on.Mysqld.Branches.Prepare(Name, ok =>
        {
            told = ok;
            if (ok)
            {
                _script.World.Checkers.Prepared(_on, Name, _row);
            }
        });
        return () => told;
    }

    /// <summary>XA COMMIT or XA ROLLBACK by another session, on any node.</summary>
    public Func<bool?> End(SimNode on, bool commit = true)
    {
        bool? told = null;
        _script.World.Checkers.AskedToEnd(Name);
        on.Mysqld.Branches.End(Name, commit, ok =>
        {
            told = ok;
            _script.World.Log(on, $"client of XA transaction {Name} gets {(ok ? "OK" : "no answer, or an unknown-transaction error")}");
            if (ok)
            {
                _script.World.Checkers.Ended(on, Name, commit);
            }
        });
        return () => told;
    }
}
