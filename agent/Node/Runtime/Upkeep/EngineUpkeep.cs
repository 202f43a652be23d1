using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// On a leader: reports tables for which a client requested another engine, and which were created with InnoDB. MySQL notifies only the
/// client, in a warning that most tools do not show, so the agent lists these tables as events.
/// </summary>
internal sealed class EngineUpkeep(string dataDirectory, DeferredLoop loop)
{
    private const int ListedAtOnce = 20;
    private readonly EngineLog _log = new(dataDirectory);
    private (LocalServer? Server, long Warnings) _seen;

    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        var counted = await server.CountDefinitionWarningsAsync(life);
        if (counted is not Outcome<long>.Done { Value: var warnings })
        {
            return "";
        }

        if (_seen.Server != server || warnings == _seen.Warnings)
        {
            _seen = (server, warnings);
            _log.SkipToEnd();
            return "";
        }

        _seen = (server, warnings);
        foreach (var some in _log.ReadNew(life).Distinct().Chunk(ListedAtOnce))
        {
            loop.PostOrWait(new AccountsNoted(new Reason(
                "engine-replaced",
                "these tables were created with InnoDB instead of the requested engine: "
                + string.Join(", ", some.Select(t => $"{t.Table} ({t.Engine})")))));
        }

        return "";
    }
}
