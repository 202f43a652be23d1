using MySqlHa.ApiClient;
using MySqlHa.Tests.Fixtures.GeneratedRights;
using Xunit;

namespace MySqlHa.Tests.Servers.Importing;

// Imported code has rights in the schemas that it names, and nowhere else.
public sealed partial class ImportTests
{
    [Fact]
    public async Task No_kind_of_code_gets_the_importing_account_as_its_definer()
    {
        var said = await server.ImportAsync(
            ExitCodes.Ok,
            """
            CREATE SCHEMA far; CREATE TABLE far.log (n INT); CREATE SCHEMA near; USE near; CREATE TABLE t (n INT);
            /*!50001 CREATE ALGORITHM=MERGE */ /*!50013 DEFINER=`root`@`localhost` SQL SECURITY DEFINER */ /*!50001 VIEW v AS TABLE t */;
            ALTER VIEW v AS SELECT n FROM far.log; CREATE FUNCTION f() RETURNS INT RETURN (SELECT COUNT(*) > 0 FROM sys.version);
            CREATE DEFINER = CURRENT_USER() TRIGGER g AFTER INSERT ON t FOR EACH ROW INSERT far.log VALUES (NEW.n);
            CREATE EVENT e ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM far.log; ALTER EVENT e RENAME TO moved;
            CREATE PROCEDURE p() PREPARE s FROM @any; INSERT t VALUES (7);
            """,
            schema: null);
        _ = await server.ImportAsync(ExitCodes.Ok, "ALTER EVENT moved COMMENT 'later'; ALTER VIEW v AS TABLE far.log;", "near", yes: true);

        Assert.Matches("the procedure .near.p. may need rights outside of near; if so, run GRANT … TO `code_", said);
        Assert.Equal("7 1", await server.ReadAsync("CONCAT(n, ' ', near.f()) FROM near.v"));
        Assert.Equal(
            "f near,f performance_schema,f sys,g far,g near,moved far,moved near,p near,v far,v near",
            await server.ReadAsync(
                """
                GROUP_CONCAT(name, ' ', Db ORDER BY name, Db) FROM (
                  SELECT TABLE_NAME AS name, DEFINER FROM information_schema.VIEWS WHERE TABLE_SCHEMA = 'near'
                  UNION SELECT ROUTINE_NAME, DEFINER FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'near'
                  UNION SELECT TRIGGER_NAME, DEFINER FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'near'
                  UNION SELECT EVENT_NAME, DEFINER FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'near' AND STATUS = 'ENABLED') code
                JOIN mysql.user u ON DEFINER = CONCAT(u.User, '@localhost') AND account_locked = 'Y' JOIN mysql.db USING (User)
                """));
    }

    [Fact]
    public async Task Drawn_code_may_do_what_it_may_with_a_definer_for_its_schemas()
    {
        var code = new DrawnCode(Enumerable.Range(0, 30));
        await server.Node.AgentDoesAsync(string.Join("; ", DrawnAccounts.Before));
        await server.Node.ClientDoesAsync([.. code.Accounts, .. code.Objects]);
        await using var caller = await server.Node.ClientAsync();
        var expected = await code.ProbeAsync(caller, DrawnCode.Home);
        await server.Node.ClientDoesAsync($"DROP SCHEMA {DrawnCode.Home}");

        _ = await server.ImportAsync(ExitCodes.Ok, code.Dump, schema: null);

        Assert.Equal(expected, await code.ProbeAsync(caller, DrawnCode.Home));
        await server.Node.ClientDoesAsync([.. DrawnAccounts.Schemas.Append(DrawnCode.Home).Select(schema => $"DROP SCHEMA {schema}")]);
    }
}
