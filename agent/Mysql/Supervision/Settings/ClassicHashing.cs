namespace MySqlHa.Supervision;

/// <summary>
/// MySQL 9.6 moved MD5() and SHA1() into a component. Its installation is not replicated and is refused under super_read_only, so each
/// server installs it from its init_file.
/// </summary>
internal static class ClassicHashing
{
    /// <summary>
    /// The statement fails if the component is installed already, or if this MySQL has none. Only a procedure can ignore that; otherwise
    /// each start would log an error.
    /// </summary>
    public const string Install =
        """
        DELIMITER $$
        CREATE PROCEDURE IF NOT EXISTS mysql.mysqlha_hashing() SQL SECURITY INVOKER BEGIN
          DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
          INSTALL COMPONENT 'file://component_classic_hashing';
        END$$
        DELIMITER ;
        CALL mysql.mysqlha_hashing();
        DROP PROCEDURE mysql.mysqlha_hashing;

        """;
}
