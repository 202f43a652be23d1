import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.sql.SQLException;

/** MariaDB's JDBC driver with HikariCP. Attempts.cs describes the output. */
class Attempts {
    public static void main(String[] arguments) throws InterruptedException {
        var env = System.getenv();
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:mariadb://" + env.get("DB_HOST") + ":" + env.get("DB_PORT") + "/" + env.get("DB_NAME")
                + (env.containsKey("DB_SOCKET") ? "?allowPublicKeyRetrieval=true" : "?sslMode=trust"));
            pool.setUsername(env.get("DB_USER"));
            pool.setPassword(env.get("DB_PASSWORD"));
            pool.setMaximumPoolSize(1);
            for (var number = 1; !new File("stop").exists(); number++) {
                try (var connection = pool.getConnection();
                    var insert = connection.prepareStatement("INSERT INTO attempts (program, number) VALUES ('jdbc', ?)")) {
                    connection.setAutoCommit(number % 2 == 0);
                    insert.setLong(1, number);
                    insert.executeUpdate();
                    if (number % 2 == 1) connection.commit();
                    System.out.println("ok " + connection.unwrap(org.mariadb.jdbc.Connection.class).getThreadId());
                } catch (SQLException e) {
                    System.out.println(e.getErrorCode() + " " + e.getMessage());
                }
                Thread.sleep(50);
            }
        }
    }
}
