namespace MySqlHa.Tests.Machines;

/// <summary>Gives a machine credentials for the tests' bucket, as an image or a role would.</summary>
internal static class BucketAccess
{
    /// <summary>
    /// Reads <see cref="Credentials"/> from standard input, and stops the SDK from searching for others, in the agent and in commands.
    /// </summary>
    public const string Command =
        "sudo install -m 0600 -o mysqlha -g mysqlha /dev/stdin /etc/mysqlha/bucket && sudo mkdir -p /etc/systemd/system/mysqlha.service.d"
        + " && printf '[Service]\\nEnvironment=AWS_EC2_METADATA_DISABLED=true\\n'"
        + " | sudo tee /etc/systemd/system/mysqlha.service.d/bucket.conf"
        + " && echo AWS_EC2_METADATA_DISABLED=true | sudo tee -a /etc/environment && sudo systemctl daemon-reload";

    public const string Credentials = "[default]\naws_access_key_id = somebody\naws_secret_access_key = something\n";
}
