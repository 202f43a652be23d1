using System.Net;
using System.Text.Json;
using MySqlHa.Configuration;
using MySqlHa.Core;
using MySqlHa.Guard;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Keeps a session proxy of this version and configuration running on the node. It outlives the agent, as mysqld does.</summary>
internal sealed class SessionProxyJob(
    AgentOptions options, NodeId self, NodeCertificate certificate, ProxyHub hub, Func<ClusterView> view, Action<CoreInput> post)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(30);
    private readonly Instant _startDeadline = BootClock.Now + LongestStart;
    private readonly ProxyControl _control = NodeProxy.ControlOf(options.Data);
    private readonly SessionPortJob _port = new(options, view);
    private readonly string _log = Path.Combine(options.Data, "proxy.log");

    // A build from changed sources may have the same version.
    private readonly string _build = $"{AgentRunner.Version} {File.GetLastWriteTimeUtc(ChildProcess.OwnProgram()[^1]).Ticks}";
    private readonly List<ProcessName> _closing = [];
    private (NodeProxyFile? Content, DateTime At) _written;
    private int _closings;
    private ProcessName _child = ProcessName.None;
    private Instant _nextStart = Instant.Zero;
    private string _problem = "";
    private string _reported = "";

    public IEnumerable<BackgroundJob> Define() => [new("session-proxy", "supervise the session proxy", () => Every, Check), _port.Define()];

    private void Check()
    {
        if (hub.IsStarting)
        {
            hub.IsStarting = IsStillStarting();
        }

        var path = NodeProxy.FileIn(options.Data);
        if (options.Proxy is not { Sessions: { } port } settings)
        {
            if (File.Exists(path))
            {
                File.Delete(path); // a running proxy then accepts no more clients
            }

            return;
        }

        if (certificate.Shown is not { } shown)
        {
            return;
        }

        var http = IPAddress.Parse(options.HttpListen is "0.0.0.0" or "::" ? options.Listen : options.HttpListen);
        var listen = $"{new IPEndPoint(IPAddress.Parse(settings.Listen), port)}";
        var agent = $"{new IPEndPoint(http, options.Ports.Http)}";
        var behaviour = $"{settings.Wait} {settings.MaxConnections} {settings.LostLockSparesJob}";
        var file = new NodeProxyFile(
            $"{_build} {self} {options.Name} {listen} {agent} {behaviour}", self.Hex, options.Name, listen,
            agent, settings.Wait, settings.MaxConnections, TokenText.OfProxies(certificate.Keys.First.ApiToken),
            certificate.Keys.AuthorityPem,
            shown,
            settings.LostLockSparesJob);
        if (_written != (file, File.GetLastWriteTimeUtc(path)))
        {
            SecretFile.CreateDirectory(Path.GetDirectoryName(path)!);
            NodeCertificate.Write(path, JsonSerializer.Serialize(file, NodeProxyJson.Default.NodeProxyFile));
            _written = (file, File.GetLastWriteTimeUtc(path));
        }

        ReleaseClosing();
        if (!hub.Reboots)
        {
            Supervise(file.Identity);
        }
    }

    /// <summary>A proxy that cannot start is a problem of the node, and must not stop a rollout that may repair it.</summary>
    private bool IsStillStarting()
    {
        var isWanted = options.Proxy is { Sessions: not null } && !hub.Reboots;
        var hasFailed = _problem.Length > 0 || BootClock.Now >= _startDeadline;
        var hasPort = _written.Content is { } file && _control.Identify() == file.Identity;
        return isWanted && !hasFailed && !hasPort;
    }

    /// <summary>A proxy that closes for a reboot accepts no client again. If the reboot is called off, a new one runs beside it.</summary>
    private void ReleaseClosing()
    {
        if (_closings != hub.Closings && !_child.IsNone)
        {
            _closing.Add(_child);
            _child = ProcessName.None;
        }

        _closings = hub.Closings;
        foreach (var ended in _closing.FindAll(proxy => !proxy.IsAlive))
        {
            _ = LinuxProcess.Reap(ended.Pid);
            _ = _closing.Remove(ended);
        }
    }

    private void Supervise(string identity)
    {
        if (!_child.IsNone && !_child.IsAlive)
        {
            var end = LinuxProcess.Reap(_child.Pid);
            if (end is not ((0, _) or (_, 9)))
            {
                _nextStart = BootClock.Now + AfterFailure;
                var lastLine = Quoted.Of(File.ReadLines(_log).LastOrDefault() ?? "");
                Report($"the session proxy has failed: {lastLine}; see {_log} and proxy.sessions");
            }

            _child = ProcessName.None;
        }

        if ((!_child.IsNone && _problem.Length == 0) || _control.Identify() == identity)
        {
            Report("");
        }
        else if (_child.IsNone && BootClock.Now >= _nextStart)
        {
            string[] words = [.. ChildProcess.OwnProgram(), "proxy", "--data", options.Data];
            var pid = ChildProcess.Spawn(words[0], words[1..], _log, ours: true);
            OomScore.Unprotect(pid);
            _child = ProcessName.Of(pid) with { Pid = pid };
        }
    }

    private void Report(string problem)
    {
        _problem = problem;
        var shown = problem.Length > 0 ? problem : _port.Problem;
        if (shown != _reported)
        {
            _reported = shown;
            post(new ConditionChanged(Condition.SessionProxy, shown));
        }
    }
}
