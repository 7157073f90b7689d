import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Executors;

/** An HTTP server in front of H2. Each thread has a connection, and every statement commits itself. */
public class Server {
  static final ThreadLocal<Connection> connections = new ThreadLocal<>();

  record Response(int status, String body) {}

  public static void main(String[] arguments) throws Exception {
    connection().createStatement().execute("CREATE TABLE IF NOT EXISTS kv (k VARCHAR PRIMARY KEY, v VARCHAR)");
    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.setExecutor(Executors.newFixedThreadPool(8));
    server.createContext("/", Server::serve);
    server.start();
  }

  static Connection connection() throws SQLException {
    if (connections.get() == null) connections.set(DriverManager.getConnection("jdbc:h2:/data/kv;WRITE_DELAY=0"));
    return connections.get();
  }

  static void serve(HttpExchange exchange) throws IOException {
    String value = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    Response response;
    try {
      response = execute(exchange.getRequestMethod(), exchange.getRequestURI().toString(), value);
    } catch (SQLException error) {
      response = new Response(500, error.toString());
    }
    byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  static Response execute(String method, String key, String value) throws SQLException {
    String sql = switch (method) {
      case "GET" -> "SELECT v FROM kv WHERE k = ?";
      case "PUT" -> "MERGE INTO kv VALUES (?, ?)";
      default -> "DELETE FROM kv WHERE k = ?";
    };
    try (PreparedStatement statement = connection().prepareStatement(sql)) {
      statement.setString(1, key);
      if (method.equals("PUT")) statement.setString(2, value);
      if (!statement.execute()) return new Response(200, "");
      ResultSet rows = statement.getResultSet();
      return rows.next() ? new Response(200, rows.getString(1)) : new Response(404, "");
    }
  }
}
