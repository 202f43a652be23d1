using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Sandbox;

/// <summary>
/// The settings with which a sandbox was created. They are stored beside its nodes, so that later commands need not repeat them.
/// </summary>
/// <param name="Nodes">The number of nodes: 1 (topology standalone), 3, 5 or 7. All of them vote.</param>
/// <param name="Timing">A preset: fast, lan, balanced or wan.</param>
/// <param name="Mysqld">Absolute path of the server program.</param>
/// <param name="Group">The service group.</param>
/// <param name="RingOf">The first address of the sandbox whose ring this one is in; null: it has its own ring.</param>
/// <param name="MysqlPort">The port of each node's mysqld.</param>
/// <param name="Backup">The folder or bucket for its backups; null: it has none.</param>
/// <param name="Restored">True: the first node begins with restored data.</param>
public sealed record SandboxSettings(
    int Nodes, string Timing, string Mysqld, string Group = "production", string? RingOf = null, int MysqlPort = SandboxNode.UsualMysqlPort,
    string? Backup = null, bool Restored = false)
{
    /// <summary>The memory that each node's mysqld may use, in MiB; 0: little, as in sandboxes of earlier versions.</summary>
    public int Memory { get; init; }

    /// <summary>A commit waits for one disk flush instead of two.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OneFlush { get; init; }

    /// <summary>The chosen tables of the audit, with commas between them; null: the audit is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Audit { get; init; }

    /// <summary>The id of the first primary; null: the sandbox was not created as a standby.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StandbyOf { get; init; }

    /// <summary>How a standby reads its primary's backups; null: with the key that all sandboxes share.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupAccess? Access { get; init; }

    public int Voters => Nodes >= 7 ? 7 : Nodes >= 5 ? 5 : Nodes >= 2 ? 3 : 1;
}

/// <summary>
/// A sandbox on disk, in a folder that is named after its first address. Its nodes have consecutive addresses from there on, all in
/// 127.0.0.0/8, so several sandboxes with different addresses can run at the same time.
/// </summary>
public sealed class SandboxPlace
{
    public const string DefaultBaseIp = "127.0.0.11";

    private SandboxPlace(string baseIp, string directory)
    {
        BaseIp = baseIp;
        Directory = directory;
        try
        {
            Settings = File.Exists(SettingsFile)
                ? JsonSerializer.Deserialize(File.ReadAllText(SettingsFile), SandboxJson.Default.SandboxSettings)
                : null;
        }
        catch (JsonException e)
        {
            throw new SandboxException(
                ExitCodes.Error, $"{SettingsFile} is damaged ({e.Message}); remove the folder {directory} after stopping its processes");
        }

        if (Settings is { Nodes: < 1 or > 7 } or { Timing: null } or { Mysqld: null } or { Group: null })
        {
            throw new SandboxException(
                ExitCodes.Error,
                $"{SettingsFile} is damaged (Nodes is {Settings.Nodes}; 1 to 7 is allowed, with a Timing, a Mysqld and a Group); "
                + $"remove the folder {directory} after stopping its processes");
        }
    }

    public string BaseIp { get; }

    public string Directory { get; }

    /// <summary>Null: the sandbox was not created yet.</summary>
    public SandboxSettings? Settings { get; private set; }

    public string RingKeyFile => Path.Combine(Directory, "ring.key");

    /// <summary>
    /// All sandboxes of a computer share one key, so that each can restore the backups of the others. A standby has its primary's.
    /// </summary>
    public string BackupKeyFile => Settings?.Access?.Key ?? Path.Combine(Path.GetDirectoryName(Directory)!, "backup.key");

    /// <summary>The CA certificate with which clients verify its servers.</summary>
    public string AuthorityFile => Path.Combine(Directory, "ca.pem");

    public IReadOnlyList<SandboxNode> Nodes =>
        [.. Enumerable.Range(1, Settings?.Nodes ?? 0).Select(
            n => new SandboxNode(n, AddressOf(n), Path.Combine(Directory, $"node{n}"), Settings!.MysqlPort))];

    private string SettingsFile => Path.Combine(Directory, "sandbox.json");

    /// <summary>
    /// Returns the sandbox with this first address, whether or not it was created. Throws if a sandbox cannot begin at this address.
    /// </summary>
    public static SandboxPlace At(string baseIp, string home)
    {
        return IsBase(baseIp)
            ? new SandboxPlace(baseIp, Path.Combine(Path.GetFullPath(home), baseIp))
            : throw new SandboxException(
                ExitCodes.Usage,
                $"--base-ip {baseIp}: the first node's address is one of 127.x.y.2 to 127.x.y.246, the others follow it");
    }

    /// <summary>Returns the folder for all sandboxes: the one in MYSQLHA_SANDBOX_HOME, otherwise the default.</summary>
    public static string DefaultHome()
    {
        if (Environment.GetEnvironmentVariable("MYSQLHA_SANDBOX_HOME") is { Length: > 0 } home)
        {
            return home;
        }

        // Without the option, a folder that does not exist yet has an empty path, which means the working directory.
        var data = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        return Path.Combine(data, "mysqlha", "sandbox");
    }

    /// <summary>
    /// Returns an account, by default the application's, of the sandbox to which the node with this address belongs; null: there is none.
    /// </summary>
    public static ClientAccount? AccountAt(string address, string home, string file = "client.cnf") =>
        With(address, home).Select(place => ClientAccount.Of(place.Nodes, file)).FirstOrDefault(account => account is not null);

    /// <summary>Returns the ring key file of the sandbox to which the node with this address belongs; null: there is none.</summary>
    public static string? KeyAt(string address, string home) =>
        IPAddress.TryParse(address, out var ip) && IPAddress.IsLoopback(ip)
            ? With(address, home).Select(place => place.RingKeyFile).FirstOrDefault(File.Exists)
            : null;

    /// <summary>Returns the sandboxes that have a node with this address.</summary>
    public static IEnumerable<SandboxPlace> With(string address, string home) => System.IO.Directory.Exists(home)
        ? System.IO.Directory.EnumerateDirectories(home).Select(Path.GetFileName).Where(name => IsBase(name ?? ""))
            .Select(name => At(name!, home)).Where(place => place.Nodes.Any(n => n.Ip == address))
        : [];

    /// <summary>Returns the sandbox whose own folder this is; null: there is none, or its settings cannot be read.</summary>
    internal static SandboxPlace? In(string directory)
    {
        var name = Path.GetFileName(directory);
        try
        {
            return IsBase(name) && new SandboxPlace(name, directory) is { Settings: not null } found ? found : null;
        }
        catch (Exception e) when (e is SandboxException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Returns the other sandboxes of the same home.</summary>
    internal IEnumerable<SandboxPlace> Others()
    {
        var home = Path.GetDirectoryName(Directory)!;
        return System.IO.Directory.Exists(home)
            ? System.IO.Directory.GetDirectories(home).Where(folder => folder != Directory).Select(In).OfType<SandboxPlace>()
            : [];
    }

    private static bool IsBase(string ip) =>
        IPAddress.TryParse(ip, out var parsed) && parsed.ToString() == ip && parsed.GetAddressBytes() is [127, _, _, >= 2 and <= 246];

    /// <summary>Throws if the sandbox was not created yet.</summary>
    public SandboxPlace Required() =>
        Settings is not null ? this : throw new SandboxException(ExitCodes.Error, $"there is no sandbox at {BaseIp}: run 'up' first");

    /// <summary>Returns the node with this number, name, address or link. Throws if there is none.</summary>
    public SandboxNode Node(string text) => Find(text)
        ?? throw new SandboxException(
            ExitCodes.Usage,
            $"'{PlainText.OneLine(text)}' is not a node of this sandbox: use 1 to {Nodes.Count},"
                + $" or {string.Join(", ", Nodes.Select(n => n.Name))}");

    /// <summary>Like <see cref="Node"/>, but returns null if there is none.</summary>
    public SandboxNode? Find(string text)
    {
        var place = NodeUrl.PlaceIn(text);
        return Nodes.FirstOrDefault(n => place.Equals(n.Name, StringComparison.OrdinalIgnoreCase) || place.Split(':')[0] == n.Ip
            || place == n.Number.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>
    /// Locks the sandbox, because only one command at a time may start or remove nodes. Throws after waiting 10 seconds for another
    /// command.
    /// </summary>
    public async Task<IDisposable> LockAsync(CancellationToken cancellation)
    {
        _ = System.IO.Directory.CreateDirectory(Directory);
        var path = Path.Combine(Directory, "lock");
        for (var tries = 0; ; tries++)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (tries < 100)
            {
                await Task.Delay(100, cancellation);
            }
            catch (IOException)
            {
                throw new SandboxException(
                    ExitCodes.Error, $"another sandbox command is still running on {BaseIp}: wait for it, or stop it");
            }
        }
    }

    /// <summary>Writes the files that the agents read. An existing ring key or backup key is never replaced.</summary>
    public void Prepare(SandboxSettings settings)
    {
        var ring = RingOf(settings);
        Settings = settings;
        foreach (var node in Nodes)
        {
            _ = System.IO.Directory.CreateDirectory(node.DataDirectory);
            WriteWhole(node.ConfigFile, AgentYaml(node, settings, ring));
        }

        if (!File.Exists(RingKeyFile))
        {
            (ring is null ? RingKey.Create("sandbox") : RingKey.Load(ring.RingKeyFile)).Save(RingKeyFile);
        }

        if (settings.Backup is { } folder && !BackupAddress.MeansBucket(folder))
        {
            _ = System.IO.Directory.CreateDirectory(folder); // agents do not create it, because a disk may have to be mounted there
            if (settings.StandbyOf is null && !File.Exists(BackupKeyFile))
            {
                Backups.BackupKeyFile.Create(BackupKeyFile, new BackupKeys([BackupKey.Make()]));
            }
        }

        WriteWhole(AuthorityFile, RingKeys.Load(RingKeyFile).AuthorityPem);
        WriteWhole(SettingsFile, JsonSerializer.Serialize(settings, SandboxJson.Default.SandboxSettings));
    }

    /// <summary>Returns the sandbox whose ring this one is in; null: it has its own ring. Throws if that sandbox does not exist.</summary>
    private SandboxPlace? RingOf(SandboxSettings settings) =>
        settings.RingOf is not { } ip ? null
        : IsBase(ip) ? At(ip, Path.GetDirectoryName(Directory)!).Required()
        : throw new SandboxException(ExitCodes.Usage, $"--ring-of {ip}: a sandbox's first address is one of 127.x.y.2 to 127.x.y.246");

    private static void WriteWhole(string path, string text) =>
        AtomicFile.Replace(path, Encoding.UTF8.GetBytes(text), mode: null, FileSync.None);

    private string AgentYaml(SandboxNode node, SandboxSettings settings, SandboxPlace? ring) =>
        $"""
        # Written by the sandbox at each up.
        group: {settings.Group}
        topology: {(settings.Nodes == 1 ? "standalone" : "leader")}
        name: {node.Name}
        listen: {node.Ip}
        data: {Quoted(node.DataDirectory)}
        peers: [{string.Join(", ", settings.Nodes == 1 ? [] : Nodes.Concat(ring?.Nodes ?? []).Select(n => n.Ip))}]
        ring-key: {Quoted(RingKeyFile)}
        voters: {Math.Max(3, settings.Voters)}
        timing: {settings.Timing}
        mysqld: {Quoted(settings.Mysqld)}
        memory: {(settings.Memory == 0 ? "small" : FormattableString.Invariant($"{settings.Memory}M"))}
        ports:
          ring: {node.Address.RingPort}
          http: {node.Address.HttpPort}
          mysql: {node.Address.MysqlPort}

        """
        + (settings.Restored && node.Number == 1 ? "adopt: true\n" : "")
        + (settings.OneFlush ? "one-flush: true\n" : "")
        + (settings.Audit?.Split(',', StringSplitOptions.RemoveEmptyEntries) is { } tables
            ? $"audit: {{tables: [{string.Join(", ", tables.Select(Quoted))}]}}\n"
            : "")
        + Line("standby-of", settings.StandbyOf)
        + BackupYaml(settings);

    private string BackupYaml(SandboxSettings settings)
    {
        if (settings.Backup is not { } to)
        {
            return "";
        }

        var bucket = BackupAddress.MeansBucket(to) ? settings.Access : null;
        return "backup:\n"
            + Line("  to", to)
            + Line("  key", BackupKeyFile)
            + Line("  endpoint", bucket?.Endpoint)
            + Line("  region", bucket?.Region)
            + Line("  credentials", bucket?.Credentials);
    }

    private static string Line(string key, string? value) => value is null ? "" : $"{key}: {Quoted(value)}\n";

    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    private string AddressOf(int number)
    {
        var bytes = IPAddress.Parse(BaseIp).GetAddressBytes();
        bytes[3] += (byte)(number - 1);
        return new IPAddress(bytes).ToString();
    }
}
