import gyre.Gyre;
import gyre.Gyre.Op;
import gyre.Gyre.Step;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Uses every part of Gyre.java. See README.md. */
public final class Probe extends Gyre.Workload<Map<String, Long>> {
    private int tries;
    private int count;

    Probe() {
        initial = Map.of("n", 0L);
        timed = true;
        keepClients = true;
        finalOps = List.of(Op.of("total"));
        nodes = List.of("up");
        checker = "set";
        checkerOptions = Map.of("strict", true);
        definite = List.of(ConnectException.class);
    }

    @Override
    protected Op generate(Gyre.Draw draw) {
        return Op.of(draw.choice("a", "b"), "n", draw.integer(3, 7), "id", draw.index, "prior", draw.earlier("a"));
    }

    @Override
    protected Step<Map<String, Long>> step(Map<String, Long> state, Op op) {
        return switch (op.f()) {
            case "add" -> new Step<>(Map.of("n", state.get("n") + op.integer("n")), op.get("value"));
            case "pick" -> new Step<>(state, choose(10, 20));
            case "lease" -> new Step<>(state, elapsed(op.get("since"), op.get("time"), 1));
            default -> new Step<>(state, Gyre.ANY);
        };
    }

    @Override
    protected void check(List<Op> history) {
        assert !history.get(0).f().equals("asserted") : "asserted";
        if (history.get(0).f().equals("bad")) throw new Gyre.Violation("bad", history.get(0));
    }

    @Override
    protected void checkFinal(List<Op> history, Op op) {
        if (op.integer("result") != history.size()) throw new Gyre.Violation("wrong total");
    }

    @Override
    protected void setup(String node) throws IOException {
        if (++tries == 1) throw new IOException("not yet");
    }

    @Override
    protected void connect(String node) throws IOException {
        if (node.equals("down")) throw new IOException("no greeting");
    }

    @Override
    protected Object invoke(String node, Op op) throws Exception {
        if (op.f().equals("hang")) Thread.sleep(1_000_000);
        return switch (op.f()) {
            case "fail" -> throw new Gyre.Fail("sold out");
            case "unavailable" -> throw new Gyre.Unavailable("503");
            case "refused" -> throw new IOException(new ConnectException("refused"));
            case "lost" -> throw new IOException("lost");
            case "garbled" -> throw new IOException("garbled \udcff");
            case "violation" -> throw new IOException(new Gyre.Violation("negative"));
            case "bytes" -> "\udcff";
            case "count" -> ++count;
            default -> ((List<?>) op.get("values")).get(0);
        };
    }

    static final class WrongParameters extends Gyre.Workload<String> {
        protected void checkFinal(List<Op> history) {}
    }

    public static void main(String[] words) {
        if (System.getenv("WRONG_PARAMETERS") != null) Gyre.run(WrongParameters::new);
        else if (words.length == 0) Gyre.run(Probe::new);
        else if (words[0].equals("sweep")) Gyre.sweep((Object[]) Arrays.copyOfRange(words, 1, words.length));
        else Gyre.replay(words[1], (Object[]) Arrays.copyOfRange(words, 2, words.length));
    }
}
