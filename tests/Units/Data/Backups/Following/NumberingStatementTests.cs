using MySqlHa.SqlText;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class NumberingStatementTests
{
    [Theory]
    [InlineData("ALTER TABLE t ADD id INT AUTO_INCREMENT PRIMARY KEY", true)]
    [InlineData("alter table t drop x, add column (a int, id serial)", true)]
    [InlineData("ALTER TABLE t ADD id BIGINT UNSIGNED NOT NULL auto_increment FIRST, ADD PRIMARY KEY (id)", true)]
    [InlineData("ALTER TABLE t MODIFY id INT NOT NULL AUTO_INCREMENT, AUTO_INCREMENT = 7", true)]
    [InlineData("ALTER TABLE t CHANGE COLUMN a id INT /*!50100 AUTO_INCREMENT */ KEY", true)]
    [InlineData("ALTER TABLE t CHANGE a id SERIAL", true)]
    [InlineData("ALTER TABLE t MODIFY id INT SERIAL DEFAULT VALUE", true)]
    [InlineData("ALTER TABLE t CHANGE serial serial INT, MODIFY serial INT, DROP serial, ADD KEY serial (serial)", false)]
    [InlineData("ALTER TABLE t ADD note TEXT COMMENT 'AUTO_INCREMENT', AUTO_INCREMENT = 7", false)]
    [InlineData("ALTER TABLE t ADD `serial` INT", false)]
    [InlineData("ALTER TABLE t ADD serial INT", false)]
    [InlineData("ALTER TABLE t ADD COLUMN serial INT AFTER serial", false)]
    [InlineData("ALTER TABLE t ADD serial SERIAL", true)]
    [InlineData("ALTER TABLE t ADD PRIMARY KEY (id)", false)]
    [InlineData("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)", false)]
    public void Only_a_column_that_gets_numbers_depends_on_the_order_of_the_rows(string statement, bool numbers) =>
        Assert.Equal(numbers, TableStatement.Read("shop", statement)!.NumbersRows);
}
