using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On every node: tells the core which sessions of clients are busy, and on a follower which have a snapshot open.</summary>
internal sealed class ClientsJob(NotesJob notes, LoopPort loop)
{
    private bool _anyBusy;
    private ImmutableArray<OpenRead> _reads = [];

    /// <summary>If the query fails, the last result stays valid.</summary>
    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        var outcome = await server.BusyClientsAsync(life);
        if (outcome is Outcome<ImmutableArray<ServerSession>>.Done { Value: var busy } && (_anyBusy || !busy.IsEmpty))
        {
            _anyBusy = !busy.IsEmpty;
            if (busy.IsEmpty || loop.LeaseRuns())
            {
                _reads = [];
            }
            else if (await server.OpenReadsAsync(life) is Outcome<ImmutableArray<OpenRead>>.Done { Value: var reads })
            {
                _reads = reads;
            }

            loop.PostOrWait(new ClientsNoted([.. busy.Select(ServerEffects.SessionOf)]) { Reads = _reads });
            await notes.CheckBlockedTableAsync(loop.LeaseRuns() ? server : null, busy, life);
        }

        return "";
    }
}
