import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A g-counter of one node, with a pool of threads. Without an argument, nothing guards the total. */
public class Counter {
  static long total;

  static String field(String line, String name) {
    Matcher match = Pattern.compile("\"" + name + "\":\\s*\"?(\\w+)").matcher(line);
    return match.find() ? match.group(1) : "0";
  }

  static long add(long delta) {
    return total += delta; // race
  }

  static synchronized long addWithLock(long delta) {
    return add(delta);
  }

  static void handle(String line, boolean locks) {
    String type = field(line, "type");
    long delta = Long.parseLong(field(line, "delta"));
    long value = locks ? addWithLock(delta) : add(delta);
    System.out.println(String.format("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%s%s}}",
        field(line, "dest"), field(line, "src"), type, field(line, "msg_id"), type.equals("read") ? ",\"value\":" + value : ""));
  }

  public static void main(String[] args) throws IOException {
    ExecutorService pool = Executors.newFixedThreadPool(4);
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> pool.execute(() -> handle(line, args.length > 0)));
  }
}
