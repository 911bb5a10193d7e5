// An echo node with a pool of worker threads. The argument names a flaw that shows at the fifth request.
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

public class Node {
  static final Object STATE = new Object();
  static final Object OUTPUT = new Object();
  static final List<String> served = new ArrayList<>();
  static String flaw = "";

  static String field(String line, String name) {
    Matcher match = Pattern.compile("\"" + name + "\": *(\"[^\"]*\"|[0-9]+)").matcher(line);
    return match.find() ? match.group(1) : null;
  }

  static int position(String id) {
    int at = 0;
    while (!served.get(at).equals(id)) { // the loop line
      if (!flaw.equals("loop") || served.size() != 5) at++; // the loop line
    }
    return at;
  }

  static void report() {
    synchronized (OUTPUT) {
      LockSupport.parkNanos(10_000_000);
      synchronized (STATE) { // the deadlock line
        System.err.println("served " + served.size()); // the deadlock line
      }
    }
  }

  static void handle(String line) {
    String id = field(line, "msg_id");
    String body = "\"type\":\"init_ok\"";
    synchronized (STATE) {
      if (field(line, "type").equals("\"echo\"")) {
        served.add(id);
        body = "\"type\":\"echo_ok\",\"echo\":" + field(line, "echo") + ",\"position\":" + position(id);
        if (flaw.equals("deadlock") && served.size() == 5) {
          new Thread(Node::report, "reporter").start();
          for (long end = System.nanoTime() + 5_000_000; System.nanoTime() < end; ) LockSupport.parkNanos(1_000_000);
        }
      }
      String route = "\"src\":" + field(line, "dest") + ",\"dest\":" + field(line, "src");
      synchronized (OUTPUT) { // the deadlock line
        System.out.println("{" + route + ",\"body\":{" + body + ",\"in_reply_to\":" + id + "}}"); // the deadlock line
      }
    }
  }

  static void read() {
    ExecutorService pool = Executors.newFixedThreadPool(3);
    Scanner lines = new Scanner(System.in);
    for (int count = 0; lines.hasNextLine(); count++) {
      String line = lines.nextLine();
      if (flaw.equals("dead") && count == 5) System.err.println(field(line, "trace").length()); // the dead line
      pool.execute(() -> handle(line));
    }
    System.exit(0);
  }

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length > 0) flaw = arguments[0];
    new Thread(Node::read, "reader").start();
    while (true) Thread.sleep(100);
  }
}
