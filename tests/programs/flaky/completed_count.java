// A pool counts a task as completed only after its future is done, and the test reads the count in between.
// Report: apache/ignite-3#1162. With "fixed" it waits for the count.
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;

class CompletedCount {
  public static void main(String[] arguments) throws Exception {
    boolean fixed = arguments.length > 0 && arguments[0].equals("fixed");
    ThreadPoolExecutor pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(4);
    pool.submit(() -> {}).get();
    while (fixed && pool.getCompletedTaskCount() == 0) {
      Thread.sleep(10);
    }
    long completed = pool.getCompletedTaskCount();
    pool.shutdown();
    if (completed != 1) {
      System.err.println("completed tasks: " + completed + ", not 1");
      System.exit(1);
    }
  }
}
