using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The agent's read lock on a grant table, and the account statements that wait for it before they write anything.</summary>
internal sealed class SimAccountGate(World world)
{
    private readonly List<(Instant Since, Action Run, Action<bool> Told)> _waiting = [];

    public AccountStatementMode Mode { get; private set; }

    /// <summary>Since when the oldest statement has waited. SET GLOBAL super_read_only waits for it. Null: none waits.</summary>
    public Instant? WaitingSince => _waiting.Count > 0 ? _waiting[0].Since : null;

    public void Pass(Action run, Action<bool> told)
    {
        _waiting.Add((world.Now, run, told));
        Set(Mode);
    }

    public void Set(AccountStatementMode mode)
    {
        Mode = mode;
        if (mode == AccountStatementMode.Fail)
        {
            Interrupt();
        }
        else if (mode == AccountStatementMode.Run)
        {
            Take().ForEach(statement => statement.Run());
        }
    }

    public void Interrupt() => Take().ForEach(statement => statement.Told(false));

    private List<(Instant Since, Action Run, Action<bool> Told)> Take()
    {
        var taken = _waiting.ToList();
        _waiting.Clear();
        return taken;
    }
}
