namespace MySqlHa.Proxy;

/// <summary>The file descriptors of the two listening sockets.</summary>
internal sealed record ProxyListeners(int ReadWrite, int ReadOnly);
