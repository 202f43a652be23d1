using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// On a leader: finds tables for which a client requested another engine than InnoDB. Those whose engine has a meaning of its own are
/// refused (<see cref="RefusedTables"/>). The others became InnoDB, and MySQL has told only the client, in a warning that most tools do
/// not show. So both kinds are listed as events.
/// </summary>
internal sealed class EngineJob(string dataDirectory, LoopPort loop)
{
    private const int ListedAtOnce = 20;
    private readonly EngineLog _log = new(dataDirectory);
    private (LocalServer? Server, long Epoch, long Definitions, long Warnings) _seen;
    private bool _keptLog;

    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        if (loop.View is not { Established: true } view
            || await server.CountDefinitionsAsync(life) is not Outcome<(long, long)>.Done { Value: var (definitions, warnings) })
        {
            return "";
        }

        var before = _seen;
        _seen = (server, view.Epoch, definitions, warnings);
        if (before.Server != server || before.Epoch != view.Epoch)
        {
            await RefuseAsync(server, _log.ReadNewest(life), life);
            return "";
        }

        // A statement that has just begun may be in the log, and its warning not be counted yet.
        _keptLog = definitions != before.Definitions && !_keptLog;
        if (warnings == before.Warnings)
        {
            if (!_keptLog)
            {
                _log.SkipToEnd();
            }

            return "";
        }

        var replaced = _log.ReadNew(life);
        await RefuseAsync(server, replaced, life);
        var kept = replaced.Where(one => !one.IsRefused).Select(one => $"{one.Table} ({one.Engine})");
        foreach (var some in kept.Distinct().Chunk(ListedAtOnce))
        {
            var text = $"these tables were created with InnoDB instead of the requested engine: {string.Join(", ", some)}";
            loop.PostOrWait(new EventRaised(new Reason(EventCodes.EngineReplaced, text)));
        }

        return "";
    }

    private async Task RefuseAsync(LocalServer server, IEnumerable<ReplacedEngine> replaced, CancellationToken life)
    {
        var created = replaced.Where(one => one.IsRefused).Select(one => (one.Table, one.Engine)).ToList();
        if (created.Count > 0 && await server.RefuseTablesAsync(created, life) is Outcome<List<string>>.Done { Value: var notes })
        {
            notes.ForEach(note => loop.PostOrWait(new EventRaised(new Reason(EventCodes.EngineRefused, PlainText.OneLine(note)))));
        }
    }
}
