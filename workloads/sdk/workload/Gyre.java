package gyre;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/**
 * The library for workload programs: your own operations and your own checks. Extend {@link Workload}, and pass its
 * constructor to {@link #run}. docs/reference/workload-programs.md describes all methods.
 *
 * <p>Operations, results and states are JSON values: a Map, List, String, Boolean, number or null. A number from gyre
 * is a Long, a BigInteger if it is larger, or a Double if it has a fraction.
 *
 * <p>Longer than 600 lines: users copy this library as one file.
 */
public final class Gyre {
    private Gyre() {}

    /** As the expected result of a step: every result is allowed. */
    public static final Object ANY = new Object();

    /** Throw it in invoke if the operation did not take effect and never will. */
    @SuppressWarnings("serial")
    public static class Fail extends RuntimeException {
        public Fail(String message) { super(message); }
    }

    /** A Fail that means that the system is down, such as HTTP 503. The recovery check does not accept it. */
    @SuppressWarnings("serial")
    public static class Unavailable extends Fail {
        public Unavailable(String message) { super(message); }
    }

    /** Throw it in a check, with the operations of the history or the events that prove the violation. */
    @SuppressWarnings("serial")
    public static class Violation extends AssertionError {
        private final List<Op> ops;

        public Violation(String message, Op... ops) {
            super(message);
            this.ops = List.of(ops);
        }
    }

    /** An event, or an operation: "f", its arguments, and the fields that gyre adds. */
    @SuppressWarnings("serial")
    public static final class Op extends LinkedHashMap<String, Object> {
        /** For example, {@code Op.of("add", "key", 1, "n", 5)}. */
        public static Op of(String f, Object... namesAndValues) { return object("f", f).with(namesAndValues); }

        public String f() { return string("f"); }

        public String string(String field) { return (String) get(field); }

        public long integer(String field) { return ((Number) get(field)).longValue(); }

        /** A field that is an object, such as the "body" of an event. */
        public Op part(String field) { return (Op) get(field); }

        private Op with(Object... namesAndValues) {
            for (int i = 0; i < namesAndValues.length; i += 2) put((String) namesAndValues[i], namesAndValues[i + 1]);
            return this;
        }
    }

    /** The next state of the model, and the expected result. */
    public record Step<S>(S state, Object result) {}

    /** The only source of randomness for generate. Shrinking moves each draw towards its first possible value. */
    public static final class Draw {
        /** Unique for each operation, and unchanged by shrinking. */
        public final long index;

        private Draw(long index) { this.index = index; }

        /** Includes both bounds. */
        public long integer(long low, long high) { return low + (Long) ask("draw", high - low + 1); }

        /** Half of all seeds prefer some options to others. */
        @SafeVarargs
        public final <T> T choice(T... options) {
            return options[((Long) ask("draw", options.length, "mix", true)).intValue()];
        }

        public boolean bool() { return integer(0, 1) == 1; }

        /** Each option has the weight at its position: {@code weighted(List.of(9, 1), "read", "delete")}. */
        @SafeVarargs
        public final <T> T weighted(List<Integer> weights, T... options) {
            if (weights.size() != options.length || weights.stream().anyMatch(weight -> weight < 0)) {
                throw new IllegalArgumentException("weighted needs one weight from 0 on for each option");
            }
            int at = 0;
            for (long left = integer(1, weights.stream().mapToLong(weight -> weight).sum()); left > weights.get(at); at++) {
                left -= weights.get(at);
            }
            return options[at];
        }

        /** Has low to high results of element. It always makes all draws, so shrinking shifts no later draw. */
        public <T> List<T> list(int low, int high, Supplier<T> element) {
            long length = integer(low, high);
            List<T> list = new ArrayList<>();
            for (int at = 0; at < high; at++) {
                boolean isKept = integer(0, 7) > 0;
                T value = element.get();
                if (at < length && (isKept || at < low)) list.add(value);
            }
            return list;
        }

        /** Mostly short. May be empty, or have quotes, control characters, non-ASCII, or up to longest code points. */
        public String text(int longest) {
            String[] parts = {"a", "b", "Z", "0", "-1", " ", "'", "\"", "\\", "%", "/", "..", "<b>", "&", ";", "\n", "\0", "null",
                "\u00e9", "\u00df", "\u65e5\u672c", "\ud83d\ude00", "e\u0301", "\u202e", ",", ":", "=", "|", "{", "}", "\t", "\r"};
            String text = String.join("", list(0, 4, () -> {
                int index = (int) integer(0, parts.length + 7);
                return index < parts.length ? parts[index] : Character.toString((int) integer(0, index < parts.length + 7 ? 0x7f : 0xd7ff));
            }));
            boolean isLong = integer(0, 7) == 7;
            int length = (int) integer(0, longest);
            int[] points = (isLong ? text.repeat(length) : text).codePoints().limit(isLong ? length : longest).toArray();
            return new String(points, 0, points.length);
        }

        /** An earlier successful operation with that f, including its "result". Null if there is none yet. */
        public Op earlier(String f) { return (Op) ask("earlier", f); }
    }

    /**
     * Override generate, invoke, and any of the other methods. Set the fields in the constructor, which also runs
     * outside the simulation. S is the type of the model's state.
     */
    public abstract static class Workload<S> {
        /** The model's first state, for each key. */
        protected S initial;
        /** Whether step gets the field "time", for elapsed. */
        protected boolean timed;
        /** Whether a client lives through an unknown outcome. Set it to test a library that reconnects. */
        protected boolean keepClients;
        /** Operations to invoke on each node after the system has recovered. */
        protected List<Op> finalOps = List.of();
        /** The name of a built-in checker. */
        protected String checker;
        protected Map<String, Object> checkerOptions;
        /** The nodes that clients use. Inside the simulation, gyre fills it in if it is empty. */
        protected List<String> nodes = List.of();
        /** Exceptions of invoke, or their causes, that count as Fail. */
        protected List<Class<? extends Throwable>> definite = List.of();
        /** The kinds of events that checkEvents gets. Empty: all. */
        protected List<String> eventKinds = List.of();
        /** The services that checkEvents is about, such as "db" or "db:5432". Empty: all. */
        protected List<String> eventServices = List.of();
        /** A sweep passes only if some seed counts each of these. */
        protected List<String> requiredLabels = List.of();

        protected Op generate(Draw draw) { throw new UnsupportedOperationException(); }

        protected Object invoke(String node, Op op) throws Exception { throw new UnsupportedOperationException(); }

        protected Step<S> step(S state, Op op) { throw new UnsupportedOperationException(); }

        protected void check(List<Op> history) {}

        protected void checkFinal(List<Op> history, Op op) {}

        protected void checkEvents(List<Op> events) {}

        protected void setup(String node) throws Exception {}

        protected void connect(String node) throws Exception {}

        protected void closeClient() throws Exception {}

        /** For step, if the system is free to pick any of the options. gyre tries all of them. */
        @SafeVarargs
        protected final <T> T choose(T... options) { return options[((Long) ask("draw", options.length)).intValue()]; }

        /** For step: whether the seconds have passed between two "time" fields. gyre tries both if both are possible. */
        protected final boolean elapsed(Object since, Object now, double seconds) {
            List<?> from = (List<?>) since;
            List<?> to = (List<?>) now;
            if (from.get(1) != null && real(to.get(0)) - real(from.get(1)) > seconds) return true;
            if (to.get(1) != null && real(to.get(1)) - real(from.get(0)) < seconds) return false;
            return choose(false, true);
        }
    }

    /** For generate and checks: counts this case. A sweep shows the count of each label, and its share of seeds. */
    public static void label(String name) {
        if (System.getenv("GYRE_WORKLOAD_FD") == null) exitWith(new Error("Gyre.label works only in generate and in checks"));
        LABELS.merge(name, 1L, Long::sum);
    }

    /** Serves gyre's requests, and does not return. Call it from main: {@code Gyre.run(Seats::new)}. */
    public static void run(Supplier<? extends Workload<?>> workload) {
        System.setOut(System.err); // Prints must not interleave with messages.
        try {
            String number = System.getenv("GYRE_WORKLOAD_FD");
            FileDescriptor socket = number == null ? null : descriptorOf(Integer.parseInt(number));
            FileInputStream bytes = new FileInputStream(socket == null ? FileDescriptor.in : socket);
            input = new BufferedReader(new InputStreamReader(bytes, StandardCharsets.UTF_8));
            output = new FileOutputStream(socket == null ? FileDescriptor.out : socket);
            if (socket != null) Thread.setDefaultUncaughtExceptionHandler((thread, error) -> THREAD_ERRORS.add(error));
            if (socket != null) serveModel(withAssertions(workload.get()));
            serveDriver(workload);
        } catch (Throwable error) {
            exitWith(error);
        }
    }

    /** For JUnit: runs {@code gyre sweep OPTIONS}, and fails with the shrunk report of the first bad seed. */
    public static void sweep(Object... options) { runGyre(List.of("sweep", "--shrink"), options); }

    /** For JUnit: replays a seed file or a directory of them, and fails with the report unless gyre exits with 0. */
    public static void replay(Object path, Object... options) { runGyre(List.of("replay", path.toString()), options); }

    private static void runGyre(List<String> words, Object[] options) {
        List<String> command = new ArrayList<>(words);
        command.add(0, System.getenv().getOrDefault("GYRE", "gyre"));
        for (Object option : options) command.add(option.toString());
        File project = new File("").getAbsoluteFile();
        while (project != null && !new File(project, "gyre.toml").exists()) project = project.getParentFile();
        try {
            Process gyre = new ProcessBuilder(command).directory(project).redirectErrorStream(true).start();
            String report = new String(gyre.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (gyre.onExit().join().exitValue() != 0) throw new AssertionError(report);
        } catch (IOException error) {
            throw new UncheckedIOException("Cannot run gyre. Put it on PATH, or set GYRE to its path.", error);
        }
    }

    private static BufferedReader input;
    private static OutputStream output;
    private static final Map<String, Long> LABELS = new ConcurrentHashMap<>(); // counts since the last response
    private static final BlockingQueue<Throwable> THREAD_ERRORS = new LinkedBlockingQueue<>(); // since the last check

    /** Java has no public way to use an inherited file descriptor, and Linux cannot reopen a socket through /proc. */
    private static FileDescriptor descriptorOf(int number) throws ReflectiveOperationException {
        FileDescriptor descriptor = new FileDescriptor();
        Field field = FileDescriptor.class.getDeclaredField("fd");
        if (field.trySetAccessible()) {
            field.setInt(descriptor, number);
            return descriptor;
        }
        try {
            Object offset = unsafe("objectFieldOffset", field);
            unsafe("putInt", descriptor, offset, number);
            return descriptor;
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("start java with --add-opens java.base/java.io=ALL-UNNAMED", error);
        }
    }

    /** Calls the method of sun.misc.Unsafe that has this name and takes this many arguments. */
    private static Object unsafe(String name, Object... arguments) throws ReflectiveOperationException {
        Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        for (Method method : instance.getType().getMethods()) {
            boolean fits = method.getName().equals(name) && method.getParameterCount() == arguments.length;
            if (fits) return method.invoke(instance.get(null), arguments);
        }
        throw new NoSuchMethodException(name);
    }

    /** Without -ea, a failed assert would pass. The workload's class is already initialized, so its flag is overwritten. */
    private static <W extends Workload<?>> W withAssertions(W workload) {
        if (workload.getClass().desiredAssertionStatus()) return workload;
        String name = workload.getClass().getPackageName();
        workload.getClass().getClassLoader().setPackageAssertionStatus(name.isEmpty() ? null : name, true);
        for (Class<?> type = workload.getClass(); type != Workload.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!field.getName().equals("$assertionsDisabled")) continue;
                try {
                    unsafe("putBoolean", unsafe("staticFieldBase", field), unsafe("staticFieldOffset", field), false);
                } catch (ReflectiveOperationException error) {
                    throw new IllegalStateException(type.getName() + " uses assert: start java with -ea", error);
                }
            }
        }
        return workload;
    }

    /** Reports a mistake in the workload, from any thread. */
    private static void exitWith(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private static Op object(Object... namesAndValues) { return new Op().with(namesAndValues); }

    private static double real(Object number) { return ((Number) number).doubleValue(); }

    private static Op receive() {
        try {
            String line = input.readLine();
            if (line == null) Runtime.getRuntime().halt(0);
            return (Op) new Parser(line).value();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    private static synchronized void send(Op message) {
        try {
            output.write(encode(message, new StringBuilder()).append('\n').toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    private static Object ask(Object... question) {
        send(object(question));
        return receive().get("value");
    }

    /** gyre would never call a method that has a known name, but other parameters. */
    private static boolean overrides(Workload<?> workload, String name) {
        Method wanted = null;
        for (Method method : Workload.class.getDeclaredMethods()) if (method.getName().equals(name)) wanted = method;
        Method other = null;
        for (Class<?> type = workload.getClass(); type != Workload.class; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                if (!method.getName().equals(name)) continue;
                if (Arrays.equals(method.getParameterTypes(), wanted.getParameterTypes())) return true;
                if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0) other = method;
            }
        }
        if (other == null) return false;
        throw new IllegalStateException("gyre does not call " + other + ": give it the parameters of " + wanted
                + ", or make it private");
    }

    private static Op describe(Workload<?> workload) {
        for (Class<?> type = workload.getClass(); type != Workload.class; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                String name = method.getName();
                if (List.of("check_events", "check_final", "close_client", "setUp").contains(name)) {
                    throw new IllegalStateException("gyre does not use " + name + ": its methods are called checkEvents, "
                            + "checkFinal, closeClient and setup");
                }
            }
        }
        List<String> methods = new ArrayList<>();
        for (String name : List.of("generate", "invoke", "step", "check")) if (overrides(workload, name)) methods.add(name);
        if (overrides(workload, "checkFinal")) methods.add("check_final");
        if (overrides(workload, "checkEvents")) methods.add("check_events");
        for (String name : List.of("setup", "connect", "closeClient")) overrides(workload, name);
        return object("version", 1, "methods", methods, "initial", workload.initial, "timed", workload.timed,
                "final", workload.finalOps, "checker", workload.checker, "checker_options", workload.checkerOptions,
                "nodes", workload.nodes, "keep_clients", workload.keepClients, "event_kinds", workload.eventKinds,
                "event_services", workload.eventServices, "required_labels", workload.requiredLabels);
    }

    /** Throws the first error of the threads that a check has started. */
    private static void finishCheck() {
        if (THREAD_ERRORS.isEmpty()) return;
        Throwable first = THREAD_ERRORS.remove();
        THREAD_ERRORS.clear();
        if (first instanceof AssertionError violation) throw violation;
        exitWith(first);
    }

    private static Op violationIn(Workload<?> workload, List<Op> history) {
        Op checked = null;
        try {
            workload.check(history);
            finishCheck();
            for (Op op : history) {
                checked = op;
                if (op.get("final").equals(true) && op.get("outcome").equals("ok")) workload.checkFinal(history, op);
                finishCheck();
            }
            return null;
        } catch (AssertionError error) {
            return violationOf(error, workload, "ops", checked);
        }
    }

    private static Op violationInEvents(Workload<?> workload, List<Op> events) {
        try {
            workload.checkEvents(events);
            finishCheck();
            return null;
        } catch (AssertionError error) {
            return violationOf(error, workload, "events", null);
        }
    }

    /** The field {@code named} gets the indexes of the operations or events. */
    private static Op violationOf(AssertionError error, Workload<?> workload, String named, Op checked) {
        List<Long> indexes = new ArrayList<>();
        if (error instanceof Violation violation) for (Op op : violation.ops) indexes.add(op.integer("index"));
        if (checked != null) indexes.add(checked.integer("index"));
        List<String> places = new ArrayList<>();
        for (StackTraceElement frame : error.getStackTrace()) {
            if (frame.getClassName().equals(Gyre.class.getName()) && !places.isEmpty()) break;
            if (isOwn(frame, workload)) places.add(frame.getFileName() + ":" + frame.getLineNumber());
        }
        return object("message", error.getMessage() == null ? "an assertion failed" : error.getMessage(),
                named, indexes, "where", places.isEmpty() ? "" : places.remove(0), "callers", places);
    }

    /** The workload outside the simulation. */
    @SuppressWarnings("unchecked")
    private static <S> void serveModel(Workload<S> workload) {
        while (true) {
            Op request = receive();
            Op response = switch (request.string("type")) {
                case "describe" -> object("workload", describe(workload));
                case "generate" -> object("op", workload.generate(new Draw(request.integer("index"))));
                case "step" -> {
                    Step<S> step = workload.step((S) request.get("state"), (Op) request.get("op"));
                    Op next = object("state", step.state());
                    yield object("next", step.result() == ANY ? next : next.with("result", step.result()));
                }
                case "check" -> object("violation", violationIn(workload, (List<Op>) request.get("history")));
                case "check_events" -> object("violation", violationInEvents(workload, (List<Op>) request.get("events")));
                default -> throw new IllegalStateException("gyre is newer than this library. Update the library.");
            };
            send(LABELS.isEmpty() ? response : response.with("labels", List.copyOf(LABELS.keySet())).with("counts", LABELS));
            LABELS.clear();
        }
    }

    private static boolean isOwn(StackTraceElement frame, Workload<?> workload) {
        String name = frame.getClassName();
        return name.substring(0, Math.max(0, name.lastIndexOf('.'))).equals(workload.getClass().getPackageName());
    }

    /** Whether the workload's code is wrong. A client library may throw almost anything when its connection breaks. */
    private static boolean isMistake(Throwable error, Workload<?> workload) {
        if (error instanceof Error) return true;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof Violation) return true; // Only a check can report one.
        }
        boolean isBug = error instanceof ArithmeticException || error instanceof ClassCastException
                || error instanceof IndexOutOfBoundsException || error instanceof NullPointerException;
        for (StackTraceElement frame : error.getStackTrace()) {
            String name = frame.getClassName();
            if (name.startsWith("java.util.") || name.startsWith("jdk.internal.util.") || name.startsWith("gyre.")) continue;
            return isBug && isOwn(frame, workload);
        }
        return isBug;
    }

    private static String summaryOf(Throwable error) {
        while (!(error instanceof Fail) && error.getCause() != null) error = error.getCause();
        String text = error instanceof Fail ? String.valueOf(error.getMessage()) : error.toString();
        byte[] start = text.substring(0, Math.min(text.length(), 200)).getBytes(StandardCharsets.UTF_8);
        return new String(start, StandardCharsets.UTF_8);
    }

    private static Op failureOf(Throwable error, Workload<?> workload, boolean isConnected) {
        boolean isDefinite = !isConnected;
        boolean isUnreachable = !isConnected;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            isDefinite |= cause instanceof Fail;
            for (Class<?> type : workload.definite) isDefinite |= type.isInstance(cause);
            isUnreachable |= cause instanceof Unavailable || cause instanceof SocketException
                    || cause instanceof UnknownHostException || cause.getClass().getName().contains("Timeout");
        }
        return object("outcome", isDefinite ? "fail" : "unknown", "error", summaryOf(error), "unreachable", isUnreachable);
    }

    private static void reply(Op request, Op fields) {
        Op body = (Op) request.get("body");
        fields.with("type", body.string("type").concat("_ok"), "in_reply_to", body.get("msg_id"));
        send(object("src", request.get("dest"), "dest", request.get("src"), "body", fields));
    }

    private static void setUp(Workload<?> workload, String node) throws Throwable {
        for (String last = ""; ; Thread.sleep(100)) {
            try {
                workload.setup(node);
                return;
            } catch (Exception | AssertionError error) {
                if (error instanceof Exception && isMistake(error, workload)) throw error;
                if (!last.equals(last = summaryOf(error))) System.err.println("Waiting for " + node + ": " + last);
            }
        }
    }

    /** Ends after an unknown outcome, if gyre then replaces the client. An empty message says that it did so. */
    private static void runClient(Workload<?> workload, BlockingQueue<Op> requests) throws Exception {
        boolean isConnected = false;
        for (Op message = requests.take(); !message.isEmpty(); message = requests.take()) {
            Op body = (Op) message.get("body");
            Op response;
            try {
                if (!isConnected) workload.connect(body.string("node"));
                isConnected = true;
                response = object("outcome", "ok", "result", workload.invoke(body.string("node"), (Op) body.get("op")));
            } catch (Exception error) {
                if (isMistake(error, workload)) throw error;
                response = failureOf(error, workload, isConnected);
            }
            reply(message, response);
            if (response.get("outcome").equals("unknown") && !body.containsKey("keep")) break;
        }
        try {
            if (isConnected) workload.closeClient();
        } catch (Exception error) { // Closing a broken connection often fails.
            if (isMistake(error, workload)) throw error;
        }
    }

    /** The workload inside the simulation. Each client has its own thread and its own instance of the workload. */
    @SuppressWarnings("unchecked")
    private static void serveDriver(Supplier<? extends Workload<?>> make) throws Throwable {
        Map<Object, BlockingQueue<Op>> clients = new HashMap<>();
        Op init = receive();
        List<String> nodes = (List<String>) ((Op) init.get("body")).get("node_ids");
        Workload<?> first = withAssertions(make.get());
        first.nodes = nodes;
        for (String node : nodes) setUp(first, node);
        reply(init, object());
        while (true) {
            Op message = receive();
            BlockingQueue<Op> replaced = clients.remove(((Op) message.get("body")).get("replaces"));
            if (replaced != null) replaced.add(object());
            if (!clients.containsKey(message.get("src"))) {
                BlockingQueue<Op> requests = new LinkedBlockingQueue<>();
                clients.put(message.get("src"), requests);
                new Thread(() -> {
                    try {
                        Workload<?> workload = make.get();
                        workload.nodes = nodes;
                        runClient(workload, requests);
                    } catch (Throwable error) {
                        exitWith(error);
                    }
                }).start();
            }
            clients.get(message.get("src")).add(message);
        }
    }

    private static StringBuilder encode(Object value, StringBuilder out) {
        String separator = "";
        if (value instanceof Map<?, ?> map) {
            out.append('{');
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                if (!(entry.getKey() instanceof String)) throw notJson("the key " + entry.getKey());
                encode(entry.getValue(), encode(entry.getKey(), out.append(separator)).append(':'));
                separator = ",";
            }
            return out.append('}');
        }
        if (value instanceof List<?> list) {
            out.append('[');
            for (Object element : list) {
                encode(element, out.append(separator));
                separator = ",";
            }
            return out.append(']');
        }
        if (value instanceof String text) {
            out.append('"');
            for (char c : text.toCharArray()) {
                if (c == '"' || c == '\\') out.append('\\');
                // UTF-8 would turn every lone surrogate into "?", so two different strings would look equal.
                if (c < ' ' || Character.isSurrogate(c)) out.append("\\u").append(Integer.toHexString(0x10000 + c), 1, 5);
                else out.append(c);
            }
            return out.append('"');
        }
        if (value == null || value instanceof Boolean || (value instanceof Number && Double.isFinite(real(value)))) {
            return out.append(value);
        }
        throw notJson(value + " (" + value.getClass().getName() + ")");
    }

    private static IllegalArgumentException notJson(String what) {
        return new IllegalArgumentException(what + " is not JSON: use a List, a Map with String keys, or a plain value");
    }

    /** Reads the JSON that gyre sends, which is always valid. Each object becomes an Op. */
    private static final class Parser {
        private final String text;
        private int at;

        Parser(String text) { this.text = text; }

        /** Skips separators too. */
        private char peek() {
            while (" ,:".indexOf(text.charAt(at)) >= 0) at++;
            return text.charAt(at);
        }

        Object value() {
            char first = peek();
            int start = at++;
            if (first == '"') return string();
            if (first == '{') {
                Op object = new Op();
                while (peek() != '}') object.put((String) value(), value());
                at++;
                return object;
            }
            if (first == '[') {
                List<Object> list = new ArrayList<>();
                while (peek() != ']') list.add(value());
                at++;
                return list;
            }
            while (" ,]}".indexOf(text.charAt(at)) < 0) at++;
            String word = text.substring(start, at);
            if (first == 'n') return null;
            if (first == 't' || first == 'f') return first == 't';
            if (word.contains(".") || word.contains("e") || word.contains("E")) return Double.valueOf(word);
            BigInteger integer = new BigInteger(word);
            return integer.bitLength() < Long.SIZE ? (Object) integer.longValue() : integer;
        }

        private String string() {
            StringBuilder out = new StringBuilder();
            for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
                if (c == '\\') {
                    c = text.charAt(at++);
                    int letter = "bfnrt".indexOf(c);
                    if (c == 'u') c = (char) Integer.parseInt(text.substring(at, at += 4), 16);
                    else if (letter >= 0) c = "\b\f\n\r\t".charAt(letter);
                }
                out.append(c);
            }
            return out.toString();
        }
    }
}
