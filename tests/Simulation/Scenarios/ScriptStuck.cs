namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>A step of a script timed out: the run deviates from the scenario.</summary>
internal sealed class ScriptStuck(string message) : Exception(message);
