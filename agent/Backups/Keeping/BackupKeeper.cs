using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>This node's part of the cluster's backups, and the answers to operators' requests about them.</summary>
internal sealed class BackupKeeper : IAsyncDisposable
{
    private readonly OpenBackups? _backups;
    private readonly LogArchiving? _log;
    private readonly LogFilling? _filling;
    private readonly BaseCopying? _copies;
    private readonly BackupProving? _proofs;
    private readonly IBackupNode _node;

    public BackupKeeper(IBackupNode node, ILogger logger)
    {
        _node = node;
        if (node.Backup is { } settings)
        {
            _backups = new OpenBackups(settings, node);
            var conditions = new BackupConditions(node);
            _log = new LogArchiving(_backups, node.MysqldDirectory, node, conditions, logger);
            _filling = new LogFilling(_backups, node.MysqldDirectory, node, logger);
            var turn = new BackupTurn(node, node.Heartbeat);
            _copies = new BaseCopying(settings, _backups, turn, node, conditions, logger);
            _proofs = new BackupProving(_backups, turn, node, conditions, logger);
        }
    }

    /// <summary>Runs until cancelled. Does nothing if the configuration names no backups.</summary>
    public Task RunAsync(CancellationToken cancellation) => _log is null ? Task.CompletedTask
        : Task.WhenAll(
            _log.RunAsync(cancellation), _filling!.RunAsync(cancellation),
            Task.Run(() => _copies!.RunAsync(cancellation), CancellationToken.None),
            Task.Run(() => _proofs!.RunAsync(cancellation), CancellationToken.None));

    /// <summary>
    /// A replay of the archived log may go wrong as this node's applier did, so a new base copy is due if it is this node's job.
    /// </summary>
    public void RequestCopy() => _copies?.NeededAfter = DateTimeOffset.UtcNow;

    public async Task<OperatorAnswer> AnswerAsync(ServerRequest request, CancellationToken cancellation)
    {
        if (_backups is null)
        {
            return Refused("no-backups", "the configuration of this node names no backups; add 'backup:' to agent.yaml on every node");
        }

        try
        {
            return _backups.Vault is not { } vault ? Refused("not-founded", "this node is in no cluster yet")
                : request is ListBackupsRequest ? await ListAsync(vault, cancellation)
                : request is KeepKeyRequest { Answer: var answer } ? await KeepAsync(vault, answer, cancellation)
                : request is VerifyBackupsRequest ? _proofs!.Begin()
                : _copies!.Begin();
        }
        catch (Exception e) when (e is BackupStorageException or BackupDamagedException or BackupKeyException)
        {
            return Refused("backups", e.Message);
        }
    }

    /// <summary>
    /// Returns the transactions that the archive no longer needs from a binary log; all of them if there are no backups. Reads the storage,
    /// because there may be no leader to ask. Throws <see cref="IOException"/> if that fails.
    /// </summary>
    public async Task<GtidSet> ArchivedOfAsync(GtidSet transactions, CancellationToken cancellation)
    {
        try
        {
            return _backups is null || transactions.IsEmpty ? transactions
                : _backups.Vault is { } vault && await ArchiveEnd.FindAsync(vault, _node.View?.Epoch ?? 0, cancellation) is { } end
                    ? transactions.Minus(transactions.Minus(end.Transactions))
                : GtidSet.Empty;
        }
        catch (Exception e) when (e is BackupStorageException or BackupDamagedException or BackupKeyException or OperationCanceledException)
        {
            throw new IOException($"the agent cannot determine which logs are archived: {e.Message}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_log is not null)
        {
            await _log.DisposeAsync();
        }

        if (_backups is not null)
        {
            await _backups.DisposeAsync();
        }
    }

    private static OperatorAnswer Refused(string code, string why) => new(OperatorOutcome.Refused, new Reason(code, why));

    private async Task<OperatorAnswer> ListAsync(BackupVault vault, CancellationToken cancellation)
    {
        var copies = await BaseCopies.ListAsync(vault, cancellation);
        var end = await ArchiveEnd.FindAsync(vault, _node.View?.Epoch ?? 0, cancellation);
        var views = copies.Select(c => new BaseCopyView(
            c.Id, c.Copy.Node, c.Copy.Begun, c.Copy.Ended, c.Copy.Files.Sum(f => f.Length), c.Copy.Transactions))
            .Reverse().ToImmutableArray();
        var from = await BaseCopies.ContinuedFromAsync(vault, copies, end, cancellation);
        var view = new BackupsView(vault.Place, _backups!.Key, from, end?.Until, views)
        {
            Question = await KeptKey.QuestionAsync(vault, _backups.Key, cancellation) is { } question
                ? new KeyQuestion(question.Name, Convert.ToBase64String(question.Sealed))
                : null,
            Proof = await ProofRecords.NewestAsync(vault, cancellation) is { } proof ? BackupProving.View(proof) : null,
        };
        return new OperatorAnswer(OperatorOutcome.Done, new Reason("backups", $"{views.Length} base copies in {vault.Place}"))
        {
            Backups = view,
        };
    }

    private async Task<OperatorAnswer> KeepAsync(BackupVault vault, string answer, CancellationToken cancellation) =>
        await KeptKey.ConfirmAsync(vault, _backups!.Key, answer, DateTimeOffset.UtcNow, cancellation)
            ? new OperatorAnswer(
                OperatorOutcome.Done, new Reason("key-kept", $"your copy of the backup key {_backups.Key} opens the backups"))
            : Refused("wrong-key", $"the answer does not match the backup key {_backups.Key}; check your copy of the key");
}
