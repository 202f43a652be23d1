using Microsoft.Extensions.Logging;

namespace MySqlHa.Forwarding;

/// <summary>Log messages of the proxy: event ids 4300 to 4399.</summary>
internal static partial class ProxyLog
{
    [LoggerMessage(4300, LogLevel.Information, "The proxy listens on {Host}: ports {ReadWrite} (leader) and {ReadOnly} (followers)")]
    public static partial void Listening(ILogger logger, string host, int readWrite, int readOnly);

    [LoggerMessage(4301, LogLevel.Warning,
        "The proxy accepts {Possible} clients, not the {Wanted} of proxy.max-connections: this agent may open {Files} files and needs "
        + "{Needed}; raise its hard limit (ulimit -Hn; LimitNOFILE= of a systemd unit)")]
    public static partial void FewFiles(ILogger logger, int possible, int wanted, int files, int needed);

    [LoggerMessage(4302, LogLevel.Error, "The proxy failed, disconnected its clients and starts again")]
    public static partial void Broke(ILogger logger, Exception exception);

    [LoggerMessage(4303, LogLevel.Warning,
        "{Problem}. This node has no port for readers of the binary log; free the port or choose another one, and restart the agent")]
    public static partial void NoBinlogPort(ILogger logger, string problem);
}
