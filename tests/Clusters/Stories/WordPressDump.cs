using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>The dump of a site that WordPress has installed on a plain server, and what that server held.</summary>
internal sealed record WordPressDump(string File, IReadOnlyList<string> Contents)
{
    public const string Schema = "wordpress";

    /// <summary>Removes the site from the server afterwards.</summary>
    public static async Task<WordPressDump> MakeAsync(OldServer server, Terminal terminal)
    {
        await server.DoAsync($"CREATE SCHEMA {Schema} CHARSET utf8mb4");
        terminal["DB_HOST"] = terminal["WORDPRESS"] = OldServer.Host;
        terminal["DB_PORT"] = "3306";
        terminal["DB_NAME"] = Schema;
        terminal["DB_USER"] = "admin";
        terminal["DB_PASSWORD"] = OldServer.Password;
        terminal["EXTRAS"] = Programs.Extras;
        terminal["PROGRAMS"] = Path.Combine(Repository.Root, "tests/Clusters/Clients/Applications/programs/sessions");
        _ = await terminal.RunAsync(
            """
            cp -r "$EXTRAS/usr/share/wordpress" . && cp "$PROGRAMS/wp-config.php" wordpress &&
                php -d extension=ctype -d display_errors=0 "$PROGRAMS/wp-install.php" &&
                MYSQL_PWD=$DB_PASSWORD mysqldump --no-defaults -h "$DB_HOST" -u "$DB_USER" --databases "$DB_NAME" >site.sql
            """);
        Assert.Equal("Hello world!", await server.AskAsync($"SELECT post_title FROM {Schema}.wp_posts WHERE ID = 1"));
        await using var connection = await server.ConnectAsync();
        var contents = await SchemaContents.ReadAsync(connection, Schema);
        await server.DoAsync($"DROP SCHEMA {Schema}");
        return new WordPressDump(Path.Combine(terminal.Folder, "site.sql"), contents);
    }
}
