# Changes a dump of a single server so that the application's account of a cluster can load it (docs/start/own-data.md):
#   sed -E -f dump.sed dump.sql | mysql --defaults-file=client.cnf -h 10.0.0.11 -P 6446 shop
# Prefer 'mysqlha import'. This filter reads lines, not statements. It leaves rows alone only as mysqldump writes them: on lines that begin
# with INSERT, REPLACE or a bracket, with line breaks escaped. In other rows it can change text that looks like SQL. It notices neither a
# dump that was cut off nor a MERGE table that becomes empty, and finds the schema mysql only in a dump with comments.

# Removes a line of MariaDB's that MySQL's client does not know.
/^\/\*M?!999999\\-/ d

# Removes the other server's GTIDs, the statement that would keep the rows out of the binary log and so from the followers, and a global
# setting. Such a statement may have several lines.
/^(SET @@(SESSION\.SQL_LOG_BIN|GLOBAL\.GTID_PURGED)|\/\*!50606 SET GLOBAL INNODB_STATS_AUTO_RECALC) *=/ {
    :statement
    /;[[:space:]]*$/ !{
        N
        b statement
    }
    d
}

# Removes definers, which the cluster may not have. The account that loads the dump becomes the definer.
/^(CREATE |\/\*!)/ s/ DEFINER=`([^`]|``)+`@`([^`]|``)+`//

# Replaces what MySQL 8.4 does not know: a value of sql_mode that MySQL 5.7 and MariaDB set by default, MariaDB's default collation, and table
# options of the engines MyISAM and Aria.
/^(INSERT |REPLACE |\()/ !{
    s/(sql_mode *= *'[^']*)NO_AUTO_CREATE_USER/\1/
    s/(COLLATE[ =]|collation_connection *= *)(utf8mb[34])_uca1400_ai_ci/\1\2_unicode_520_ci/g
    s/^(\) ENGINE=[^']*) ROW_FORMAT=FIXED/\1/
    s/^(\) ENGINE=[^']*) PAGE_CHECKSUM=[01]/\1/
}

# Removes the schema mysql, which --all-databases includes: a cluster has its own accounts and settings. The hold space has the line that
# names the current schema. No '.' here: it does not match the bytes of a password's hash.
/^-- Current Database: `/ h
x
/^-- Current Database: `mysql`/ {
    x
    d
}
x
