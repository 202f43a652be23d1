namespace MySqlHa.Configuration;

/// <summary>The parts of a node's agent.yaml that the installation needs. Errors are ignored, as in <see cref="KnownNodes"/>.</summary>
/// <param name="Listen">Empty: not configured.</param>
/// <param name="Voters">With how many voters the cluster was created.</param>
/// <param name="HasOwnPorts">Whether some of its ports are not the defaults.</param>
public sealed record WrittenNode(string Group, string Name, string Listen, int Voters, bool IsAlone, bool HasOwnPorts)
{
    public static WrittenNode Read(string text)
    {
        var ignored = new List<ConfigurationProblem>();
        var read = new OptionsReader(
            YamlText.Read(text, "agent.yaml", ignored) is { } map
                ? OptionsReader.Checked(map, known: null, ignored)
                : new Dictionary<string, RawValue>(),
            ignored);
        return new WrittenNode(
            read.Optional("group", ValueText.TryGroup, "", "default"),
            read.Optional("name", ValueText.TryName, "", ""),
            read.Optional("listen", ValueText.TryAddress, "", ""),
            read.Optional("voters", ValueText.TryVoters, "", 3),
            read.Optional("topology", ValueText.TryTopology, "", Topology.Leader) == Topology.Standalone,
            read.Has("ports"));
    }
}
