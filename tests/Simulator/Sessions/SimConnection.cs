using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>A connection of the session proxy. The server goes on with a command even if the proxy has lost the connection.</summary>
internal sealed class SimConnection(World world, SimNode node, uint id)
{
    public SimNode Node => node;
    public uint Id => id;
    public Instant Opened { get; } = world.Now;

    /// <summary>The server has ended it, or has died.</summary>
    public bool Ended { get; set; }

    /// <summary>The network has reset it, and the server has not noticed.</summary>
    public bool Reset { get; set; }

    /// <summary>As the proxy sees it: a machine without power closes nothing.</summary>
    public bool Broken => Reset || (Ended && node.HostUp);

    /// <summary>The reply to the last command, with the transaction whose GTID it reports; null: none has arrived.</summary>
    public (SimAnswer Answer, Transaction? Reported)? Reply { get; private set; }

    public void Send(SimRequest request)
    {
        Reply = null;
        request.Attempts.Add([]);
        Commit(request, request.Attempts[^1]);
    }

    private void Commit(SimRequest request, List<long> rows)
    {
        var work = request.InTransaction ? 0 : (int)(request.Seconds * 1e6);
        world.After(work + world.DataDelay(), () => node.WhenAwake(SimProcess.Mysqld, () =>
        {
            if (Ended || node.Mysqld.ReadOnly)
            {
                Answer(SimAnswer.ReadOnly, null);
                return;
            }

            rows.Add(world.NextContent());
            var transaction = node.Mysqld.Next(rows[^1]) with { Connection = id };
            node.Mysqld.Submit(transaction, ok =>
            {
                Ended |= !ok;
                if (rows.Count < request.Commits)
                {
                    Commit(request, rows);
                }
                else
                {
                    Answer(SimAnswer.Complete, request.Fails ? null : transaction);
                }
            });
        }));
    }

    private void Answer(SimAnswer answer, Transaction? reported) => Reply = Ended || Reset ? null : (answer, reported);
}
