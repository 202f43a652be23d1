using System.IO.Hashing;
using System.Text;
using Microsoft.Extensions.Logging;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>On the node that makes the base copies: looks for damaged and missing objects, and deletes those that have expired.</summary>
/// <param name="needsCopy">Receives the time after which a base copy has to begin.</param>
internal sealed class BackupSurveying(
    BackupSettings settings,
    OpenBackups backups,
    IBackupNode node,
    BackupConditions conditions,
    Action<DateTimeOffset> needsCopy,
    ILogger logger)
{
    /// <summary>The pause after a survey for each of its requests, so that large and small archives cost the same.</summary>
    private static readonly TimeSpan PerRequest = TimeSpan.FromSeconds(4);

    /// <summary>Leaves ten minutes for a survey, so that a deleted object is found within an hour.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(50);

    /// <summary>Each object is read once in this many minutes, which is a week.</summary>
    private const int AuditMinutes = 7 * 24 * 60;

    private readonly Stocktaking _stock = new(settings);
    private DateTimeOffset _next;
    private DateTime _recordsRetiredOn;
    private long _audited;
    private List<string> _seen = [];
    private List<string> _faults = [];

    /// <summary>Whether an object's minute of the week is after the first of these, and not after the second.</summary>
    internal static bool IsAudited(string name, long after, long until) =>
        (until + ~Crc32.HashToUInt32(Encoding.ASCII.GetBytes(name))) % AuditMinutes < until - after;

    public async Task CheckAsync(CancellationToken cancellation)
    {
        var now = DateTimeOffset.UtcNow;
        var minute = now.ToUnixTimeSeconds() / 60;
        if (!CopyDuty.IsOwnJob(node.View) || backups.Vault is not { } vault)
        {
            if (CopyDuty.IsAnotherNodesJob(node.View))
            {
                conditions.SetProblem("survey", "");
                conditions.SetProblem("losses", "");
                _stock.Forget();
                _next = default;
            }

            return;
        }

        var entries = await vault.NamesAsync(ObjectNames.Kept, cancellation);
        List<string> seen =
        [
            .. await BaseCopies.IdsAsync(vault, cancellation),
            .. await vault.NamesAsync(ObjectNames.Suspects, cancellation),
            .. await vault.NamesAsync(ObjectNames.Stops, cancellation),
            .. entries,
        ];
        if (now < _next && seen.SequenceEqual(_seen))
        {
            return;
        }

        var inventory = Inventory.Of(vault, entries);
        var reader = new ArchiveReader(vault, retries: false);
        var survey = await ArchiveSurvey.TakeAsync(reader, null, cancellation);
        await ReportAsync(vault.Cluster, inventory, survey, now, cancellation);
        var pause = PerRequest * reader.Requests;
        _next = now + (pause < LongestPause ? pause : LongestPause);
        _seen = seen;

        // After a long pause as another node's job, that node has read the objects.
        var after = minute - _audited > 24 * 60 ? minute : _audited;
        _audited = minute;
        var audit = await ArchiveSurvey.TakeAsync(
            reader, name => IsAudited(name, after, minute), cancellation);
        await ReportAsync(vault.Cluster, inventory, audit, now, cancellation);

        var (copies, logs) =
            await Retirement.RunAsync(reader, settings.Keep, settings.Rule, now, cancellation);
        if (copies + logs > 0)
        {
            BackupLog.Retired(logger, copies, logs);
        }

        if (now.Date != _recordsRetiredOn)
        {
            _ = await AuditObject.RetireAsync(vault, cancellation);
            _recordsRetiredOn = now.Date;
        }

        Heap.Trim();
    }

    private async Task ReportAsync(
        string cluster, Inventory inventory, ArchiveSurvey survey, DateTimeOffset begun, CancellationToken cancellation)
    {
        await survey.RecordAsync(cancellation);
        conditions.Update(status => status with { Restorable = survey.StatusAt(begun) });
        var known = _faults;
        _faults = [.. survey.Faults];
        foreach (var fault in _faults.Except(known).Take(3))
        {
            var text = $"{fault}; 'mysqlha backup list' shows which moments can be restored";
            node.ReportEvent(new Reason(ReasonCodes.Backups, text));
        }

        var problem = survey.NeedsCopy && _faults is [.., var last]
            ? $"the newest backup is damaged, so a base copy is due: {last}"
            : "";
        conditions.SetProblem("survey", problem);
        if (survey.NeedsCopy && (survey.Archive.Copies.Length > 0 || _faults.Count > 0))
        {
            needsCopy(begun);
        }

        await _stock.RunAsync(cluster, inventory, survey, begun, cancellation);
        conditions.SetProblem("losses", ProblemOf([.. inventory.Losses], cluster));
    }

    private static string ProblemOf(List<string> losses, string cluster)
    {
        if (losses.Count == 0)
        {
            return "";
        }

        var more = losses.Count > 1 ? $", and 'mysqlha backup list' names {losses.Count - 1} more" : "";
        return $"{losses[0]}{more}; find out who did that, and bring the objects back"
            + $" or run 'mysqlha backup accept-loss --cluster {cluster}'";
    }
}
