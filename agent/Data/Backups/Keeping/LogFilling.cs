using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>While this node follows: archives transactions for the leader that the leader's own log lacks.</summary>
internal sealed class LogFilling(OpenBackups backups, string dataDirectory, IBackupNode node, ILogger logger)
{
    /// <summary>How long a lagging member may catch up before it supplies the transactions that it has. The leader waits longer.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(30);

    private WantedLog? _given;
    private WantedLog? _asked;
    private DateTimeOffset _since;

    public async Task SupplyAsync(CancellationToken cancellation)
    {
        if (node.View is not { Backups.Wanted: { } wanted } view || wanted.Epoch != view.Epoch || view.Leader == view.Self
            || wanted.Equals(_given)
            || view.Member(view.Self) is not { Executed: var executed } || executed.Common(wanted.Transactions).IsEmpty
            || backups.Vault is not { } vault)
        {
            return;
        }

        if (!wanted.Equals(_asked))
        {
            (_asked, _since) = (wanted, DateTimeOffset.UtcNow);
        }

        if (!executed.Contains(wanted.Transactions) && DateTimeOffset.UtcNow - _since < CatchUp)
        {
            return;
        }

        await LogFill.WriteAsync(vault, new LogCutter(dataDirectory), wanted.Epoch, wanted.Transactions, executed, cancellation);
        _given = wanted;
        BackupLog.Filled(logger, executed.Common(wanted.Transactions).Count);
    }
}
