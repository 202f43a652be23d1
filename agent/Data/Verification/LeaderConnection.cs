using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>Runs work between this follower and its leader, and cancels it when its results would no longer be valid.</summary>
public sealed class LeaderConnection(IVerifiedNode node)
{
    /// <summary>Work goes on for at most this time after the view shows it to be invalid.</summary>
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>Counts beginnings and ends, so it is odd during a repair, and shows one that has come and gone in a comparison.</summary>
    private volatile int _repairs;

    public bool IsRepairing => _repairs % 2 == 1;

    /// <summary>The leader that this node can be compared with now; null: none. Reading a damaged table could crash a server.</summary>
    public MemberView? Leader
    {
        get
        {
            if (IsRepairing)
            {
                return null;
            }

            if (node.View is not { Established: true, LeaderServes: true, Leader: { } id } view)
            {
                return null;
            }

            var self = view.Member(view.Self);
            var leader = view.Member(id);
            var follows = self is { Role: MemberRole.Follower, ApplierRunning: true };
            var hasDamage = self is { Defect.Damaged: true } || leader is { Defect.Damaged: true };
            return follows && !hasDamage && leader?.Checks is { HasUnprovedIds: false } ? leader : null;
        }
    }

    /// <param name="work">Gets a check that throws if the leader has changed or a repair has begun; a result counts only after it.</param>
    public async Task CompareAsync(
        MemberView leader,
        Func<LiveComparer, Action, CancellationToken, Task> work,
        CancellationToken cancellation)
    {
        var repairs = _repairs & ~1;
        bool IsValid() => _repairs == repairs && IsOpen(leader.Epoch);
        void RequireValid()
        {
            if (!IsValid())
            {
                throw new OperationCanceledException();
            }
        }

        _ = await WhileAsync(IsValid, async valid =>
        {
            await using var comparer =
                new LiveComparer(node.AccessTo(leader.Address), node.Agent, valid);
            await work(comparer, RequireValid, valid);
            return default(Nothing);
        }, cancellation);
    }

    public async Task<T> RepairAsync<T>(
        long epoch, Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        _repairs++;
        try
        {
            return await WhileAsync(() => IsOpen(epoch), work, cancellation);
        }
        finally
        {
            _repairs++;
        }
    }

    private bool IsOpen(long epoch) => node.View is { EpochOpen: true } view && view.Epoch == epoch;

    private async Task<T> WhileAsync<T>(
        Func<bool> isValid, Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var valid = CancellationTokenSource.CreateLinkedTokenSource(cancellation, node.Life);
        var running = work(valid.Token);
        while (!running.IsCompleted && isValid())
        {
            _ = await running.EndsWithinAsync(Poll, CancellationToken.None);
        }

        await valid.CancelAsync();
        return await running;
    }
}
