using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>These classes run serially and alone: they share this host's cores and the process environment.</summary>
[CollectionDefinition("machines", DisableParallelization = true)]
public sealed class MachinesCollection;
