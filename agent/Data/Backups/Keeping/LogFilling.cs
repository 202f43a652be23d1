using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>While this node follows: archives transactions for the leader that the leader's own log lacks.</summary>
internal sealed class LogFilling(
    OpenBackups backups, string dataDirectory, IBackupNode node, ILogger logger)
{
    /// <summary>How long a lagging member may catch up before it supplies the transactions that it has. The leader waits longer.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(30);

    private WantedLog? _given;
    private WantedLog? _asked;
    private DateTimeOffset _since;

    public async Task SupplyAsync(CancellationToken cancellation)
    {
        if (node.View is not { Backups.Wanted: { } wanted } view)
        {
            return;
        }

        var isAsked = wanted.Epoch == view.Epoch && view.Leader != view.Self && !wanted.Equals(_given);
        if (!isAsked || view.Member(view.Self) is not { Executed: var executed })
        {
            return;
        }

        var available = executed.Common(wanted.Transactions);
        if (available.IsEmpty || backups.Vault is not { } vault)
        {
            return;
        }

        if (!wanted.Equals(_asked))
        {
            _asked = wanted;
            _since = DateTimeOffset.UtcNow;
        }

        if (!executed.Contains(wanted.Transactions) && DateTimeOffset.UtcNow - _since < CatchUp)
        {
            return;
        }

        var cutter = new LogCutter(dataDirectory);
        await LogFill.WriteAsync(
            vault, cutter, wanted.Epoch, wanted.Transactions, executed, cancellation);
        _given = wanted;
        BackupLog.Filled(logger, available.Count);
    }
}
