using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>The audit trail for the API. It is built again only after a change, because views are built all the time.</summary>
internal sealed class AuditViews(NodeState node)
{
    private ImmutableArray<AuditEntry> _shown = [];
    private int _removed;
    private ImmutableArray<AuditView> _views = [];

    public ImmutableArray<AuditView> Build()
    {
        if (node.State.Audit != _shown || node.State.Removed.Count != _removed)
        {
            _shown = node.State.Audit;
            _removed = node.State.Removed.Count;
            _views = [.. node.State.Audit.Select(ViewOf)];
        }

        return _views;
    }

    private AuditView ViewOf(AuditEntry e) => new(
        e.Number, ClusterViewBuilder.Time(e.At), e.Caller.Name, e.Caller.Role, e.Caller.From, NameOf(e.Via),
        PlainText.OneLine(e.Request), e.Answer?.Outcome,
        e.Answer is { Reason: var why } ? why with { Text = MysqlWords.WithoutRows(why.Text) } : null); // early versions stored row data

    /// <summary>Works also for a node that is no longer a member.</summary>
    private string NameOf(NodeId member) =>
        node.State.Removed.TryGetValue(member, out var removed) ? $"{removed.Name} ({removed.Host})" : node.NameOf(member);
}
