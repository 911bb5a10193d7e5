import gyre.Gyre;
import gyre.Gyre.Op;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A property of ticket_node.py, and the draws that Probe.java lacks. See README.md. */
public final class Tickets extends Gyre.Workload<Object> {
    Tickets() {
        eventKinds = List.of("send");
        eventServices = List.of("n0", "n1");
        requiredLabels = List.of("a ticket is claimed");
    }

    @Override
    protected Op generate(Gyre.Draw draw) {
        Gyre.label("drawn");
        boolean flag = draw.bool();
        return Op.of(draw.weighted(List.of(9, 0, 1), "usual", "never", "rare"), "flag", flag,
                "digits", draw.list(1, 3, () -> draw.integer(0, 9)), "text", draw.text(8));
    }

    @Override
    protected void checkEvents(List<Op> events) {
        Map<List<Object>, Op> claims = new HashMap<>();
        for (Op event : events) {
            if (!event.part("body").string("type").equals("claim")) continue;
            Gyre.label("a ticket is claimed");
            Op first = claims.put(List.of(event.get("from"), event.get("to"), event.part("body").get("ticket")), event);
            if (first != null) throw new Gyre.Violation("a ticket is claimed twice", first, event);
        }
    }

    public static void main(String[] words) { Gyre.run(Tickets::new); }
}
