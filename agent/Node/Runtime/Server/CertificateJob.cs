using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// Gives the running mysqld a new certificate when members join or change their addresses, when the ring keys change, and before the old
/// one expires. The owner's certificate is read again when its files change.
/// </summary>
internal sealed class CertificateJob(MysqldSetup setup, MysqldHost host, NodeCertificate certificate, LoopPort loop)
{
    private static readonly TimeSpan ShowTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait after mysqld refused a certificate, because each attempt is a line in its log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(1);

    private string _shown = "";
    private RunningMysqld? _on;
    private (DateTimeOffset Until, string Text, string Why) _refused;
    private IReadOnlyList<string> _ownersFiles = [];
    private CertificateNoted? _noted;

    public async Task<string> CheckAsync()
    {
        var text = certificate.Refresh(setup.Options) + OwnersText();
        if (DateTimeOffset.UtcNow < _refused.Until && text == _refused.Text)
        {
            return _refused.Why;
        }

        if (host.Running is not { } running || host.Server is null || (running == _on && text == _shown))
        {
            Note(_noted);
            return certificate.Problem;
        }

        var outcome = await LoadAsync();
        if (outcome is Outcome<LoadedCertificate>.Done { Value: var loaded })
        {
            _shown = text;
            _on = running;
            _ownersFiles = loaded.Files;
            certificate.Loaded(loaded.IsClusters ? null : OwnersText());
            Note(new CertificateNoted(loaded.IsClusters ? MemberView.OfCluster : MemberView.OfOwner, loaded.Expires)
            {
                Identity = certificate.Identity(),
            });
        }
        else if (outcome is Outcome<LoadedCertificate>.Failed or Outcome<LoadedCertificate>.Refused)
        {
            _refused = (DateTimeOffset.UtcNow + RefusedPause, text,
                $"mysqld does not accept the new certificate: {ServerCalls.Sentence(outcome)}");
            return _refused.Why;
        }

        return certificate.Problem;
    }

    private static string ProblemOf(ServerIdentity identity) =>
        identity.Sha256.Length == 0 || identity.SatisfiesMysqld(DateTimeOffset.UtcNow) ? ""
        : identity.Authority.Length == 0
            ? "followers cannot verify this server's own certificate: add its root to the file ssl_ca, and allow it for servers"
            : "followers cannot verify this server's own certificate, which is not valid at this time: renew it";

    private void Note(CertificateNoted? noted)
    {
        noted = noted is null ? null : noted with { Problem = ProblemOf(noted.Identity) };
        if (noted is not null && noted != _noted)
        {
            _noted = noted;
            loop.PostOrWait(noted);
        }
    }

    private string OwnersText() => string.Join(
        '\n', _ownersFiles.Distinct().Select(f => Path.Combine(setup.Options.DataDirectory, f)).Where(File.Exists)
            .Select(File.ReadAllText));

    /// <summary>The mysqld of an older agent still has the certificate that MySQL created; the cluster's replaces it.</summary>
    private Task<Outcome<LoadedCertificate>> LoadAsync()
    {
        var files = certificate.Files;
        return ServerTls.LoadAsync(
            setup.Agent,
            files.CertificateFile,
            files.AuthorityFile,
            present => present is "" or ShownCertificate.Usual && !ShownCertificate.IsOwners(setup.Options),
            ServerCalls.Within(ShowTimeout, host.Life));
    }
}
