using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Commands;

/// <summary>The arguments of an up.</summary>
/// <param name="Configuration">Keys of the stack's configuration that differ from the last up's.</param>
/// <param name="Faults">Faults for newly created machines, by node name.</param>
public sealed record UpRequest(IReadOnlyDictionary<string, string> Configuration, IReadOnlyDictionary<string, MachineFault> Faults);
