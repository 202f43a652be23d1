namespace MySqlHa.Tests.Simulator;

/// <summary>R19 and R20, as the clients of the session proxy see them.</summary>
internal static class SessionCheckers
{
    /// <summary>At the end: each answer agrees with a member's rows, and a command that was sent again has left none before.</summary>
    public static void CompareAnswers(World world, SimNode member)
    {
        foreach (var request in world.Proxy?.Requests ?? [])
        {
            var kept = request.Attempts.ConvertAll(rows => rows.Count(member.Mysqld.Rows.Contains));
            if (kept.SkipLast(1).Sum() > 0)
            {
                world.Checkers.Fail("NothingRunsTwice", $"a {request} was sent again, but n{member.Number} has its earlier rows");
            }

            var agrees = request.Answer switch
            {
                SimAnswer.Complete or SimAnswer.WasCommitted => kept.Sum() == request.Commits,
                SimAnswer.RolledBack => kept.Sum() == 0,
                _ => true,
            };
            if (!agrees)
            {
                world.Checkers.Fail("AnswersAreTrue", $"a {request} has {kept.Sum()} of {request.Commits} commits on n{member.Number}");
            }
        }
    }

    /// <summary>After planned changes: each request was answered by its server, at the first attempt.</summary>
    public static void NoSessionInterrupted(Script script)
    {
        var proxy = script.World.Proxy!;
        proxy.Busy = false;
        _ = script.Within("all requests are answered", () => proxy.Sessions.All(s => s.IsIdle), 1);
        var request = proxy.Requests.Find(r => r.Interrupted || r.Answer is null);
        script.Demand("NoSessionInterrupted", request is null, $"a switchover interrupted a {request}");
    }
}
