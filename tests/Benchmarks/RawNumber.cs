namespace MySqlHa.Tests.Benchmarks;

/// <summary>One number that was measured.</summary>
/// <param name="Run">The run's number, starting at 1.</param>
/// <param name="System">
/// The <see cref="Contender.Id"/> of the measured system or route, or <see cref="Floor.Id"/>.
/// </param>
/// <param name="Kind">
/// gap, return, stall (seconds), lost (rows), writes (a second), cpu (percent of a core), memory (MiB), flush, trip
/// (milliseconds); or a kind from <see cref="ProxyRace"/>, <see cref="CrowdedProxy"/> or <see cref="BackupCosts"/>.
/// </param>
/// <param name="Of">The event, the number of writers or connections, or the process.</param>
/// <param name="Value">Null if the measurement failed; <paramref name="Note"/> says why.</param>
internal sealed record RawNumber(int Run, string System, string Kind, string Of, double? Value, string Note = "");
