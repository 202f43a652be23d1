using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// Gives the running mysqld a new certificate when members join or change their addresses, when the ring keys change, and before the old
/// one expires.
/// </summary>
internal sealed class CertificateUpkeep(MysqldSetup setup, MysqldHost host, CertificateKeeper certificate, DeferredLoop loop)
{
    private static readonly TimeSpan ShowTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait after mysqld refused a certificate, because each attempt is a line in its log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(1);

    private string _shown = "";
    private RunningMysqld? _on;
    private (DateTimeOffset Until, string Why) _refused;

    public async Task<string> CheckAsync()
    {
        var text = certificate.Refresh(setup.Options);
        if (DateTimeOffset.UtcNow < _refused.Until)
        {
            return _refused.Why;
        }

        if (host.Running is not { } running || host.Server is null || (running == _on && text == _shown))
        {
            return certificate.Problem;
        }

        var outcome = await LoadAsync();
        if (outcome is Outcome<bool>.Done { Value: var clusters })
        {
            (_shown, _on) = (text, running);
            loop.PostOrWait(new CertificateNoted(clusters ? MemberView.OfCluster : MemberView.OfOwner));
        }
        else if (outcome is Outcome<bool>.Failed or Outcome<bool>.Refused)
        {
            _refused = (DateTimeOffset.UtcNow + RefusedPause,
                $"mysqld does not accept the cluster's certificate: {ServerCalls.Sentence(outcome)}");
            return _refused.Why;
        }

        return certificate.Problem;
    }

    /// <summary>The mysqld of an older agent still has the certificate that MySQL created; the cluster's replaces it.</summary>
    private Task<Outcome<bool>> LoadAsync()
    {
        var (files, agent) = (certificate.Files, setup.Accounts.Agent);
        return ServerTls.LoadAsync(
            new LocalServerAccess(setup.Options.Socket, agent.User, agent.Password),
            files.CertificateFile,
            files.AuthorityFile,
            present => present is "" or ShownCertificate.Usual && !ShownCertificate.IsOwners(setup.Options),
            ServerCalls.Within(ShowTimeout, host.Life));
    }
}
