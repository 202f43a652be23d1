namespace MySqlHa.Model;

/// <summary>Tells a job on this node whether it may be slowing commits down. Create it before the job begins. Thread-safe.</summary>
public sealed class ClientStrain(Func<ClusterView?> viewNow, TimeProvider clock)
{
    /// <summary>Below the 5 s at which flow control begins by default.</summary>
    private const double MostLagSeconds = 2;

    /// <summary>A faster sync delays no commit noticeably.</summary>
    private const int FastSyncMilliseconds = 10;

    /// <summary>Above this share of its processors, a leader's statements queue.</summary>
    private const double MostCpu = 0.8;

    /// <summary>After this time without a commit, the cluster counts as idle.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(5);

    private readonly ClusterView? _before = viewNow();
    private readonly Lock _gate = new();
    private long? _commits = LeaderOf(viewNow())?.Executed.Count;
    private long? _committedAt;

    /// <summary>The job also reads on the leader.</summary>
    public bool LoadsLeader { get; init; }

    /// <param name="usualSync">The member's <see cref="MemberView.SyncMilliseconds"/> before the job.</param>
    public static bool Suffers(MemberView member, int? usualSync)
    {
        // A long statement makes a follower lag with or without a job, and delays no commit.
        var lags = member is { Role: MemberRole.Follower, LagSeconds: > MostLagSeconds, Applying: null };
        var syncsSlowly = member.SyncMilliseconds > Math.Max(FastSyncMilliseconds, (usualSync ?? 0) * 3);
        var lacksCores = member is { Role: MemberRole.Leader, Usage.Cpu: > MostCpu };
        return lags || syncsSlowly || lacksCores;
    }

    public bool IsSeen()
    {
        if (viewNow() is not { } view || !HasCommittedLately(view))
        {
            return false;
        }

        var loaded = view.Members.Where(member => member.Id == view.Self || (LoadsLeader && member.Id == view.Leader));
        return loaded.Any(member => Suffers(member, _before?.Member(member.Id)?.SyncMilliseconds));
    }

    /// <summary>How long a job that takes all free time rests after a step.</summary>
    public TimeSpan RestAfter(TimeSpan work) => IsSeen() ? work * 2 : TimeSpan.Zero;

    private static MemberView? LeaderOf(ClusterView? view) => view?.Leader is { } leader ? view.Member(leader) : null;

    private bool HasCommittedLately(ClusterView view)
    {
        var commits = LeaderOf(view)?.Executed.Count;
        lock (_gate)
        {
            if (commits != _commits)
            {
                _commits = commits;
                _committedAt = clock.GetTimestamp();
            }

            return _committedAt is { } at && clock.GetElapsedTime(at) < Quiet;
        }
    }
}
