using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>A named sequence of steps on a newly founded cluster whose first leader is n0.</summary>
internal sealed record Scenario(string Name, int Nodes, Action<Script> Steps)
{
    /// <summary>The largest share by which a node's clock runs too fast or too slow.</summary>
    public double Drift { get; init; }

    /// <summary>The cluster has a client and a bucket, so that the steps can add standbys.</summary>
    public bool HasBucket { get; init; }

    /// <summary>Runs the scenario and checks that the cluster converges. The seed only varies the timing slightly.</summary>
    public World Play(int seed, Mutation? mutation = null, bool verbose = false)
    {
        var script = new Script(Nodes, seed, mutation, verbose, Drift);
        if (HasBucket)
        {
            _ = SimBucket.Start(script.World);
        }

        try
        {
            script.Found();
            Steps(script);
            script.Settle();
        }
        catch (ScriptOver)
        {
            // A checker failed, so the remaining steps are meaningless.
        }
        catch (ScriptStuck stuck)
        {
            throw new ScriptStuck($"{Name}, seed {seed}: {stuck.Message}\n{script.World.Transcript}");
        }

        return script.World;
    }

    public override string ToString() => Name;
}
