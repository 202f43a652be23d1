namespace MySqlHa.Tests.Simulator;

/// <summary>How often administrators do their routine work in a run, per second.</summary>
/// <param name="Seed">The seed of a separate source of randomness, so that this work changes no run that does not have it.</param>
internal sealed record RoutineWeights(int Seed, double Ddl, double Accounts, double Reboots)
{
    /// <summary>The seeds that are multiples of this number have such work.</summary>
    public const int Every = 5;

    public static readonly RoutineWeights None = new(0, 0, 0, 0);

    public static RoutineWeights Draw(int seed)
    {
        if (seed % Every != 0)
        {
            return None;
        }

        var random = new Random(seed ^ 0x524f5554);
        var kinds = random.Next(1, 8); // each combination but the empty one
        double Often(int kind, double rate) => (kinds & kind) == 0 ? 0 : rate * (0.25 + random.NextDouble());
        return new RoutineWeights(random.Next(), Often(1, 8), Often(2, 4), Often(4, 0.4));
    }
}
