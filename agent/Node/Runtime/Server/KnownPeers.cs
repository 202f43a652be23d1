using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Knows how to verify the other members' servers, and keeps the file with which mysqld does so. What a member has reported is kept until
/// it reports something else, also over restarts, so that a failover waits for no report and no disk. Thread-safe.
/// </summary>
internal sealed class KnownPeers(NodeCertificate certificate, Func<ClusterView?> view, TimeProvider clock)
{
    private readonly Lock _gate = new();
    private Dictionary<string, KnownPeer>? _known;

    public string AuthorityFile => Path.Combine(Path.GetDirectoryName(certificate.Files.AuthorityFile)!, "members.pem");

    /// <summary>The authorities of all members' servers, as PEM.</summary>
    public string Authority
    {
        get
        {
            lock (_gate)
            {
                return AuthorityOf(Members());
            }
        }
    }

    private string KnownFile => Path.ChangeExtension(AuthorityFile, "json");

    /// <summary>For the agent's own connections to a member.</summary>
    public ServerAccess AccessTo(NodeAddress address, MysqlAccount account)
    {
        lock (_gate)
        {
            var members = Members().Where(m => m.Address.Host == address.Host && m.Address.MysqlPort == address.MysqlPort);
            return ServerAccess.At(address.Host, address.MysqlPort, account, MemberTrust.Of(certificate.Keys.AuthorityPem, [.. members]));
        }
    }

    /// <summary>For mysqld's connections to a member. One that has never reported has to show the cluster's certificate.</summary>
    public PeerCheck CheckOf(NodeId source)
    {
        lock (_gate)
        {
            var members = Members();
            var identity = members.Find(m => m.Id == source)?.Identity;

            // A clone takes its donor's settings of replication along, and 0.6.0 would neither have the file nor forget its name.
            var hasOlderAgent = members.Exists(m => m.Identity is null);
            if (hasOlderAgent || (identity is { Until: not null } && !identity.SatisfiesMysqld(clock.GetUtcNow())))
            {
                return PeerCheck.None;
            }

            _ = Write(members);
            var file = File.Exists(AuthorityFile) ? AuthorityFile : certificate.Files.AuthorityFile; // a full disk
            return new PeerCheck(file, VerifiesAddress: identity is not { Until: not null, NamesAddress: false });
        }
    }

    /// <summary>Updates the files, and returns what is wrong; empty: nothing.</summary>
    public string Refresh()
    {
        lock (_gate)
        {
            return Write(Members());
        }
    }

    /// <summary>The members that have ever reported, with the last certificate that each has named.</summary>
    private List<MemberView> Members()
    {
        _known ??= Read();
        var members = new List<MemberView>();
        foreach (var member in view()?.Members.Where(m => m.IsMember()) ?? [])
        {
            var known = _known.GetValueOrDefault(member.Id.Hex);
            var hasReported = member.ReportAgeSeconds is not null;
            var hasChangedRelease = known is null || known.Identity is null != member.Identity is null;
            if (hasReported && (member.Certificate.Length > 0 || hasChangedRelease))
            {
                known = new KnownPeer(member.Certificate.Length > 0 ? member.Certificate : known?.Certificate ?? "", member.Identity);
                _known[member.Id.Hex] = known;
            }

            if (known is not null)
            {
                members.Add(member with { Certificate = known.Certificate, Identity = known.Identity });
            }
        }

        return members;
    }

    /// <summary>A dead member does not keep a former ring key trusted.</summary>
    private string AuthorityOf(List<MemberView> members) => Authorities.Joined(members
        .Where(m => m.Certificate == MemberView.OfOwner || m.Liveness is MemberLiveness.Alive or MemberLiveness.Suspect)
        .Select(m => m.Identity?.Authority).Prepend(certificate.Keys.AuthorityPem));

    private string Write(List<MemberView> members)
    {
        try
        {
            _ = Directory.CreateDirectory(
                Path.GetDirectoryName(AuthorityFile)!, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

            // Right after a start the view has no members, and the file of the last run is the better one.
            if (members.Count > 0 || !File.Exists(AuthorityFile))
            {
                NodeCertificate.Write(AuthorityFile, AuthorityOf(members));
                NodeCertificate.Write(KnownFile, JsonSerializer.Serialize(_known!, KnownPeersJson.Default.DictionaryStringKnownPeer));
            }

            return "";
        }
        catch (Exception e) when (e is StorageException or IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    private Dictionary<string, KnownPeer> Read()
    {
        try
        {
            return DurableFile.Read(KnownFile) is { } bytes
                ? JsonSerializer.Deserialize(bytes, KnownPeersJson.Default.DictionaryStringKnownPeer) ?? []
                : [];
        }
        catch (Exception e) when (e is JsonException or StorageException or IOException or UnauthorizedAccessException)
        {
            return []; // the members report it again
        }
    }
}

/// <summary>See <see cref="MemberView.Certificate"/> and <see cref="MemberView.Identity"/>.</summary>
internal sealed record KnownPeer(string Certificate, ServerIdentity? Identity);

[JsonSerializable(typeof(Dictionary<string, KnownPeer>))]
internal sealed partial class KnownPeersJson : JsonSerializerContext;
