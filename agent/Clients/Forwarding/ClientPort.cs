namespace MySqlHa.Forwarding;

/// <summary>The port on which a client came. The values are also the tokens of the listeners.</summary>
internal enum ClientPort
{
    ReadWrite,
    ReadOnly,
    Binlog,
}
