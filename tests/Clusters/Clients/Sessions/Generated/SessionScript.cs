namespace MySqlHa.Tests.Clusters.Sessions.Generated;

/// <summary>What docs/applications/proxy.md allows the proxy to do because of a step.</summary>
[Flags]
internal enum Excuse
{
    None = 0,

    /// <summary>Any later change of leader may close the session.</summary>
    Pins = 1,
    ClosesInCrash = 2,

    /// <summary>After any change of leader the step may get error 1105.</summary>
    Asks = 4,
    AsksInCrash = 8,
}

/// <param name="Text">SQL, or a command for <see cref="ScriptClient"/>.</param>
/// <param name="Number">Its place in the generated script. It marks the rows that the step stores.</param>
internal sealed record ScriptStep(string Text, Excuse Excuse, int Number = 0);

/// <summary>The commands of one session. It ignores all errors.</summary>
/// <param name="Change">The leader changes before the step with this number, or soon after it.</param>
/// <param name="Waits">The session is idle during the change. Otherwise the change meets its commands.</param>
internal sealed record SessionScript(int Seed, IReadOnlyList<ScriptStep> Steps, int Change, bool Waits, bool IgnoresSpace)
{
    public SessionScript Where(Func<ScriptStep, bool> keeps) => this with { Steps = [.. Steps.Where(keeps)] };

    public override string ToString()
    {
        var parts = Steps.ToLookup(step => step.Number < Change, step => step.Text);
        string[] lines = [.. parts[true], Waits ? "-- the leader changes" : "-- the leader changes from here on", .. parts[false]];
        return $"seed {Seed}{(IgnoresSpace ? ", CLIENT_IGNORE_SPACE" : "")}\n    {string.Join("\n    ", lines)}";
    }
}
