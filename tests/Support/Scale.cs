using System.Globalization;

namespace MySqlHa.Tests.Support;

/// <summary>Durations, sizes and seeds. <c>./test --soak</c> runs the nightly tests with the larger values.</summary>
internal static class Scale
{
    public const string SoakVariable = "TEST_SOAK";

    public static bool IsSoak => Environment.GetEnvironmentVariable(SoakVariable) == "yes";

    /// <summary>The number of the day, or TEST_SEED to repeat a run.</summary>
    public static int Seed { get; } = Number("TEST_SEED") ?? (DateTime.UtcNow - DateTime.UnixEpoch).Days;

    public static T Of<T>(T nightly, T soak) => IsSoak ? soak : nightly;

    /// <summary>The duration of a test that could go on for ever. TEST_MINUTES overrides it.</summary>
    public static TimeSpan Minutes(double nightly, double soak) => TimeSpan.FromMinutes(Number("TEST_MINUTES") ?? Of(nightly, soak));

    /// <summary>The whole number in an environment variable; null: it is not set.</summary>
    public static int? Number(string variable)
    {
        var text = Environment.GetEnvironmentVariable(variable);
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"{variable}={text} is not a whole number; correct or unset it");
    }
}
