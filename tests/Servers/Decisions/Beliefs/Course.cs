namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>
/// A seeded sequence of steps. The model determines the possible next steps, so a seed gives the same sequence on any machine.
/// </summary>
internal static class Course
{
    public const int Servers = 3;

    /// <summary>The opening steps: server 0 leads and the others follow. The test table exists on all servers.</summary>
    public static readonly IReadOnlyList<Act> Beginning = [new(Verb.Lead, 0), new(Verb.Follow, 1, 0), new(Verb.Follow, 2, 0)];

    /// <summary>
    /// Few short sequences reach a rewind. This one cuts two commits after an XA transaction, and changes settings around a start.
    /// </summary>
    public static readonly IReadOnlyList<Act> WithRewind =
    [
        new(Verb.Lead, 0), new(Verb.Follow, 1, 0), new(Verb.PrepareXa, 0, 0), new(Verb.Promise, 1), new(Verb.Write, 0), new(Verb.Write, 0),
        new(Verb.Configure, 0, 0), new(Verb.Configure, 0, 1), new(Verb.Configure, 0, 3), new(Verb.Configure, 0, 4),
        new(Verb.Kill, 0), new(Verb.Rewind, 0, 1), new(Verb.Start, 0), new(Verb.Configure, 0, 2),
        new(Verb.Lead, 1), new(Verb.Follow, 0, 1), new(Verb.CommitXa, 1, 0),
    ];

    public static async Task<List<Act>> DrawAsync(int seed, int length)
    {
        var random = new Random(seed);
        var model = new ModelSide();

        // Every third course begins without followers, so that commits wait and there is something to cut.
        var acts = Beginning.Take(seed % 3 == 0 ? 1 : Beginning.Count).ToList();
        foreach (var act in acts)
        {
            await model.DoAsync(act);
        }

        while (acts.Count < length)
        {
            var possible = Possible(model).Concat(Possible(model, acts)).Concat(Rewinds(model, acts))
                .Concat(Settings(model, random.Next(SettingChange.All.Count))).ToList();
            var sum = possible.Sum(p => p.Weight);
            var drawn = random.Next(sum);
            var next = possible.First(p => (drawn -= p.Weight) < 0).Act;
            await model.DoAsync(next);
            acts.Add(next);
        }

        return acts;
    }

    /// <summary>A server that was killed while commits waited is rewound at most once before its start.</summary>
    private static IEnumerable<(int Weight, Act Act)> Rewinds(ModelSide model, List<Act> acts) =>
        from n in Enumerable.Range(0, Servers)
        where acts.FindLast(a => a.Node == n)?.Verb == Verb.Kill
        from other in Enumerable.Range(0, Servers)
        where model[other].Running && !model.Kept(n, other).Contains(model[n].Logged)
        select (20, new Act(Verb.Rewind, n, other));

    private static IEnumerable<(int Weight, Act Act)> Settings(ModelSide model, int change) =>
        Enumerable.Range(0, Servers).Where(n => model[n].Running).Select(n => (2, new Act(Verb.Configure, n, change)));

    /// <summary>Statements that read-only servers accept. Each XA transaction is committed at most once.</summary>
    private static IEnumerable<(int Weight, Act Act)> Possible(ModelSide model, List<Act> acts)
    {
        var begun = acts.Count(a => a.Verb == Verb.PrepareXa);
        for (var n = 0; n < Servers; n++)
        {
            if (model[n] is not { Running: true, Offline: false, ApplierStalled: false } mysqld)
            {
                continue;
            }

            yield return (2, new Act(Verb.Analyze, n));
            if (!mysqld.ReadOnly)
            {
                yield return (4, new Act(Verb.PrepareXa, n, begun));
            }

            for (var xa = 0; xa < begun; xa++)
            {
                if (mysqld.Branches.Prepared.ContainsKey(ModelSide.Branch(xa))
                    && !acts.Exists(a => a.Verb == Verb.CommitXa && a.Other == xa))
                {
                    yield return (4, new Act(Verb.CommitXa, n, xa));
                }
            }
        }
    }

    /// <summary>The possible agent actions, client actions and faults, each with its weight.</summary>
    private static IEnumerable<(int Weight, Act Act)> Possible(ModelSide model)
    {
        for (var n = 0; n < Servers; n++)
        {
            var mysqld = model[n];
            if (!mysqld.Running)
            {
                yield return (12, new Act(Verb.Start, n));
                if (mysqld.RelayLogProblem.Length == 0 && mysqld.Source is not null)
                {
                    yield return (2, new Act(Verb.Tear, n));
                }

                continue;
            }

            if (mysqld.RelayLogProblem.Length > 0)
            {
                // An agent drops a damaged relay log before any other action.
                yield return (20, new Act(Verb.DropRelayLog, n));
                continue;
            }

            yield return (mysqld.WaitingSessions > 0 ? 20 : 2, new Act(Verb.Kill, n));
            if (mysqld.WaitingSessions == 0 && !mysqld.Executed.IsEmpty)
            {
                yield return (1, new Act(Verb.Expire, n));
            }

            if (!mysqld.ReadOnly)
            {
                yield return (10, new Act(Verb.Write, n));
                if (mysqld.WaitingSessions == 0)
                {
                    yield return (2, new Act(Verb.Demote, n));
                }

                continue;
            }

            foreach (var act in PossibleIfReadOnly(model, n))
            {
                yield return act;
            }
        }
    }

    private static IEnumerable<(int Weight, Act Act)> PossibleIfReadOnly(ModelSide model, int n)
    {
        var mysqld = model[n];
        var others = Enumerable.Range(0, Servers).Where(o => o != n).ToList();
        if (mysqld.WaitingSessions == 0)
        {
            foreach (var other in others)
            {
                yield return (model[other].ReadOnly ? 2 : 5, new Act(Verb.Follow, n, other));
                if (model[other].Running && !mysqld.ReaderHolds && mysqld.Branches.Prepared.Count == 0)
                {
                    yield return (1, new Act(Verb.Clone, n, other));
                }
            }
        }

        if (mysqld.Executed.Contains(mysqld.Received) && others.TrueForAll(o => model[o].ReadOnly) && !mysqld.ReaderHolds)
        {
            yield return (6, new Act(Verb.Lead, n));
        }

        if (mysqld.Source is null)
        {
            yield break;
        }

        yield return (2, new Act(Verb.Promise, n));
        if (mysqld.ReaderHolds)
        {
            yield return (4, new Act(Verb.Unblock, n));
            if (mysqld.Status().ApplierRunning && !mysqld.Executed.Contains(mysqld.Received))
            {
                yield return (4, new Act(Verb.Free, n));
            }
        }
        else
        {
            // Otherwise the reader could not log in, or would wait for an XA transaction to end.
            if (!mysqld.Offline && mysqld.Branches.Prepared.Count == 0)
            {
                yield return (3, new Act(Verb.Block, n));
            }

            yield return mysqld.Status().ApplierRunning ? (4, new Act(Verb.StopApplier, n)) : (3, new Act(Verb.StartApplier, n));
        }
    }
}
