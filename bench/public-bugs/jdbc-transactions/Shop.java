// Transactions as JDBC makes them: without a BEGIN of their own. V=new has the fixes; ../README.md lists them.
import com.sun.net.httpserver.HttpServer;
import java.io.*;
import java.net.*;
import java.sql.*;
import java.util.concurrent.*;

public class Shop {
  static final boolean IS_FIXED = "new".equals(System.getenv("V"));
  static final BlockingDeque<Connection> POOL = new LinkedBlockingDeque<>();

  /** Returns a number for the response, or null to refuse the request. */
  interface Work { Long run(Connection db) throws Exception; }

  static Long transaction(Work work) throws Exception {
    Connection db = POOL.pollFirst();
    if (db == null) db = DriverManager.getConnection(System.getenv("JDBC_URL"));
    try {
      db.setAutoCommit(false);
      Long result = work.run(db);
      if (result == null) db.rollback();
      else db.commit();
      POOL.addFirst(db);
      return result;
    } catch (Exception error) {
      db.close();
      throw error;
    }
  }

  static Long select(Connection db, String sql) throws SQLException {
    try (var statement = db.prepareStatement(sql); var rows = statement.executeQuery()) {
      return rows.next() ? rows.getLong(1) : null;
    }
  }

  static Long change(Connection db, String sql) throws SQLException {
    try (var statement = db.prepareStatement(sql)) {
      return (long) statement.executeUpdate();
    }
  }

  static Long insert(Connection db, String sql) throws SQLException {
    try (var statement = db.prepareStatement(sql, Statement.RETURN_GENERATED_KEYS)) {
      statement.executeUpdate();
      var keys = statement.getGeneratedKeys();
      return keys.next() ? keys.getLong(1) : null;
    }
  }

  static String redis(String... words) throws IOException {
    try (var socket = new Socket("redis", 6379)) {
      var command = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) command.append("$" + word.length() + "\r\n" + word + "\r\n");
      socket.getOutputStream().write(command.toString().getBytes());
      var reply = new BufferedReader(new InputStreamReader(socket.getInputStream()));
      return reply.readLine().matches("\\$\\d+") ? reply.readLine() : null;
    }
  }

  static Long createInvoice() throws Exception {
    return transaction(db -> {
      long id = insert(db, "insert into invoices (state) values ('open')");
      Work enqueue = queue -> insert(queue, "insert into jobs (invoice_id) values (" + id + ")");
      return (IS_FIXED ? enqueue.run(db) : transaction(enqueue)) == null ? null : id;
    });
  }

  static Long sendInvoice(Connection db) throws SQLException {
    Long invoice = select(db, "select invoice_id from jobs limit 1");
    if (invoice == null) return null;
    if (select(db, "select id from invoices where id = " + invoice) != null)
      change(db, "update invoices set state = 'sent' where id = " + invoice);
    return change(db, "delete from jobs where invoice_id = " + invoice);
  }

  static Long book() throws Exception {
    return transaction(db -> {
      if (IS_FIXED) select(db, "select id from rooms for update");
      long id = insert(db, "insert into bookings (room_id) values (1)");
      return select(db, "select count(*) from bookings") > 1 ? null : id;
    });
  }

  static Long raisePrice() throws Exception {
    Long changed = transaction(db -> {
      Long count = change(db, "update rooms set price = price + 5");
      if (!IS_FIXED) redis("DEL", "price");
      return count;
    });
    if (IS_FIXED) redis("DEL", "price");
    return changed;
  }

  static Long price() throws Exception {
    String cached = redis("GET", "price");
    if (cached != null) return Long.valueOf(cached);
    Long price = transaction(db -> select(db, "select price from rooms"));
    redis("SET", "price", price.toString(), "EX", "3600");
    return price;
  }

  static void route(HttpServer server, String path, Callable<Long> work) {
    server.createContext(path, exchange -> {
      int status = 500;
      Long result = null;
      try {
        result = work.call();
        status = result == null ? 409 : 200;
      } catch (Exception error) {
        System.err.println(path + " failed: " + error);
      }
      byte[] body = ("{\"value\":" + result + "}").getBytes();
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
      exchange.close();
    });
  }

  public static void main(String[] args) throws Exception {
    for (; args.length > 0; Thread.sleep(100))
      try {
        transaction(Shop::sendInvoice);
      } catch (SQLException error) {
        System.err.println("the worker failed: " + error);
      }
    transaction(db -> {
      for (String table : new String[] {
        "invoices (id serial primary key, state text)", "jobs (id serial primary key, invoice_id int)",
        "bookings (id serial primary key, room_id int)", "rooms (id serial primary key, price int)",
      }) change(db, "create table if not exists " + table);
      return select(db, "select id from rooms") != null ? 0 : change(db, "insert into rooms (price) values (80)");
    });
    var server = HttpServer.create(new InetSocketAddress(8000), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    route(server, "/health", () -> 1L);
    route(server, "/invoices", Shop::createInvoice);
    route(server, "/bookings", Shop::book);
    route(server, "/raises", Shop::raisePrice);
    route(server, "/price", Shop::price);
    server.start();
  }
}
