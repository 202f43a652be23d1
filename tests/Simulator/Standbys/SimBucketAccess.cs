using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The way from one cluster to the bucket.</summary>
internal sealed class SimBucketAccess(World world)
{
    public bool IsCut { get; set; }
    public TimeSpan ExtraDelay { get; set; }

    /// <summary>The share of writes that time out for their caller, and are stored later all the same.</summary>
    public double LateWrites { get; set; }

    /// <summary>When the last request that fails ends; null: none has failed.</summary>
    public Instant? FailedAt { get; private set; }

    public void Heal() => (IsCut, ExtraDelay, LateWrites) = (false, TimeSpan.Zero, 0);

    /// <summary>A request that was sent is served even if its agent has died.</summary>
    /// <param name="reply">Gets null if the request has failed.</param>
    public void Request<T>(SimNode node, Func<T> serve, Action<T?> reply, bool writes = false)
        where T : class
    {
        var life = node.AgentLife;
        void Reply(Instant at, T? result) => world.At(at, () => node.WhenAwake(SimProcess.Agent, () =>
        {
            if (life == node.AgentLife)
            {
                reply(result);
            }
        }));

        var isLate = writes && !IsCut && world.Random.NextDouble() < LateWrites;
        if (!IsCut && !isLate)
        {
            world.At(world.Now + Delay(), () => Reply(world.Now + Delay() + ExtraDelay, serve()));
            return;
        }

        if (isLate)
        {
            world.Fault(node, "late writes to the bucket", "a write to the bucket is late");
            world.After(world.Random.Next(15_000_000), () => serve());
        }

        var end = world.Now + (isLate || world.Random.Next(2) == 0 ? ReadPrimaryTerm.Timeout : Delay());
        FailedAt = Instant.Later(FailedAt ?? end, end);
        Reply(end, null);
    }

    private TimeSpan Delay() => TimeSpan.FromMilliseconds(world.Random.Next(10, 70));
}
