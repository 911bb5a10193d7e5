import gyre.Gyre;
import gyre.Gyre.Op;
import gyre.Gyre.Step;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;

/** A workload for a seat reservation service: what its clients do, and what a correct service would answer. */
public final class Seats extends Gyre.Workload<String> {
    Seats() {
        // After any other exception in invoke, the operation may or may not have taken effect.
        definite = List.of(ConnectException.class);
    }

    @Override
    protected Op generate(Gyre.Draw draw) {
        return Op.of(draw.choice("hold", "release"), "key", draw.integer(0, 2), "who", draw.choice("ann", "bob"));
    }

    @Override
    protected Object invoke(String node, Op op) throws IOException {
        String url = "http://" + node + ":8000/" + op.f() + "/" + op.integer("key") + "/" + op.string("who");
        HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(2000);
        connection.setReadTimeout(2000);
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(0); // Otherwise Java repeats a POST whose connection breaks.
        connection.getOutputStream().close();
        int status = connection.getResponseCode();
        connection.disconnect();
        return status;
    }

    /** The model of one key: who holds the seat. */
    @Override
    protected Step<String> step(String holder, Op op) {
        String who = op.string("who");
        if (op.f().equals("hold")) return holder == null ? new Step<>(who, 200) : new Step<>(holder, 409);
        return who.equals(holder) ? new Step<>(null, 200) : new Step<>(holder, 409);
    }

    public static void main(String[] arguments) {
        Gyre.run(Seats::new);
    }
}
