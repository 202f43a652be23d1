using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>R26: restores the newest moment of a primary's backups, as the data of a standby.</summary>
/// <param name="statements">They give the data the standby's own accounts.</param>
public sealed class PrimaryCopy(
    IBackupNode node, BackupVault primary, string directory, IReadOnlyList<string> statements)
{
    /// <summary>The standby serves reads from its old data meanwhile.</summary>
    public bool InBackground { get; init; }

    /// <summary>The ids of the primary's base copies.</summary>
    public Task<IReadOnlyList<string>> BaseCopiesAsync(CancellationToken cancellation) =>
        BaseCopies.IdsAsync(primary, cancellation);

    /// <summary>Returns the position of the data. Throws what <see cref="RestoreRun"/> throws.</summary>
    public Task<ArchivePosition> RunAsync(
        IProgress<RestoreProgress> progress, CancellationToken cancellation)
    {
        var archive = new ArchiveReader(primary);
        return archive.RestoreAsync(
            new RestorePoint.Latest(),
            plan => RestoreAsync(archive, plan, progress, cancellation),
            cancellation);
    }

    private async Task<ArchivePosition> RestoreAsync(
        ArchiveReader archive,
        RestorePlan plan,
        IProgress<RestoreProgress> progress,
        CancellationToken cancellation)
    {
        await RequireFileSettingsAsync(plan.Copy.Copy, cancellation);
        var run = new RestoreRun(archive, node.Mysqld.Command, directory)
        {
            InBackground = InBackground,
            ForStandby = statements,
            AssumedZone = node.Record.Zone() ?? ServerZone.OfMachine,
        };
        var view = node.View!;
        var ownVersion = view.Member(view.Self)?.MysqlVersion;
        var failsOnPrimaryToo = MysqlVersions.CompareSeries(ownVersion, plan.Copy.Copy.Server) == 0;
        try
        {
            _ = await run.RunAsync(plan, progress, cancellation);
        }
        catch (RestoreFailedException e)
            when (!e.Missing.IsEmpty && failsOnPrimaryToo && !cancellation.IsCancellationRequested)
        {
            await ApplierStop.WriteAsync(primary, plan.Transactions.Minus(e.Missing), cancellation);
            throw;
        }

        if (await archive.KnownAsync(cancellation) is not { Log: [.., var last] })
        {
            return new ArchivePosition(0, 0, plan.Transactions, plan.Copy.Copy.Begun);
        }

        var position = ArchiveTail.PositionAfter(last.Head, plan.Transactions);
        return position with { Numbered = plan.Numbered };
    }

    /// <summary>With other values, the standby's mysqld would not start on the copy.</summary>
    private async Task RequireFileSettingsAsync(BaseCopy copy, CancellationToken cancellation)
    {
        await using var server = new TableReader(node.Agent, cancellation);
        foreach (var (name, theirs) in copy.Settings)
        {
            var own = await server.RowAsync($"SELECT @@global.{Sql.Name(name)}");
            if (own.First != theirs)
            {
                throw new RestoreRefusedException(
                    $"the primary has {name} = {Quoted.Of(theirs)},"
                    + $" and this standby {Quoted.Of(own.First)};"
                    + " create the standby again, with the primary's value under 'settings'");
            }
        }
    }
}
