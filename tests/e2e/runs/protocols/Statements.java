import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** Sends transactions, batches and a batch that fails halfway, through each JDBC URL of its arguments. */
public class Statements {
  private static void insert(Connection db, int... ids) throws SQLException {
    try (PreparedStatement insert = db.prepareStatement("INSERT INTO java VALUES (?)")) {
      for (int id : ids) {
        insert.setInt(1, id);
        insert.addBatch();
      }
      insert.executeBatch();
      db.commit();
    } catch (BatchUpdateException duplicate) {
      db.rollback();
    }
  }

  public static void main(String[] urls) throws SQLException {
    for (String url : urls) {
      try (Connection db = DriverManager.getConnection(url)) {
        db.createStatement().execute("CREATE TABLE IF NOT EXISTS java (id int PRIMARY KEY)");
        db.setAutoCommit(false);
        db.prepareStatement("DELETE FROM java").executeUpdate();
        insert(db, java.util.stream.IntStream.range(0, 1000).toArray());
        insert(db, 1000, 7, 1001);
        // MariaDB numbers the packets of a response modulo 256.
        for (int rows = 250; rows < 256; rows++) {
          PreparedStatement select = db.prepareStatement("SELECT id FROM java WHERE id < ?");
          select.setInt(1, rows);
          select.executeQuery().close();
        }
        db.commit();
      }
    }
  }
}
