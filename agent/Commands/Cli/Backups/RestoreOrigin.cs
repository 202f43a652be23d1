using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The backups from which a moment is restored. For a time, these are those of the cluster that was the primary then.</summary>
internal sealed record RestoreOrigin(BackupVault Vault, RestorePoint Point)
{
    /// <param name="isNamed">The operator has named this cluster, so no other one is chosen.</param>
    public static async Task<RestoreOrigin> ChooseAsync(
        BackupVault vault,
        bool isNamed,
        RestorePoint point,
        TextWriter notes,
        CancellationToken cancellation)
    {
        var asked = new RestoreOrigin(vault, point);
        if (point is not RestorePoint.AtTime { Time: var time })
        {
            return asked;
        }

        if (await PrimaryAtAsync(vault, isNamed, time, cancellation) is not { } former)
        {
            return asked;
        }

        var theirs = former.Vault;
        if (theirs.Cluster != vault.Cluster)
        {
            var then = $"the primary at that time was {StandbyView.NameOf(theirs.Cluster)}";
            var hasBackups = await former.HasBaseCopyAsync(cancellation);
            if (!isNamed && !hasBackups)
            {
                throw new ClientException(
                    ExitCodes.Refused,
                    $"{then}, which has no backups here; choose another time, "
                    + $"or pass --cluster {vault.Cluster} for a result that may lack commits from before that time");
            }

            if (isNamed)
            {
                var exact = hasBackups
                    ? $"--cluster {theirs.Cluster} has them all"
                    : "that cluster has no backups here";
                notes.WriteLine(
                    $"warning: {then}, "
                    + $"so the result may lack commits from before that time; {exact}");
                return asked;
            }

            notes.WriteLine($"note: {then}, so its backups are used");
        }

        if (isNamed || !await former.WasLostBeforeAsync(time, cancellation))
        {
            return new RestoreOrigin(theirs, point);
        }

        notes.WriteLine(
            "note: that primary was lost before that time, and not replaced yet, "
            + "so all of its archive is restored");
        return new RestoreOrigin(theirs, new RestorePoint.Latest());
    }

    /// <summary>Null: it is not known, and the operator has named the cluster.</summary>
    private static async Task<FormerPrimary?> PrimaryAtAsync(
        BackupVault vault, bool isNamed, DateTimeOffset time, CancellationToken cancellation)
    {
        try
        {
            return await PrimaryHistory.AtAsync(vault, time, cancellation);
        }
        catch (BackupDamagedException e)
        {
            var why = $"it is not known which cluster was the primary at that time: {e.Message}; "
                + "name it with --cluster";
            return isNamed ? null : throw new ClientException(ExitCodes.Refused, why);
        }
    }
}
