import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * A node's side of the protocol: messages in and out, requests to others, timers. Copy it beside your program.
 *
 * <pre>
 * Node node = new Node();
 * node.on("echo", request -> Node.body("echo_ok", "echo", request.body().get("echo")));
 * node.run();
 * </pre>
 *
 * Handlers, callbacks and timers run one at a time, so they need no locks. While one of them waits in node.rpc(), others
 * run: what it knew before the call may have changed after it.
 */
public final class Node {
    /** A message; the body has a type, and what {@link Json} reads. */
    public record Message(String src, String dest, Map<String, Object> body) {}

    /** An error as the protocol has it. A handler that throws it answers with it. */
    @SuppressWarnings("serial")
    public static final class RpcException extends RuntimeException {
        public final long code;
        public final String text;

        public RpcException(long code, String text) {
            super("error " + code + ": " + text);
            this.code = code;
            this.text = text;
        }
    }

    private record Timer(long millis, Runnable action) {}

    // Known from init on.
    private String id = "";
    private List<String> peers = List.of();

    private final Map<String, Function<Message, Map<String, ?>>> handlers = new HashMap<>();
    private final List<Timer> timers = new ArrayList<>();
    private final Map<Long, Consumer<Map<String, Object>>> callbacks = new HashMap<>(); // by msg_id
    private long lastMsgId = 0;
    private final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    private volatile Thread reader; // the one that reads on

    public String id() {
        return id;
    }

    /** The other nodes. */
    public List<String> peers() {
        return peers;
    }

    /** Sets the handler of a type of message. It returns the reply's body, or null to reply later or never. */
    public void on(String type, Function<Message, Map<String, ?>> handler) {
        handlers.put(type, handler);
    }

    /** Does something again and again, from init on. */
    public void every(long millis, Runnable action) {
        timers.add(new Timer(millis, action));
    }

    public synchronized void send(String dest, Map<String, ?> body) {
        byte[] line = (Json.write(Map.of("src", id, "dest", dest, "body", body)) + "\n").getBytes(StandardCharsets.UTF_8);
        System.out.write(line, 0, line.length);
        System.out.flush();
    }

    public void reply(Message request, Map<String, ?> body) {
        send(request.src(), with(body, "in_reply_to", request.body().get("msg_id")));
    }

    /** Sends a request. The callback gets the reply's body, or is never called: messages get lost. */
    public synchronized void call(String dest, Map<String, ?> body, Consumer<Map<String, Object>> callback) {
        lastMsgId++;
        callbacks.put(lastMsgId, callback);
        send(dest, with(body, "msg_id", lastMsgId));
    }

    /**
     * Sends a request to a node or a service, waits, and returns the reply's body. Throws RpcException if that is an
     * error; code 0 means that no reply came in time, and that the request may have been carried out all the same.
     */
    public synchronized Map<String, Object> rpc(String dest, Map<String, ?> body, long millis) {
        List<Map<String, Object>> replies = new ArrayList<>();
        call(dest, body, reply -> {
            replies.add(reply);
            notifyAll();
        });
        if (Thread.currentThread() == reader) { // Another thread reads on: the reply comes on stdin, too.
            reader = new Thread(this::read);
            reader.start();
        }
        long end = System.nanoTime() + millis * 1_000_000;
        try {
            for (long left = millis; replies.isEmpty() && left > 0; left = (end - System.nanoTime()) / 1_000_000) wait(left);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (replies.isEmpty()) throw new RpcException(0, dest + " did not answer " + body.get("type") + " in time");
        Map<String, Object> reply = replies.get(0);
        if (!reply.get("type").equals("error")) return reply;
        throw new RpcException((long) reply.get("code"), (String) reply.get("text"));
    }

    public Map<String, Object> rpc(String dest, Map<String, ?> body) {
        return rpc(dest, body, 1000);
    }

    /** Handles messages. The program ends when there are no more. */
    public void run() {
        reader = Thread.currentThread();
        read();
    }

    private void read() {
        try {
            while (Thread.currentThread() == reader) {
                String line = in.readLine();
                if (line == null) return;
                Map<String, Object> message = Json.readObject(line);
                handle(new Message((String) message.get("src"), (String) message.get("dest"),
                        Json.object(message.get("body"))));
            }
        } catch (IOException exception) {
            throw new UncheckedIOException(exception);
        }
    }

    private synchronized void handle(Message message) {
        Map<String, Object> body = message.body();
        if (body.containsKey("in_reply_to")) {
            Consumer<Map<String, Object>> callback = callbacks.remove(body.get("in_reply_to"));
            if (callback != null) callback.accept(body);
            return;
        }
        String type = (String) body.get("type");
        if (type.equals("init")) {
            init(message);
            return;
        }
        Map<String, ?> reply;
        try {
            if (!handlers.containsKey(type)) throw new RpcException(10, "this node knows no " + type);
            reply = handlers.get(type).apply(message);
        } catch (RpcException error) {
            reply = body("error", "code", error.code, "text", error.text);
        }
        if (reply != null && body.containsKey("msg_id")) reply(message, reply);
    }

    private void init(Message message) {
        id = (String) message.body().get("node_id");
        peers = Json.list(message.body().get("node_ids")).stream().map(String.class::cast)
                .filter(name -> !name.equals(id)).toList();
        reply(message, body("init_ok"));
        for (Timer timer : timers) {
            Thread thread = new Thread(() -> repeat(timer));
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void repeat(Timer timer) {
        try {
            while (true) {
                Thread.sleep(timer.millis());
                synchronized (this) {
                    timer.action().run();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The body of a message: {@code body("read_ok", "value", 5)}. Other than in Map.of, values may be null. */
    public static Map<String, Object> body(String type, Object... members) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("type", type);
        for (int i = 0; i < members.length; i += 2) body.put((String) members[i], members[i + 1]);
        return body;
    }

    private static Map<String, Object> with(Map<String, ?> body, String key, Object value) {
        Map<String, Object> longer = new LinkedHashMap<>(body);
        longer.put(key, value);
        return longer;
    }

    /**
     * Reads and writes JSON, since the JDK does not. A value is a Map, List, String, Boolean or null; a number without
     * fraction or exponent is a Long or BigInteger, else a BigDecimal: none is rounded.
     */
    public static final class Json {
        private final String text;
        private int at = 0;

        private Json(String text) {
            this.text = text;
        }

        public static Map<String, Object> readObject(String text) {
            Json json = new Json(text);
            Object value = json.value();
            if (json.peek() != '\0') throw json.malformed("end of line");
            return object(value);
        }

        @SuppressWarnings("unchecked")
        public static Map<String, Object> object(Object value) {
            return (Map<String, Object>) value;
        }

        @SuppressWarnings("unchecked")
        public static List<Object> list(Object value) {
            return (List<Object>) value;
        }

        public static String write(Object value) {
            if (value instanceof Map<?, ?> map) {
                return map.entrySet().stream()
                        .map(entry -> quote(entry.getKey().toString()) + ":" + write(entry.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
            }
            if (value instanceof Iterable<?> items) {
                return StreamSupport.stream(items.spliterator(), false).map(Json::write)
                        .collect(Collectors.joining(",", "[", "]"));
            }
            return value instanceof String string ? quote(string) : String.valueOf(value);
        }

        private static String quote(String string) {
            StringBuilder out = new StringBuilder("\"");
            for (char c : string.toCharArray()) {
                if (c == '"' || c == '\\') out.append('\\').append(c);
                else if (c < ' ') out.append(String.format("\\u%04x", (int) c));
                else out.append(c);
            }
            return out.append('"').toString();
        }

        private Object value() {
            switch (peek()) {
                case '{': return members();
                case '[': return elements();
                case '"': return string();
                case 't': return word("true", true);
                case 'f': return word("false", false);
                case 'n': return word("null", null);
                default: return number();
            }
        }

        private Map<String, Object> members() {
            Map<String, Object> members = new LinkedHashMap<>();
            expect('{');
            while (peek() != '}') {
                if (!members.isEmpty()) expect(',');
                String key = string();
                expect(':');
                members.put(key, value());
            }
            expect('}');
            return members;
        }

        private List<Object> elements() {
            List<Object> elements = new ArrayList<>();
            expect('[');
            while (peek() != ']') {
                if (!elements.isEmpty()) expect(',');
                elements.add(value());
            }
            expect(']');
            return elements;
        }

        private String string() {
            expect('"');
            StringBuilder out = new StringBuilder();
            while (text.charAt(at) != '"') {
                char c = text.charAt(at++);
                out.append(c == '\\' ? escape() : c);
            }
            at++;
            return out.toString();
        }

        private char escape() {
            char c = text.charAt(at++);
            switch (c) {
                case 'b': return '\b';
                case 'f': return '\f';
                case 'n': return '\n';
                case 'r': return '\r';
                case 't': return '\t';
                case 'u':
                    at += 4;
                    return (char) Integer.parseInt(text.substring(at - 4, at), 16);
                default: return c;
            }
        }

        private Number number() {
            int start = at;
            while (at < text.length() && "+-.0123456789Ee".indexOf(text.charAt(at)) >= 0) at++;
            String digits = text.substring(start, at);
            if (digits.isEmpty()) throw malformed("a value");
            if (digits.matches(".*[.Ee].*")) return new BigDecimal(digits);
            BigInteger integer = new BigInteger(digits);
            return integer.bitLength() < Long.SIZE ? (Number) integer.longValue() : integer;
        }

        private Object word(String word, Object value) {
            if (!text.startsWith(word, at)) throw malformed(word);
            at += word.length();
            return value;
        }

        /** The next character that is not white space, or NUL at the end. */
        private char peek() {
            while (at < text.length() && Character.isWhitespace(text.charAt(at))) at++;
            return at < text.length() ? text.charAt(at) : '\0';
        }

        private void expect(char c) {
            if (peek() != c) throw malformed("'" + c + "'");
            at++;
        }

        private IllegalArgumentException malformed(String expected) {
            String where = " at column " + at + ": " + text;
            return new IllegalArgumentException("expected " + expected + where);
        }
    }
}
