namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>A fault that is injected once into a run.</summary>
/// <param name="Hits">Selects the operation by its verb (create, update, delete), type and name, and its number in the run.</param>
/// <param name="Done">Whether the operation takes effect despite the fault.</param>
/// <param name="Kills">Whether the whole run is killed before the operation's result is recorded.</param>
internal sealed record Fault(Func<Operation, bool> Hits, bool Done = false, bool Kills = false)
{
    public static Fault Nth(int number, bool done = false, bool kills = false) => new(o => o.Number == number, done, kills);
}

/// <summary>One request to a provider.</summary>
/// <param name="Number">The position in its run, starting at 1.</param>
internal sealed record Operation(int Number, string Verb, string Type, string Name)
{
    public override string ToString() => $"{Verb} {Name}";
}
