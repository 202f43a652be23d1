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
    public async Task ReadLogAsync(bool startFailed, CancellationToken cancellation)
    {
        var (damage, missesFile) = _log.ReadNew(startFailed);
        if (damage is not null)
        {
            node.ReportDefect(DataDefect.OfFile(null, damage));
        }
        else if (missesFile && !startFailed)
        {
            // The recovery of an interrupted DDL may have settled it since.
            await pages.CheckAsync(null, cancellation);
        }
    }

    /// <summary>A clone copies damage, so this node may have that of another member.</summary>
    public async Task CheckSharedFilesAsync(CancellationToken cancellation)
    {
        var members = node.View?.Members ?? [];
        var files = members.Select(m => m.Defect?.File).OfType<string>().ToHashSet();
        var toCheck = node.Self is { Defect: null } ? files.Except(_checkedFiles) : [];
        foreach (var file in toCheck)
        {
            await pages.CheckAsync(file, cancellation);
        }

        _checkedFiles = files;
    }

    public async Task CheckBinaryLogsAsync(CancellationToken cancellation)
    {
        var members = node.Self is { Role: MemberRole.Leader } ? node.View!.Members : [];
        var stuck = members.Where(m => m.Problems.Any(p => p.Is(ReasonCodes.ReceiverError))).ToList();
        var problem = FirstLogProblem(stuck.Where(m => !_checkedFor.Contains(m.Id)), cancellation);
        _checkedFor = [.. stuck.Select(m => m.Id)];
        if (problem is not null)
        {
            node.ReportDefect(new DataDefect(problem));

            // Followers that have everything can then connect without reading the damaged log.
            await using var server = new TableReader(node.Agent, cancellation);
            _ = await server.RunAsync(Statements.RotateLogs);
        }
    }

    private string? FirstLogProblem(
        IEnumerable<MemberView> followers, CancellationToken cancellation)
    {
        foreach (var follower in followers)
        {
            var held = follower.Executed.Union(follower.Received);
            var problem = BinlogCheck.Problem(node.MysqldDirectory, held, cancellation);
            if (problem is not null)
            {
                return problem;
            }
        }

        return null;
    }
}
