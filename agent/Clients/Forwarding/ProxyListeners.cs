namespace MySqlHa.Forwarding;

/// <summary>The file descriptors of the listening sockets, in the order of <see cref="ClientPort"/>. The last one may be missing.</summary>
internal sealed record ProxyListeners(IReadOnlyList<int> Sockets);
