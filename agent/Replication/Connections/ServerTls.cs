namespace MySqlHa.Replication;

/// <summary>Sets the certificate that a running server shows to clients.</summary>
public static class ServerTls
{
    /// <summary>
    /// Shows new clients this certificate, read again from its file. Existing connections continue. False: the server has another
    /// certificate, which may not be replaced.
    /// </summary>
    /// <param name="certificate">The file with the certificate and its private key.</param>
    /// <param name="authority">The file with the CA's certificate.</param>
    /// <param name="mayReplace">Whether the certificate in this file may be replaced; empty: there is none.</param>
    public static async Task<Outcome<bool>> LoadAsync(
        LocalServerAccess access, string certificate, string authority, Func<string, bool> mayReplace, CancellationToken cancellation)
    {
        await using var aside = new MysqlSession(access);
        return await LocalServer.RunAsync(aside, async connection =>
        {
            var present = (await connection.RowAsync(Statements.Certificate)).Text("certificate");
            if (present != certificate && !mayReplace(present))
            {
                return false;
            }

            await connection.ExecuteAsync(Statements.UseCertificate(certificate, authority));
            await connection.ExecuteAsync(Statements.ReloadCertificate);
            return true;
        }, cancellation);
    }
}
