import java.util.List;

/** Lin-kv by proxy: whatever clients ask is asked of the service lin-kv, once. */
final class LinKvProxy {
    public static void main(String[] args) {
        Node node = new Node();
        for (String type : List.of("read", "write", "cas")) {
            node.on(type, request -> node.rpc("lin-kv", request.body()));
        }
        node.run();
    }
}
