using System.Collections.Immutable;
using System.Globalization;

namespace MySqlHa.Connections;

/// <summary>The certificate that a server shows.</summary>
/// <param name="IsClusters">False: it is the owner's.</param>
/// <param name="Files">The files of certificate, key and CA, relative to the data directory or absolute.</param>
public sealed record LoadedCertificate(bool IsClusters, ImmutableArray<string> Files, DateTimeOffset? Expires);

/// <summary>Sets the certificate that a running server shows to clients.</summary>
public static class ServerTls
{
    /// <summary>
    /// Shows new clients this certificate, or the owner's if the server has one, read again from its files. Existing connections continue.
    /// </summary>
    /// <param name="certificate">The file with the certificate and its private key.</param>
    /// <param name="authority">The file with the CA's certificate.</param>
    /// <param name="mayReplace">Whether the certificate in this file may be replaced; empty: there is none.</param>
    public static async Task<Outcome<LoadedCertificate>> LoadAsync(
        ServerAccess access, string certificate, string authority, Func<string, bool> mayReplace, CancellationToken cancellation)
    {
        await using var aside = new MysqlSession(access);
        return await Outcomes.RunAsync(aside, async connection =>
        {
            var present = await connection.RowAsync(
                "SELECT @@global.ssl_cert AS certificate, @@global.ssl_key AS private_key, @@global.ssl_ca AS authority");
            var shown = present["certificate"];
            var isClusters = shown == certificate || mayReplace(shown ?? "");
            if (isClusters)
            {
                await connection.ExecuteAsync(
                    $"SET GLOBAL ssl_cert = {Sql.Quoted(certificate)}, GLOBAL ssl_key = {Sql.Quoted(certificate)},"
                    + $" GLOBAL ssl_ca = {Sql.Quoted(authority)}");
            }

            // If the new certificate cannot be used, this fails and the old one stays.
            await connection.ExecuteAsync("ALTER INSTANCE RELOAD TLS");
            var notAfter = await connection.RowAsync("SHOW GLOBAL STATUS LIKE 'Ssl_server_not_after'");
            ImmutableArray<string> files = isClusters
                ? []
                : [shown ?? "", present.Text("private_key"), present.Text("authority")];
            return new LoadedCertificate(isClusters, files, TimeOf(notAfter.Text("Value")));
        }, cancellation);
    }

    private static DateTimeOffset? TimeOf(string text)
    {
        const string Format = "MMM d HH:mm:ss yyyy 'GMT'";
        const DateTimeStyles Styles = DateTimeStyles.AllowInnerWhite | DateTimeStyles.AssumeUniversal;
        var culture = CultureInfo.InvariantCulture;
        return DateTimeOffset.TryParseExact(text, Format, culture, Styles, out var time) ? time : null;
    }
}
