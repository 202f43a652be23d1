using System.IO.Hashing;
using System.Text;
using Microsoft.Extensions.Logging;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>On the node that makes the base copies: looks for damaged and missing objects, and deletes those that have expired.</summary>
/// <param name="needsCopy">Receives the time after which a base copy has to begin.</param>
internal sealed class BackupSurveying(
    BackupSettings settings, OpenBackups backups, IBackupNode node, BackupConditions conditions, Action<DateTimeOffset> needsCopy,
    ILogger logger)
{
    /// <summary>The pause after a survey for each of its requests, so that large and small archives cost the same.</summary>
    private static readonly TimeSpan PerRequest = TimeSpan.FromSeconds(4);

    /// <summary>Each object is read once in this many minutes, which is a week.</summary>
    private const int AuditMinutes = 7 * 24 * 60;

    private DateTimeOffset _next;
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
        if (node.View is not { Established: true } view || BaseCopying.Copier(view) != view.Self || backups.Vault is not { } vault)
        {
            if (BaseCopying.IsAnotherNodesJob(node.View))
            {
                conditions.SetProblem("survey", "");
            }

            return;
        }

        List<string> seen =
        [
            .. await BaseCopies.IdsAsync(vault, cancellation),
            .. await vault.ListAsync(ObjectNames.Suspects, "", cancellation).Select(o => o.Name).ToListAsync(cancellation),
            .. await vault.ListAsync(ObjectNames.Stops, "", cancellation).Select(o => o.Name).ToListAsync(cancellation),
        ];
        if (now < _next && seen.SequenceEqual(_seen))
        {
            return;
        }

        var reader = new ArchiveReader(vault, retries: false);
        await ReportAsync(await ArchiveSurvey.TakeAsync(reader, null, cancellation), now, cancellation);
        (_next, _seen) = (now + (PerRequest * reader.Requests), seen);

        // After a long pause as another node's job, that node has read the objects.
        (var after, _audited) = (minute - _audited > 24 * 60 ? minute : _audited, minute);
        await ReportAsync(await ArchiveSurvey.TakeAsync(reader, name => IsAudited(name, after, minute), cancellation), now, cancellation);
        if (await Retirement.RunAsync(reader, settings.Keep, settings.Rule, now, cancellation) is var (copies, logs) && copies + logs > 0)
        {
            BackupLog.Retired(logger, copies, logs);
        }

        Heap.Trim();
    }

    private async Task ReportAsync(ArchiveSurvey survey, DateTimeOffset begun, CancellationToken cancellation)
    {
        await survey.RecordAsync(cancellation);
        (var known, _faults) = (_faults, [.. survey.Faults]);
        foreach (var fault in _faults.Except(known).Take(3))
        {
            node.ReportEvent(new Reason("backups", $"{fault}; 'mysqlha backup list' shows which moments can be restored"));
        }

        conditions.SetProblem(
            "survey", survey.NeedsCopy && _faults is [.., var last] ? $"the newest backup is damaged, so a base copy is due: {last}" : "");
        if (survey.NeedsCopy && (survey.Archive.Copies.Length > 0 || _faults.Count > 0))
        {
            needsCopy(begun);
        }
    }
}
