namespace MySqlHa.Tests.Decisions.Consensus.Simulation;

/// <summary>A checker saw something that Raft forbids.</summary>
internal sealed class Violation(string message) : Exception(message);
