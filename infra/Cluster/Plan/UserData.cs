namespace MySqlHa.Infra.Plan;

/// <summary>
/// The cloud-init configuration of a new machine. It installs an ssh host key that the stack generated, so that even the first login
/// goes to a verified host. That login only has the machine make a key of its own.
/// </summary>
internal static class UserData
{
    /// <param name="privateKey">An ed25519 key in OpenSSH's format. Anyone who can read the user data has it.</param>
    /// <param name="publicKey">The matching public key, on one line.</param>
    public static string Render(PlannedNode node, string privateKey, string publicKey) =>
        $"""
        #cloud-config
        hostname: {node.Name}
        ssh_pwauth: false
        ssh_deletekeys: true
        ssh_keys:
          ed25519_private: |
        {string.Join('\n', privateKey.Trim().Split('\n').Select(line => $"    {line.TrimEnd()}"))}
          ed25519_public: {publicKey.Trim()}

        """.ReplaceLineEndings("\n");
}
