// Two withdrawals check the balance before either takes the money.
public class Account {
  static volatile int balance = 10;
  static volatile boolean done;

  static void withdraw() {
    if (balance >= 10) {
      balance -= 10;
    }
  }

  public static void main(String[] args) throws Exception {
    Thread other = new Thread(() -> { withdraw(); done = true; });
    other.start();
    withdraw();
    while (!done) {}
    if (balance < 0) throw new AssertionError("overdrawn");
  }
}
