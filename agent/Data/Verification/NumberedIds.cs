using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>
/// R29: what becomes of an <see cref="UnprovedTable"/>. A follower compares it with the leader's. A new leader has nobody to compare it
/// with, so it sets the table aside before clients come in. A leader that holds the right ids puts it back.
/// </summary>
internal sealed class NumberedIds(IVerifiedNode node, LeaderConnection link, NumberingJob watch)
{
    private IEnumerable<UnprovedTable> InUse => watch.Unproved.Where(table => !table.IsAside);

    /// <summary>On a follower. A table that differs, or that cannot be compared, is proved by its repair.</summary>
    public async Task ProveAsync(CancellationToken cancellation)
    {
        if (node.Self is not { Defect: null or { OnlyStopWords: true } } || link.Leader is not { } leader || !InUse.Any())
        {
            return;
        }

        await link.CompareAsync(leader, async (comparer, requireValid, _) =>
        {
            foreach (var unproved in InUse)
            {
                var verdict = await comparer.CompareAsync(SchemaObject.Of(unproved.Table));
                requireValid();
                var defect = verdict.WhyNotCompared is { } why ? DataDefect.OfTable(unproved.Table, why) : verdict.Defect;
                if (defect is null)
                {
                    watch.Proved([unproved]);
                }
                else
                {
                    node.ReportDefect(defect);
                }
            }
        }, cancellation);
    }

    /// <summary>Before a promotion, when all is applied. True: clients have to stay out until <see cref="SetAsideAsync"/>.</summary>
    /// <param name="replaysAnother">The cluster follows a link's source or a primary, whose own comparisons cover its leader.</param>
    public bool MustSetAside(bool replaysAnother)
    {
        watch.Read();
        if (replaysAnother)
        {
            watch.Proved(InUse);
        }

        return InUse.Any();
    }

    /// <summary>On a leader whose clients are locked out.</summary>
    public async Task<Nothing> SetAsideAsync(CancellationToken cancellation)
    {
        watch.Read();
        await using var server = new TableReader(node.Agent, cancellation);
        foreach (var unproved in InUse)
        {
            if (await TableKeys.SetAsideAsync(server, unproved.Table) is { } aside)
            {
                node.ReportEvent(new Reason(EventCodes.TableSetAside, PlainText.OneLine(
                    $"{unproved.Table} is named {aside} for now, because this new leader may have given its rows other ids")));
            }
            else
            {
                watch.Proved([unproved]);
            }
        }

        watch.Read();
        return default;
    }

    /// <summary>On a leader that takes writes.</summary>
    public async Task PutBackAsync(CancellationToken cancellation)
    {
        if (node.Self is not { Role: MemberRole.Leader, Readable: true } self)
        {
            return;
        }

        if (!self.Writable)
        {
            // It replays another's log, and its agent may have read that before it knew its role.
            var replaysAnother = node.View is { Standby.Phase: StandbyPhase.Following } or { Link: not null };
            watch.Proved(replaysAnother ? InUse : []);
            return;
        }

        await using var server = new TableReader(node.Agent, cancellation);
        foreach (var (table, former) in watch.Held)
        {
            _ = await server.RunAsync($"SET SESSION lock_wait_timeout = 2; RENAME TABLE {Sql.Name(table)} TO {Sql.Name(former)}");
            watch.Read();
            node.ReportEvent(
                new Reason(EventCodes.TablePutBack, PlainText.OneLine($"{former} is back, with the ids that clients were told")));
        }
    }
}
