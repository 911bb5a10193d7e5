// A class's static initializer makes an instance of its subclass, so two tests that first touch one of them each take
// the two initialization locks in opposite orders and hang. Report: apache/systemds#2502.
// With "fixed" the instance is made on first use.
class ClassInitDeadlock {
  static boolean fixed;

  static class Offsets {
    static final Offsets EMPTY = fixed ? null : new NoOffsets();

    static Offsets empty() {
      return fixed ? Lazy.EMPTY : EMPTY;
    }
  }

  static class NoOffsets extends Offsets {
    static final int[] VALUES = {};
  }

  static class Lazy {
    static final Offsets EMPTY = new NoOffsets();
  }

  public static void main(String[] arguments) throws InterruptedException {
    fixed = arguments.length > 0 && arguments[0].equals("fixed");
    Thread first = new Thread(() -> Offsets.empty());
    first.start();
    Thread second = new Thread(() -> new NoOffsets());
    second.start();
    first.join();
    second.join();
  }
}
