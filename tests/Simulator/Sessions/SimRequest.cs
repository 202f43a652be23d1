using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

internal enum SimAnswer
{
    /// <summary>OK, or the error with which a procedure ends after its commits.</summary>
    Complete,
    WasCommitted,
    RolledBack,
    ReadOnly,
    Closed,
}

/// <summary>A statement, a procedure or a whole transaction of a client that never retries.</summary>
/// <param name="kind">That of the command which commits.</param>
internal sealed class SimRequest(CommandKind kind)
{
    public CommandKind Kind => kind;
    public bool InTransaction => kind == CommandKind.Commit;
    public int Commits { get; init; } = 1;

    /// <summary>It ends with an error after its commits, so no GTID is reported.</summary>
    public bool Fails { get; init; }

    /// <summary>How long the transaction is open, or the server works before each commit.</summary>
    public double Seconds { get; init; }

    /// <summary>For each time that it was sent, the rows that the server wrote.</summary>
    public List<List<long>> Attempts { get; } = [];

    /// <summary>Its server was lost or read-only.</summary>
    public bool Interrupted { get; set; }
    public SimAnswer? Answer { get; set; }

    /// <summary>A short request of any kind.</summary>
    public static SimRequest Draw(Random random) => (random.Next(6), 0.04 * random.NextDouble() * random.Next(2)) switch
    {
        (0, var seconds) => new(CommandKind.Compound) { Commits = 2, Seconds = seconds },
        (1, var seconds) => new(CommandKind.Compound) { Fails = true, Seconds = seconds },
        (var number, var seconds) => new(number < 4 ? CommandKind.Write : CommandKind.Commit) { Seconds = seconds },
    };

    public override string ToString() =>
        $"{kind} with rows {string.Join(", ", Attempts.Select(rows => $"[{string.Join(' ', rows)}]"))} and answer {Answer}";
}
