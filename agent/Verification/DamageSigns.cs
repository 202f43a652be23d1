using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>Acts on signs of damage: lines in mysqld's log, a damaged file on another member, and followers that cannot receive.</summary>
internal sealed class DamageSigns(IVerifiedNode node, PageChecks pages)
{
    private readonly DamageLog _log = new(node.ErrorLog);
    private HashSet<string> _checkedFiles = [];
    private HashSet<NodeId> _checkedFor = [];

    /// <summary>What mysqld has logged so far is about other data.</summary>
    public void Forget() => _log.ReadNew(startFailed: false);

    /// <inheritdoc cref="DamageLog.ReadNew"/>
    public async Task ReadLogAsync(bool startFailed, CancellationToken life)
    {
        var (damage, missesFile) = _log.ReadNew(startFailed);
        if (damage is not null)
        {
            node.ReportDefect(DataDefect.OfFile(null, damage));
        }
        else if (missesFile && !startFailed)
        {
            await pages.CheckAsync(null, life); // the recovery of an interrupted DDL may have settled it since
        }
    }

    /// <summary>A clone copies damage, so this node may have that of another member.</summary>
    public async Task CheckSharedFilesAsync(CancellationToken life)
    {
        var files = (node.View?.Members ?? []).Select(m => m.Defect?.File).OfType<string>().ToHashSet();
        foreach (var file in node.Self is { Defect: null } ? files.Except(_checkedFiles) : [])
        {
            await pages.CheckAsync(file, life);
        }

        _checkedFiles = files;
    }

    public async Task CheckBinaryLogsAsync(CancellationToken life)
    {
        var stuck = (node.Self is { Role: MemberRole.Leader } ? node.View!.Members : [])
            .Where(m => m.Problems.Any(p => p.Code == "receiver-error")).ToList();
        var problem = stuck.Where(m => !_checkedFor.Contains(m.Id))
            .Select(m => BinlogCheck.Problem(node.MysqldDirectory, m.Executed.Union(m.Received), life)).FirstOrDefault(p => p is not null);
        _checkedFor = [.. stuck.Select(m => m.Id)];
        if (problem is not null)
        {
            node.ReportDefect(new DataDefect(problem));

            // Followers that have everything can then connect without reading the damaged log.
            await using var server = new TableReader(node.Agent, life);
            _ = await server.RunAsync(Statements.RotateLogs);
        }
    }
}
