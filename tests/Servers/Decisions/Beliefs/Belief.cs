namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>An assumption of the simulator about MySQL's behaviour.</summary>
/// <param name="Model">The member that models the assumption, as <c>Type.Member</c>.</param>
/// <param name="Acts">The steps of a <see cref="Course"/> that check the assumption against MySQL.</param>
/// <param name="Tests">Other tests that verify it on a real server, as <c>Class.Method</c>.</param>
internal sealed record Belief(string Name, string Fact, string Model, Verb[] Acts, string[] Tests)
{
    /// <summary>The assumption's row in docs/protocol.md.</summary>
    public string Row => $"| {Name} | {Fact} | `{Model}` | "
        + string.Join(", ", [
            .. Acts.Length > 0 ? [$"courses: {string.Join(", ", Acts)}"] : Array.Empty<string>(),
            .. Tests.Select(t => $"`{t.Split('.')[0]}`").Distinct()])
        + " |";
}
