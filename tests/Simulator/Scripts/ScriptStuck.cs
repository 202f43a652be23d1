namespace MySqlHa.Tests.Simulator;

/// <summary>A step of a script timed out: the run deviates from the scenario.</summary>
internal sealed class ScriptStuck(string message) : Exception(message);
