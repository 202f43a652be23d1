using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>The whole transactions of one log object that a standby lacks.</summary>
/// <param name="Files">Relay logs with them. They exist until the next batch is requested.</param>
/// <param name="After">The standby's position when they are applied.</param>
public sealed record ArchiveBatch(
    LogHead Head,
    GtidSet Transactions,
    IReadOnlyList<string> Files,
    long Bytes,
    ArchivePosition After);

/// <summary>The archived log does not continue a standby's data, so only a new copy helps.</summary>
public sealed class ArchiveBrokenException(string why) : Exception(why);

/// <summary>
/// R26: reads another cluster's log as it is archived. A large transaction is collected on the disk, because its end may never come.
/// </summary>
/// <param name="folder">A folder that nothing else uses.</param>
public sealed class ArchiveTail(Func<BackupVault> vault, ArchivePosition position, string folder)
    : IDisposable
{
    private LogCursor? _cursor;
    private RelayLogWriter? _writer;
    private (long Epoch, long Number) _added;
    private bool _isSecondTry;

    /// <summary>Why the newest object is unusable; null: it is not. Only a later one shows whether it had transactions.</summary>
    public string? Damage { get; private set; }

    /// <summary>Null: there is nothing new. Throws <see cref="ArchiveBrokenException"/> and <see cref="BackupStorageException"/>.</summary>
    /// <param name="thorough">Null is returned only if the archive had nothing more when the call began.</param>
    public async Task<ArchiveBatch?> NextAsync(bool thorough, CancellationToken cancellation)
    {
        if (thorough && Damage is not null)
        {
            _cursor = null; // a missing key may have been added since
        }

        while (true)
        {
            try
            {
                _cursor ??= new LogCursor(vault, position.Epoch, position.Number);
                if (await _cursor.NextAsync(thorough, cancellation) is not { } log)
                {
                    return null;
                }

                if (!await FitsAsync(log.Head, cancellation))
                {
                    continue;
                }

                var batch = Add(log);
                if (batch is not null)
                {
                    return batch;
                }
            }
            catch (BackupDamagedException e)
            {
                if (Damage is null)
                {
                    Damage = e.Message;
                    await SuspectAsync(e.Name, cancellation);
                }
            }
        }
    }

    public void Dispose()
    {
        _writer?.Dispose();
        _writer = null;
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>The position after an object whose transactions, and all earlier ones, a standby has.</summary>
    internal static ArchivePosition PositionAfter(LogHead head, GtidSet transactions)
    {
        var isMidTransaction = head is { Part: not null, Holds.IsEmpty: true };
        var parts = isMidTransaction ? (head.PartAt / LogObjectFormat.MaxBytes) + 1 : 0;
        var until = head.Last > head.Until ? head.Last.Value : head.Until;
        return new ArchivePosition(head.Epoch, head.Number - parts, transactions, until);
    }

    /// <summary>A gap is looked at twice: a list may have missed a new object, or a missing key may have been added since.</summary>
    private async Task<bool> FitsAsync(LogHead head, CancellationToken cancellation)
    {
        var name = ObjectNames.Log(head.Epoch, head.Number);
        switch (position.FitOf(head.Before, head.Holds, head.Undone))
        {
            case ArchiveFit.Continues:
                return true;
            case ArchiveFit.Undone:
                throw new ArchiveBrokenException(
                    "the primary has given up transactions that this standby has applied");
            case ArchiveFit.Gap when !_isSecondTry:
                _isSecondTry = true;
                _cursor = null;
                return false;
            default:
                await SuspectAsync(name, cancellation);
                var missing = head.Before.Minus(position.Transactions).Count;
                var gap = $"the primary's archived log lacks {missing} transactions before '{name}'";
                throw new ArchiveBrokenException(Damage ?? gap);
        }
    }

    /// <summary>The primary then surveys its backups, and makes a base copy if one is needed.</summary>
    private async Task SuspectAsync(string name, CancellationToken cancellation)
    {
        try
        {
            await ArchiveSurvey.SuspectAsync(vault(), name, cancellation);
        }
        catch (Exception e) when (e is BackupStorageException or BackupConflictException)
        {
            // Its regular surveys find the fault too, only later.
        }
    }

    /// <summary>Null: the object has only a part of a transaction.</summary>
    private ArchiveBatch? Add(LogObject log)
    {
        var head = log.Head;
        var wanted = head.Holds.Union(GtidSet.Parse(head.Part ?? "")).Minus(position.Transactions);
        var continuesPart = head.PartAt > 0 && _added == (head.Epoch, head.Number - 1);
        _added = (head.Epoch, head.Number);
        if (_writer is null || !continuesPart)
        {
            Dispose();
            SecretFile.CreateDirectory(folder);
            _writer = new RelayLogWriter(folder, wanted);
        }

        var name = ObjectNames.Log(head.Epoch, head.Number);
        _ = LogEvents.TransactionsOf(name, log);
        _writer.Add(name, log);
        if (head is { Part: not null, Holds.IsEmpty: true })
        {
            return null;
        }

        using var writer = _writer;
        _writer = null;
        if (!writer.Left.IsEmpty)
        {
            throw new BackupDamagedException(name, "ends a transaction whose beginning is missing");
        }

        var numbersRows = head.Numbered is { } last && wanted.Contains(last.Transaction);
        var after = PositionAfter(head, position.Transactions.Union(wanted)) with
        {
            Numbered = numbersRows ? head.Numbered : position.Numbered,
        };
        position = after.Until > position.Until ? after : after with { Until = position.Until };
        _isSecondTry = false;
        Damage = null;
        return new ArchiveBatch(head, wanted, writer.Files, writer.Length, position);
    }
}
