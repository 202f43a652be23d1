using MySqlHa.Model;
using MySqlHa.Core;
using MySqlHa.Failover;

namespace MySqlHa.Runtime;

/// <summary>
/// The effect runner's access to the loop. The runner is created before the loop, so inputs are kept until the loop exists.
/// </summary>
internal sealed class DeferredLoop
{
    private readonly Lock _gate = new();
    private readonly List<CoreInput> _early = [];
    private NodeLoop? _loop;
    private NodeCore? _core;

    public void Attach(NodeLoop loop, NodeCore core)
    {
        lock (_gate)
        {
            _loop = loop;
            _core = core;
            _early.ForEach(loop.PostOrWait);
            _early.Clear();
        }
    }

    public void Post(CoreInput input) => _loop?.Post(input);

    public void PostOrWait(CoreInput input)
    {
        lock (_gate)
        {
            if (_loop is null)
            {
                _early.Add(input);
                return;
            }
        }

        _loop.PostOrWait(input);
    }

    /// <summary>Only for work that the loop has begun.</summary>
    public Task<OperatorAnswer> AskAsync(OperatorRequest request, Caller caller, CancellationToken cancellation) =>
        _loop!.AskAsync(request, caller, refused: null, cancellation);

    /// <summary>The latest view; null: there is none yet.</summary>
    public ClusterView? View => _loop?.View;

    public ClusterState State => _core?.State ?? ClusterState.Empty;

    /// <summary>Null: the cluster never was a standby, and never had one.</summary>
    public StandbyRecord? Standby => _core?.State.Standby;

    /// <summary>Null: the cluster never had a link.</summary>
    public LinkRecord? Link => _core?.State.Link;

    public TimeSpan LeaseLeft() => _loop?.LeaseLeft ?? TimeSpan.Zero;

    /// <summary>This node may be writable now.</summary>
    public bool LeaseRuns() => LeaseLeft() > TimeSpan.Zero;

    /// <summary>The cluster began with existing data.</summary>
    public bool BeganWithData() => _core?.BeganWithData ?? true;

    /// <summary>Names and addresses of the cluster's members, as far as this node knows them.</summary>
    public IEnumerable<string> MembersNames() => from member in _loop?.View.Members ?? []
                                                 where member.IsMember()
                                                 from name in (string[])[member.Address.Host, member.Name]
                                                 select name;

    /// <summary>What the node knows of its cluster.</summary>
    public LocalRecord Local(LocalRecord atStart) => _core?.Local is { ClusterSecret.Length: > 0 } local ? local : atStart;
}
