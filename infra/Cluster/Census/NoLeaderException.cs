using Pulumi;

namespace MySqlHa.Infra.Census;

/// <summary>No node leads. The message has the nodes' last answers and is shown without a stack trace.</summary>
public sealed class NoLeaderException(string message) : RunException(message);
