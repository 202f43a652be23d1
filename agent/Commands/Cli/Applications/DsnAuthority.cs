using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary>The CA file that the strings of <c>mysqlha dsn</c> name. Its methods throw <see cref="ClientException"/>.</summary>
internal static class DsnAuthority
{
    private const int LongestKeyFile = 1 << 20;

    private static readonly string[] KeyMarks = ["MYSQLHA-RING-KEY-", "MYSQLHA-BACKUP-KEY-", "PRIVATE KEY-----"];

    /// <summary>Refuses if a string that verifies would not connect.</summary>
    /// <param name="leadsToSource">The port passes the certificate of a link's source on.</param>
    public static void RequireVerifiable(ClusterView view, IEnumerable<MemberView> serving, bool leadsToSource)
    {
        if (leadsToSource && view.Link is { ReadOnly: true } link)
        {
            throw new ClientException(
                ExitCodes.Error,
                $"until the switch this port shows the certificate of {link.Source}, which names no node: use port 6450, or --unverified");
        }

        if (DriverChoice.WhyUnverifiable(serving, DateTimeOffset.UtcNow) is { } why)
        {
            throw new ClientException(ExitCodes.Error, $"{why}, or pass --unverified");
        }
    }

    public static async Task WriteAsync(
        string path, ClusterClient client, ClusterView view, TextWriter notes, CancellationToken cancellation)
    {
        var ofNode = (await client.ConnectViewAsync(cancellation))?.CaFile;
        var authority = Authorities.Joined(await client.AuthorityAsync(cancellation), ofNode);
        if (ofNode is null && view.Members.Any(member => member.Certificate == MemberView.OfOwner))
        {
            throw new ClientException(
                ExitCodes.Error, "--write-ca: no verified node has named the authority of your own certificates; run this on a node");
        }

        if (view.Standby is not null && (ofNode is null || view.Standby.OtherAuthority is null))
        {
            const string Early = "The other cluster has not sent its CA yet: write this file again before a promotion";
            await notes.WriteLineAsync(Early.AsMemory(), cancellation);
        }

        try
        {
            RequireNoKeyIn(path);
            await File.WriteAllTextAsync(path, authority, cancellation);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ClientException(
                ExitCodes.Error,
                $"--write-ca: '{path}' cannot be written: {FileTrouble.Of(e)}");
        }
    }

    /// <summary>The file may exist, usually with an earlier certificate. But a key cannot be made again.</summary>
    private static void RequireNoKeyIn(string path)
    {
        // Pipes and devices have no length, and reading them could block.
        var file = new FileInfo(path);
        var target = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true);
        if (target is not FileInfo { Exists: true, Length: > 0 and <= LongestKeyFile })
        {
            return;
        }

        var text = File.ReadAllText(path);
        if (KeyMarks.Any(mark => text.Contains(mark, StringComparison.Ordinal)))
        {
            throw new ClientException(
                ExitCodes.Refused,
                $"--write-ca: '{path}' holds a secret key, and is not overwritten; "
                + "name another file");
        }
    }
}
