using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MySqlHa.Infra.Plan;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using Shell = MySqlHa.Infra.Plan.Shell;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Models local commands, remote commands and file copies by applying the scripts' effects to the model.</summary>
internal sealed partial class Commands(Cloud cloud, string type) : IProvider
{
    private static readonly string[] Scripts =
        ["host-key", "reach", "prepare", "scratch", "stage", "restore", "rollout", "members", "password"];

    public bool MustReplace(string input, ResourceState old, JsonObject inputs) => false;

    public async Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation) =>
        (name + Guid.NewGuid().ToString("N")[..8], await RunAsync("create", name, (string?)inputs["create"], inputs));

    public Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation) =>
        RunAsync("update", old.Name, (string?)inputs["update"] ?? (string?)inputs["create"], inputs);

    public Task DeleteAsync(ResourceState old, CancellationToken cancellation) => (string?)old.Inputs["delete"] is { } command
        ? RunAsync("delete", old.Name, command, old.Inputs)
        : Task.CompletedTask;

    public Task<ResourceState?> ReadAsync(ResourceState old) => Task.FromResult<ResourceState?>(old);

    /// <summary>Parses the variable assignments at the start of a step's script.</summary>
    public static IReadOnlyDictionary<string, string> Variables(string step)
    {
        var all = new Dictionary<string, string>();
        for (var at = VariablePattern().Match(step); at.Success; at = VariablePattern().Match(step, at.Index + at.Length))
        {
            all[at.Groups[1].Value] = at.Groups[2].Value.Replace("'\\''", "'", StringComparison.Ordinal);
        }

        return all;
    }

    private Task<JsonObject> RunAsync(string verb, string name, string? command, JsonObject inputs) =>
        cloud.DoAsync(verb, type, name, () =>
        {
            var stdout = type switch
            {
                Types.LocalCommand => inputs["interpreter"] is null ? "" : NewKeyPair(),
                Types.Copy => Connect(inputs).Node,
                _ => RunOnMachine(Connect(inputs), command!, (string?)inputs["stdin"] ?? ""),
            };
            return new JsonObject { ["stdout"] = stdout, ["stderr"] = "" };
        });

    private string NewKeyPair()
    {
        var key = cloud.NewId("K") + "x";
        return $"-----BEGIN OPENSSH PRIVATE KEY-----\n{key}\n-----END OPENSSH PRIVATE KEY-----\nssh-ed25519 AAAA{key} made";
    }

    /// <summary>Returns the host that the connection reaches, or throws the error of an ssh client.</summary>
    private Host Connect(JsonObject inputs)
    {
        var connection = inputs["connection"]!.AsObject();
        var address = (string?)connection["host"];
        if (string.IsNullOrEmpty(address))
        {
            throw new MachinesException("after 40 failed attempts: dial tcp :22: connect: connection refused");
        }

        var now = cloud.State;
        var (id, host) = now.Hosts.FirstOrDefault(h => h.Value.Runs && Effects.PublicIp(now, h.Key) == address);
        if (host is null || !cloud.Admits(Ports.Ssh))
        {
            throw new MachinesException($"after 40 failed attempts: dial tcp {address}:22: i/o timeout");
        }

        var machine = now.Parts[id];
        var expected = KeyIn((string?)connection["hostKey"]);
        string?[] served = [host.OwnKey, machine.Text("userData")];
        if (!served.OfType<string>().Select(KeyIn).Contains(expected))
        {
            throw new MachinesException("ssh: handshake failed: ssh: host key mismatch");
        }

        return KeyIn(host.LoginKey) == KeyIn((string?)connection["privateKey"])
            ? host
            : throw new MachinesException("ssh: handshake failed: ssh: unable to authenticate, attempted methods [none publickey]");
    }

    private static string KeyIn(string? text) => KeyPattern().Match(text ?? "").Value;

    private string RunOnMachine(Host host, string command, string stdin)
    {
        if (command != Shell.Runner)
        {
            if (command.Contains("backup", StringComparison.Ordinal))
            {
                return command.EndsWith(" backup key new", StringComparison.Ordinal) ? cloud.NewId("backup-") : stdin;
            }

            return command == PageToken.New ? cloud.NewId("token-")
                : command.Contains(" ring new ", StringComparison.Ordinal) ? cloud.NewId("ring-")
                : command.Contains("cat >\"$new\"", StringComparison.Ordinal) ? Put(host with { RingKey = host.RingKey ?? stdin }, "")
                : host.RingKey ?? stdin;
        }

        var script = Scripts.FirstOrDefault(name => stdin.EndsWith(Shell.Script(name) + Shell.End, StringComparison.Ordinal));
        return new Steps(cloud, host, Variables(stdin)).Run(script ?? "");
    }

    private string Put(Host host, string stdout)
    {
        cloud.Change(now => now with
        {
            Hosts = now.Hosts.SetItem(now.Hosts.Single(h => h.Value.Node == host.Node && h.Value.PublicIp == host.PublicIp).Key, host),
        });
        return stdout;
    }

    [GeneratedRegex(@"\G([A-Z_]+)='((?:[^']|'\\'')*)'\n")]
    private static partial Regex VariablePattern();

    [GeneratedRegex(@"K[0-9a-f]{17}x")]
    private static partial Regex KeyPattern();
}
