namespace MySqlHa.Tests.Simulator;

/// <summary>DDL and account statements. Where the versions differ, the model does what MySQL 8.4 does.</summary>
internal sealed partial class SimMysqld
{
    private const int FolderExists = 3678;
    private long? _agentThatPasses;

    public SimAccountGate AccountGate => field ??= new SimAccountGate(world);

    public HashSet<string> Schemas { get; private set; } = [];

    /// <summary>The empty folders of undone CREATE DATABASE statements. Such a schema can be neither created nor dropped.</summary>
    public HashSet<string> LeftFolders { get; } = [];

    /// <summary>The agent's statements wait as logins do: it has no session yet, or the server has to read its rights again.</summary>
    public bool AgentWaits => LoginsWait && _agentThatPasses != node.AgentLife;

    private bool TakesNewWriter => TakesClientWrites && !LoginsWait;

    /// <summary>A client logs in and sends CREATE USER or a similar statement.</summary>
    /// <param name="blocksAgent">The server has to read the rights of the agent's sessions again.</param>
    public void ChangeAccount(long content, bool blocksAgent, Action<bool> told)
    {
        if (!TakesNewWriter)
        {
            told(false);
            return;
        }

        AccountGate.Pass(Run, told);

        void Run()
        {
            if (!TakesNewWriter)
            {
                told(false);
                return;
            }

            _agentThatPasses = blocksAgent ? null : node.AgentLife;
            Submit(Next(content), told, account: true);
        }
    }

    /// <summary>A client logs in and sends DDL. It gives up if another statement holds the metadata lock.</summary>
    public void Define(long content, Ddl ddl, Action<bool> told)
    {
        if (!TakesNewWriter || StatementSince is not null || _waiting.Exists(c => c.Transaction.Ddl is not null) || MeetsFolder(ddl))
        {
            told(false);
            return;
        }

        if (ddl is not Ddl.AlterTable alter)
        {
            Submit(Next(content) with { Ddl = ddl }, told);
            return;
        }

        BeginStatement();
        var since = StatementSince;
        world.After(alter.Micros, () => node.WhenAwake(SimProcess.Mysqld, () =>
        {
            if (StatementSince != since)
            {
                told(false); // it was killed
                return;
            }

            // A SET GLOBAL super_read_only that began meanwhile waits for this commit.
            EndStatement();
            Submit(Next(content) with { Ddl = ddl }, told);
        }));
    }

    private bool MeetsFolder(Ddl? ddl)
    {
        if (ddl is not Ddl.Schema schema || !LeftFolders.Contains(schema.Name))
        {
            return false;
        }

        world.Checkers.Fail("NothingLeftBehind", $"n{node.Number} refuses DDL for the folder of an undone CREATE DATABASE {schema.Name}");
        return true;
    }

    private void CommitDdl(Transaction transaction)
    {
        if (transaction.Ddl is Ddl.Schema schema && !IsCommitted(transaction))
        {
            _ = schema.Creates ? Schemas.Add(schema.Name) : Schemas.Remove(schema.Name);
        }
    }

    private void UndoDdl(Transaction transaction)
    {
        if (transaction.Ddl is Ddl.Schema { Creates: true } schema && !Schemas.Contains(schema.Name) && LeftFolders.Add(schema.Name))
        {
            world.Tally.Count("folders of undone schemas");
        }
    }
}
