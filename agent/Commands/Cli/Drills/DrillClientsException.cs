namespace MySqlHa.Cli;

/// <summary>The clients of a drill cannot work; the message says why in one sentence.</summary>
public sealed class DrillClientsException(string message) : Exception(message);
