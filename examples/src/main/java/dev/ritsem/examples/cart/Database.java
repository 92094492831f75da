package dev.ritsem.examples.cart;

import akka.japi.function.Function;
import akka.projection.jdbc.JdbcSession;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;

/** A session with the reporting database, which is H2 in memory. The carts do not use it. */
record Database(Connection connection) implements JdbcSession, AutoCloseable {
  static Database connect() {
    try {
      Connection connection = DriverManager.getConnection("jdbc:h2:mem:shop");
      connection.setAutoCommit(false);
      return new Database(connection);
    } catch (SQLException e) {
      throw new IllegalStateException("Cannot connect to the database", e);
    }
  }

  void createSalesTable() throws SQLException {
    try (var sql = connection.createStatement()) {
      sql.execute("CREATE TABLE sales (item VARCHAR, quantity INT)");
    }
  }

  void addSale(String item, int quantity) throws SQLException {
    try (var insert = connection.prepareStatement("INSERT INTO sales VALUES (?, ?)")) {
      insert.setString(1, item);
      insert.setInt(2, quantity);
      insert.executeUpdate();
    }
  }

  Map<String, Integer> salesByItem() throws SQLException {
    Map<String, Integer> sold = new TreeMap<>();
    try (var sql = connection.createStatement();
        var rows = sql.executeQuery("SELECT item, SUM(quantity) FROM sales GROUP BY item")) {
      while (rows.next()) {
        sold.put(rows.getString(1), rows.getInt(2));
      }
    }
    return sold;
  }

  @Override
  public <T> T withConnection(Function<Connection, T> action) throws Exception {
    return action.apply(connection);
  }

  @Override
  public void commit() throws SQLException {
    connection.commit();
  }

  @Override
  public void rollback() throws SQLException {
    connection.rollback();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
