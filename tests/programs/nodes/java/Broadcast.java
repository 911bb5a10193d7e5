import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Broadcast: flood with acknowledgement and retry.
 *
 * A value goes on to every neighbour but the one it came from, and again and again until that
 * neighbour has acknowledged it. Lost messages and partitions can delay a value, but not lose it.
 */
final class Broadcast {
    private static final long RETRY_MILLIS = 500;

    private record Forward(String neighbour, Object value) {}

    private final Node node = new Node();
    private List<Object> neighbours = List.of();
    private final Set<Object> values = new LinkedHashSet<>();
    private final Set<Forward> unacknowledged = new LinkedHashSet<>();

    private Broadcast() {
        node.on("topology", request -> {
            neighbours = Node.Json.list(Node.Json.object(request.body().get("topology")).get(node.id()));
            return Node.body("topology_ok");
        });
        node.on("broadcast", request -> {
            learn(request.body().get("message"), request.src());
            return Node.body("broadcast_ok");
        });
        node.on("read", request -> Node.body("read_ok", "messages", values));
        node.every(RETRY_MILLIS, () -> unacknowledged.forEach(this::send));
    }

    private void learn(Object value, String sender) {
        if (!values.add(value)) return; // It is already on its way.
        for (Object neighbour : neighbours) {
            if (neighbour.equals(sender)) continue;
            Forward forward = new Forward((String) neighbour, value);
            unacknowledged.add(forward);
            send(forward);
        }
    }

    private void send(Forward forward) {
        node.call(forward.neighbour(), Node.body("broadcast", "message", forward.value()),
                reply -> unacknowledged.remove(forward));
    }

    public static void main(String[] args) {
        new Broadcast().node.run();
    }
}
