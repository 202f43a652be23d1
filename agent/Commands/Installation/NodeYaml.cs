namespace MySqlHa.Installation;

/// <summary>The agent.yaml of a new node.</summary>
internal static class NodeYaml
{
    /// <param name="peers">The addresses of all nodes.</param>
    /// <param name="voters">How many nodes create the cluster, and vote.</param>
    public static string Of(string group, string name, string address, IEnumerable<string> peers, int voters) =>
        $"""
        # Written by 'mysqlha install', which does not change it again. All keys: man agent.yaml
        group: {group}
        name: {name}
        listen: {address}
        peers: [{string.Join(", ", peers)}]
        voters: {voters}
        data: /var/lib/mysqlha
        ring-key: /etc/mysqlha/ring.key
        guard: service

        """;

    /// <summary>Returns 3, 5 or 7. For example, one of four machines follows without a vote.</summary>
    public static int VotersOf(int machines) => machines >= 7 ? 7 : machines >= 5 ? 5 : 3;
}
